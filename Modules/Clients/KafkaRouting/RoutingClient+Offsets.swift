// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
package import Primitives
internal import Transport

extension RoutingClient {
    /// Asks the leaders, all at once, for an offset of each partition. Retries while leaders change.
    ///
    /// - Parameters:
    ///   - timestamp: As in ListOffsets. For a time, partitions without such a record are omitted.
    ///   - omitsAbsent: Whether partitions that the cluster does not have are omitted. Otherwise they are an error.
    package func offsets(
        of partitions: [TopicPartition], at timestamp: Int64, readsCommitted: Bool, omitsAbsent: Bool = false,
        _ lane: Lane = .control, withinMilliseconds milliseconds: Int64
    ) async throws(Fault) -> [TopicPartition: Offset] {
        let deadline = time(after: milliseconds)
        let names = Set(partitions.map(\.topic)).sorted()
        var backoff = Backoff.kafkaRequests
        var obstacle: Fault?
        while true {
            // The cache may lack a partition that exists by now.
            for name in names where omitsAbsent || obstacle != nil { forget(name) }
            do throws(Fault) {
                let topics = try await describe(names, until: deadline)
                var byLeader: [NodeID: [TopicPartition]] = [:]
                for partition in Set(partitions).sorted() {
                    if omitsAbsent, topics[partition.topic]?.leaders[partition.partition.rawValue] == nil { continue }
                    let leader = try leader(of: partition, in: require(partition.topic, in: topics))
                    byLeader[leader, default: []].append(partition)
                }
                let requests = byLeader.mapValues {
                    ListOffsetsRequest(of: $0, at: timestamp, readsCommitted: readsCommitted)
                }
                let found = try await ask(requests, lane, until: deadline)
                guard timestamp < 0, let missing = byLeader.values.joined().filter({ found[$0] == nil }).min() else {
                    return found
                }
                throw Fault(.offsetRefused(missing, code: ErrorCode.offsetNotAvailable.rawValue))
            } catch {
                // An attempt that the deadline has cut short tells less than the one before it.
                let cause = transport.loop.now < deadline ? error : obstacle ?? error
                guard cause.isRetriable else { throw cause }
                var numbers = transport.loop.randomNumbers()
                let pause = backoff.nextMilliseconds(chance: .random(in: 0..<1, using: &numbers))
                guard time(after: pause) < deadline, !Task.isCancelled else {
                    let list = partitions.map { "\($0)" }.joined(separator: ", ")
                    throw Fault.timedOut("asking for offsets of \(list)", after: cause)
                }
                obstacle = cause
                try? await transport.loop.sleep(milliseconds: pause)
            }
        }
    }

    private func ask(
        _ requests: [NodeID: ListOffsetsRequest], _ lane: Lane, until deadline: Instant
    ) async throws(Fault) -> [TopicPartition: Offset] {
        let results = await withTaskGroup(of: Result<ListOffsetsResponse, Fault>.self) { group in
            for (leader, request) in requests.sorted(by: { $0.key < $1.key }) {
                group.addTask {
                    do throws(Fault) {
                        let versions = ListOffsetsRequest.clientVersions
                        return .success(
                            try await self.send(to: leader, lane, versions: versions, until: deadline) { _ in request })
                    } catch {
                        return .failure(error)
                    }
                }
            }
            var results: [Result<ListOffsetsResponse, Fault>] = []
            for await result in group { results.append(result) }
            return results
        }
        var found: [TopicPartition: Offset] = [:]
        for result in results {
            for topic in try result.get().topics {
                for answer in topic.partitions {
                    let partition = TopicPartition(topic: topic.name, partition: PartitionIndex(answer.partitionIndex))
                    guard answer.errorCode == 0 else { throw Fault(.offsetRefused(partition, code: answer.errorCode)) }
                    if answer.offset >= 0 { found[partition] = Offset(answer.offset) }
                }
            }
        }
        return found
    }
}
