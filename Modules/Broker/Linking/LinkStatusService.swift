// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import Metadata
internal import Primitives

/// Tells the state of links.
package struct LinkStatusService: Sendable {
    /// The leaders are asked about this many topics for a page after the first.
    private static let topicCountMax = 4_000

    private let host: LinkHost

    package init(_ host: LinkHost) { self.host = host }

    /// Without a cursor the answer is whole, because the verdict is about all mirrors. The caller cuts it to a page.
    package func status(_ request: Admin.LinkStatusRequest) async throws -> Admin.LinkStatusResponse {
        let image = await host.cluster.image()
        let links =
            request.names.isEmpty
            ? image.links() : try Set(request.names).sorted().map { try Link.known($0, in: image) }
        return await status(of: links, in: image, request)
    }

    package func everyLink() async -> [Admin.LinkStatus] {
        let image = await host.cluster.image()
        return await status(of: image.links(), in: image, Admin.LinkStatusRequest()).links
    }

    /// Answers from this cluster alone, so that it works while a source is away.
    private func status(
        of links: [Link], in image: MetadataImage, _ request: Admin.LinkStatusRequest
    ) async -> Admin.LinkStatusResponse {
        var response = Admin.LinkStatusResponse(to: request, of: links, in: image, at: host.broker)
        if let after = request.after {
            let rest = response.rows.drop { $0.cursor <= after }
            response.rows = Array(rest.prefix(Self.topicCountMax))
            response.hasMore = rest.count > Self.topicCountMax
        }
        guard !request.skipsProgress else { return response }

        let followers = response.links.flatMap(\.mirrors).filter(\.followsSource).map(\.topic)
        async let duties = dutyReports(ofEach: request.after == nil ? links : [])
        let progress = await host.mirrors.progress(of: followers)
        response.add(progress, await duties, includesPartitions: request.includesPartitions)
        if request.after == nil { response.judge(progress, in: image, at: host.runtime.wallClock) }
        return response
    }

    /// Asks the keepers at the same time, so that the timeouts of hung brokers do not add up.
    private func dutyReports(ofEach links: [Link]) async -> [String: [Admin.LinkDutyReport]] {
        await withTaskGroup(of: (String, [Admin.LinkDutyReport]).self) { group in
            for link in links { group.addTask { (link.name, await DutyService(host).dutyReports(of: link)) } }
            return await group.reduce(into: [:]) { $0[$1.0] = $1.1 }
        }
    }
}
