// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import PortalAPI
package import Primitives

/// The links that copy topics into a cluster and out of it.
package struct ClusterLinks: Sendable {
    package struct Incoming: Sendable {
        package let name: String
        /// The environment's name, or the addresses of a cluster outside this portal.
        package let source: String
        package let isPaused: Bool
        package let mirrorCount, stoppedCount: Int
        /// The lag of the mirror that is furthest behind; nil if the lag of any mirror is unknown.
        package let lagMilliseconds: Int64?
        /// Why one of the stopped mirrors has stopped.
        package let trouble: String?
        package let lastDrill: (at: Timestamp, hasPassed: Bool)?
    }

    package struct Outgoing: Sendable {
        package let name, region: String
        /// The environment's name, or the id of a cluster outside this portal.
        package let target: String
        package let mirrorCount: Int
        package let trouble: String?
    }

    /// False if the cluster does not answer, and these are the links that were last seen.
    package let isCurrent: Bool
    package let incoming: [Incoming]
    package let outgoing: [Outgoing]

    /// - Parameter environment: Gives the name of a cluster by its id.
    init(_ sighting: LinkSighting, environment: (String) -> String?) {
        isCurrent = sighting.isCurrent
        let mirrorsByLink = Dictionary(grouping: sighting.mirrors.values, by: \.link)
        incoming = sighting.links.map { link in
            let mirrors = mirrorsByLink[link.name, default: []]
            let (stopped, lags) = (mirrors.filter { $0.state == .stopped }, mirrors.compactMap(\.lagMilliseconds))
            return Incoming(
                name: link.name, source: environment(link.sourceClusterID) ?? link.source.joined(separator: ", "),
                isPaused: link.state == .paused, mirrorCount: mirrors.count, stoppedCount: stopped.count,
                lagMilliseconds: lags.count == mirrors.count && sighting.isCurrent ? lags.max() : nil,
                trouble: stopped.min { $0.sourceTopic < $1.sourceTopic }?.trouble,
                lastDrill: link.lastDrill.map { ($0.time, $0.hasPassed) })
        }
        let copiesByLink = Dictionary(grouping: sighting.copies.values.joined()) { "\($0.link) \($0.clusterID)" }
        outgoing = copiesByLink.sorted { $0.key < $1.key }.map { _, copies in
            Outgoing(
                name: copies[0].link, region: copies[0].region,
                target: environment(copies[0].clusterID) ?? copies[0].clusterID, mirrorCount: copies.count,
                trouble: copies.map(\.problem).filter { !$0.isEmpty }.min()?.asSentence)
        }
    }
}
