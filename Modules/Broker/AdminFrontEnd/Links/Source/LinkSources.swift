// SPDX-License-Identifier: Apache-2.0

internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Synchronization
internal import Transport

/// The clients of the sources that were used lately. A client closes its connections when its last user lets go of it.
final class LinkSources: Sendable {
    private struct Key: Hashable {
        let name: String
        let source: [String]
        let path: String?
        let cluster: String
    }

    private struct Entry {
        let client: RemoteCluster
        /// When the properties file was last read.
        let readAt: Instant
    }

    private static let countMax = 1_024
    /// How long an unused client is kept.
    private static let keptMilliseconds: Int64 = 300_000

    private let entries = Mutex<[Key: Entry]>([:])

    /// Blocks while it reads the link's files, so it must not run on a loop.
    func client(
        of link: Link, region: String?, on loop: ShardLoop, renewalFailed: @escaping @Sendable (RemoteFault) -> Void
    ) throws(RemoteFault) -> RemoteCluster {
        let key = Key(name: link.name, source: link.source, path: link.sourceConfig, cluster: link.sourceCluster)
        let (now, known) = (loop.now, entries.withLock { $0[key] })
        let properties = try ClientProperties(contentsOf: link.sourceConfig ?? "")
        let client =
            if let known, known.client.properties == properties {
                known.client
            } else {
                try RemoteCluster(
                    bootstrap: link.source, properties: properties, clientID: link.clientID(region: region),
                    clusterID: link.sourceCluster.isEmpty ? nil : link.sourceCluster, loop: loop,
                    renewalFailed: renewalFailed)
            }
        entries.withLock { entries in
            entries = entries.filter { now.milliseconds(since: $0.value.readAt) < Self.keptMilliseconds }
            if entries.count >= Self.countMax, let oldest = entries.min(by: { $0.value.readAt < $1.value.readAt }) {
                entries[oldest.key] = nil
            }
            entries[key] = Entry(client: client, readAt: now)
        }
        return client
    }
}
