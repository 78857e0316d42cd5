// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import KafkaRouting
package import Primitives

/// Waits for committed records of a topic, for a reader that stores its own positions.
///
/// It keeps one fetch waiting at each leader. An answer that arrives between two calls is dropped, so the watch holds
/// no records, and returns only what a broker has allowed a moment ago. Closing the client ends its fetches.
package actor TopicWatch {
    package typealias Positions = [TopicPartition: ReadPosition]
    package typealias Answers = [TopicPartition: Continuation]

    private static let waitMilliseconds: Int32 = 30_000
    /// A fetch that gets no answer for this much longer has failed.
    private static let graceMilliseconds: Int64 = 10_000
    /// Small, because an answer may be dropped. The first batch comes even if it is larger.
    private static let byteCountMax: Int32 = 64 << 10

    private let cluster: Cluster
    private let topic: TopicID
    private var lanes: [NodeID: Lane] = [:]
    /// What the fetch that waits in each lane has asked for.
    private var asked: [NodeID: Positions] = [:]
    private var caller: AsyncStream<Answers>.Continuation?

    package init(_ client: MyelinClient, topic: TopicID) {
        cluster = client.cluster
        self.topic = topic
    }

    /// The first answer of a leader; empty if the time is up or the task is cancelled. Calls must not overlap.
    ///
    /// It leaves out the partitions without a leader.
    package func next(after positions: Positions, withinMilliseconds milliseconds: Int64) async -> Answers {
        var byLeader: [NodeID: Positions] = [:]
        for (partition, position) in positions {
            guard let leader = try? await cluster.broker(for: .leader(partition)) else { continue }
            byLeader[leader, default: [:]][partition] = position
        }
        // A broker answers a lane's requests in order, so an outdated fetch would hold up its successor.
        for (leader, old) in asked where byLeader[leader] != old {
            asked[leader] = nil
            if let lane = lanes.removeValue(forKey: leader) { await cluster.transport.close(lane) }
        }
        let (answers, caller) = AsyncStream<Answers>.makeStream()
        self.caller = caller
        let alarm = Task {
            try? await Task.sleep(for: .milliseconds(milliseconds))
            caller.finish()
        }
        defer {
            alarm.cancel()
            self.caller = nil
        }
        for (leader, positions) in byLeader where asked[leader] == nil {
            let lane = lanes[leader] ?? cluster.transport.makeLane()
            lanes[leader] = lane
            asked[leader] = positions
            Task { await wait(after: positions, at: leader, in: lane) }
        }
        for await answer in answers { return answer }
        return [:]
    }

    private func wait(after positions: Positions, at leader: NodeID, in lane: Lane) async {
        var request = FetchRequest(after: positions.map { ($0, $1) }, in: topic, byteCountMax: Self.byteCountMax)
        request.maxWaitMs = Self.waitMilliseconds
        let deadline = cluster.time(after: Int64(Self.waitMilliseconds) + Self.graceMilliseconds)
        var answers = Answers()
        do throws(ClientError) {
            let response = try await cluster.send(to: leader, lane, versions: 13...13, until: deadline) {
                [request] _ in request
            }
            guard response.errorCode == 0 else { throw ClientError(code: response.errorCode, "broker \(leader)") }
            let byIndex = Dictionary(response.responses.flatMap(\.partitions).map { ($0.partitionIndex, $0) }) { $1 }
            for (partition, position) in positions {
                answers[partition] = byIndex[partition.partition.rawValue].map {
                    Continuation($0, of: partition, after: position)
                }
            }
        } catch {
            answers = positions.mapValues { _ in .refused(error) }
        }
        // This fetch may have opened its session after `next` had closed the lane.
        guard lanes[leader] == lane else { return await cluster.transport.close(lane) }
        asked[leader] = nil
        caller?.yield(answers)
    }
}
