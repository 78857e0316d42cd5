// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Glibc
package import KafkaAdminProtocol
package import KafkaFrontEnd
internal import KafkaProtocol
internal import Primitives
internal import Shard
internal import StorageEngine

/// The size of one partition's log.
private struct PartitionSize: Sendable {
    let topic: String
    let index: PartitionIndex
    let byteCount: Int64

    init(_ partition: Partition) {
        (topic, index, byteCount) = (partition.topic, partition.id.index, partition.log.byteCount)
    }
}

extension DescribeLogDirsRequest: GuardedRequest {
    /// Web consoles show guests the sizes of their own topics.
    package mutating func pass(_ gate: RequestGate, version: Int16) -> Passage<Response> {
        guard !gate.isGuest, let code = gate.refusal(.describe) else { return .granted }
        return .refused(code)
    }
}

struct DescribeLogDirsHandler {
    let shard: BrokerShard

    func handle(_ request: DescribeLogDirsRequest, _ context: RequestContext) {
        shard.askAll({ shard, reply in reply(shard.partitions.values.map(PartitionSize.init)) }) {
            (sizes: [[PartitionSize]]) in
            let wanted = request.topics.map { topics in
                Dictionary(topics.map { ($0.topic, Set($0.partitions)) }, uniquingKeysWith: { $0.union($1) })
            }
            let client = context.connection.client
            let seesAll = shard.allows(client, .describe)
            let chosen = sizes.flatMap(\.self).filter { size in
                (seesAll || shard.allows(client, .describe, .topic, size.topic))
                    && wanted.map { $0[size.topic]?.contains(size.index.rawValue) ?? false } ?? true
            }
            var directory = DescribeLogDirsResponse.DescribeLogDirsResult()
            directory.logDir = shard.node.dataDirectory
            directory.errorCode = (shard.directory == .failed ? ErrorCode.kafkaStorageError : .none).rawValue
            directory.topics = Dictionary(grouping: chosen, by: \.topic).sorted { $0.key < $1.key }.map {
                var topic = DescribeLogDirsResponse.DescribeLogDirsTopic()
                topic.name = $0.key
                topic.partitions = $0.value.sorted { $0.index < $1.index }.map { size in
                    var partition = DescribeLogDirsResponse.DescribeLogDirsPartition()
                    partition.partitionIndex = size.index.rawValue
                    partition.partitionSize = size.byteCount
                    return partition
                }
                return topic
            }
            if context.version >= 4 {
                directory.totalBytes = volumeByteCount()
                directory.usableBytes = (try? shard.disk.freeByteCount()) ?? -1
            }
            var response = DescribeLogDirsResponse()
            response.results = [directory]
            context.respond(response)
        }
    }

    /// The size of the volume that holds the data folder, or −1 if it is unknown.
    private func volumeByteCount() -> Int64 {
        var volume = statvfs()
        guard unsafe statvfs(shard.node.dataDirectory, &volume) == 0 else { return -1 }
        // A network file system may claim to be endless.
        return Int64(clamping: UInt128(volume.f_blocks) * UInt128(volume.f_frsize))
    }
}
