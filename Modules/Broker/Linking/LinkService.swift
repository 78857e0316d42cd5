// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Creates, changes and deletes links.
package struct LinkService: Sendable {
    /// How long the deletion of a link waits for a source that may be gone for good.
    private static let withdrawMilliseconds: Int64 = 5_000

    private let host: LinkHost

    package init(_ host: LinkHost) { self.host = host }

    package func create(_ request: Admin.LinkCreateRequest) async throws -> Admin.LinkChangeResponse {
        var link = try Link(request)
        // A mistake in the request is reported before the wait for the source.
        link = try await alter(link.name, [.create(link)], validateOnly: true)
        try link.checkPortal()
        link.sourceCluster = try await sourceClusterID(of: link)
        link = try await alter(link.name, [.create(link)], validateOnly: request.validateOnly)
        return try await startMirrors(of: link, besides: [], validateOnly: request.validateOnly)
    }

    package func alter(_ request: Admin.LinkAlterRequest) async throws -> Admin.LinkChangeResponse {
        let before = await host.cluster.image()
        let old = try Link.known(request.name, in: before)
        let changes = try request.changes(to: old)
        let acceptance = try AcceptMirrorGaps(request.accepted, of: old, in: before)
        var link = try await alter(request.name, changes, validateOnly: true)
        try link.checkPortal()
        if !request.source.isEmpty || request.propertiesPath != nil { _ = try await sourceClusterID(of: link) }
        if !request.validateOnly { link = try await alter(request.name, changes, validateOnly: false) }
        if !request.validateOnly, !request.accepted.isEmpty { _ = try await host.cluster.command(acceptance) }

        let selectsMore = !(request.addedTopics + request.removedExclusions + request.addedParts).isEmpty
        let changesMirrors = !request.addedExclusions.isEmpty || link.mirrorSettings != old.mirrorSettings

        var response = Admin.LinkChangeResponse.with { $0.link = Admin.LinkStatus(link, in: before) }
        if selectsMore || changesMirrors, link.state == .active {
            let known = Set(before.mirrors(of: link.name).map(\.topic))
            do {
                response = try await startMirrors(of: link, besides: known, validateOnly: request.validateOnly)
            } catch {
                // Such a change is valid also while the source is away.
                guard !selectsMore else { throw error }
                response.findings = [Admin.LinkFinding(error, of: TopicsDuty.name)]
            }
        } else if selectsMore {
            response.findings = [
                Admin.LinkFinding(
                    .note, of: TopicsDuty.name, "", "the link is \(link.state.rawValue), so it makes no mirrors now")
            ]
        }
        response.findings += request.notes(on: link, after: old, in: before, of: TopicsDuty.name)
        return response
    }

    private func alter(_ name: String, _ changes: [AlterLink.Change], validateOnly: Bool) async throws -> Link {
        try await host.cluster.command(AlterLink(name, changes, validateOnly: validateOnly)).mapError(RPCError.init)
            .get()
    }

    /// Logs in at the link's source, and returns that cluster's id.
    private func sourceClusterID(of link: Link) async throws(RPCError) -> String {
        let id: String
        do throws(RemoteFault) {
            let source = try host.source(of: link)
            try await source.checkUsable()
            id = try await source.clusterID()
        } catch {
            throw RPCError(reaching: link, error, from: host.broker.id)
        }
        guard id != host.broker.clusterID else {
            throw RPCError(
                .refused, "\(link.source.joined(separator: ",")) is this cluster itself",
                remedy: "Run the command against the target, and give --source the Kafka port of the other cluster.")
        }
        return id
    }

    /// Has the keeper create the mirrors that the link lacks, without waiting for its next round.
    ///
    /// - Parameter known: The mirrors that the response does not list as new.
    private func startMirrors(
        of link: Link, besides known: Set<TopicID>, validateOnly: Bool
    ) async throws -> Admin.LinkChangeResponse {
        var response = Admin.LinkChangeResponse()
        if validateOnly {
            (response.topics, response.findings) = try await TopicsDuty.plannedMirrors(of: link, on: host)
        } else {
            response.findings = await DutyService(host).synchronize(link, only: [TopicsDuty.name])
        }
        let image = await host.cluster.image()
        response.link = Admin.LinkStatus(link, in: image)
        guard !validateOnly else { return response }
        for mirror in image.mirrors(of: link.name) where !known.contains(mirror.topic) {
            guard let topic = image.topic(mirror.topic) else { continue }
            response.topics.append(
                .with {
                    ($0.topic, $0.sourceTopic) = (topic.name, mirror.sourceTopic)
                    $0.partitionCount = Int32(topic.partitions.count)
                })
        }
        return response
    }

    package func delete(_ request: Admin.LinkDeleteRequest) async throws -> Admin.LinkDeleteResponse {
        let image = await host.cluster.image()
        let link = try Link.known(request.name, in: image)
        var response = try Admin.LinkDeleteResponse(deleting: link, validateOnly: request.validateOnly, in: image)
        response.verdict = try await TakeoverService(host).release(link, validateOnly: request.validateOnly)
        guard !request.validateOnly else { return response }

        if let reason = await withdrawCopies(of: link) {
            response.warnings.append(
                "The source was not told (\(reason)). If it is Myelin, run 'myelin link forget \(link.name)' there.")
        }
        try await host.linkCommand(AlterLink(link.name, [.delete]))
        return response
    }

    package func forget(_ request: Admin.LinkForgetRequest) async throws -> Admin.LinkForgetResponse {
        let image = await host.cluster.image()
        let (target, copies) = try request.copies(in: image)
        if !request.validateOnly {
            let all = (image.copies() + image.formerCopies()).filter { ($0.cluster, $0.link) == (target, request.name) }
            let kept = Set(all.map(\.topic)).subtracting(copies.map(\.topic)).sorted()
            var command = AnnounceCopies(cluster: target, link: request.name, region: nil, [], keeping: kept)
            command.areDeleted = request.areDeleted ? true : nil
            try await host.linkCommand(command)
        }
        return .with { $0.copies = Admin.TopicCopyInfo.list(copies, in: image) }
    }

    /// Tells the source of a deleted link that the link has no copies any more.
    ///
    /// - Returns: Why the source could not be told; nil if it was, or keeps no record of copies.
    private func withdrawCopies(of link: Link) async -> String? {
        do throws(RemoteFault) {
            let source = try host.source(of: link)
            guard try await source.isMyelin(withinMilliseconds: Self.withdrawMilliseconds) else { return nil }
            _ = try await source.call(
                Admin.copyAnnounce, .init(withdrawing: link, from: host.broker),
                withinMilliseconds: Self.withdrawMilliseconds)
            return nil
        } catch {
            return error.message
        }
    }
}
