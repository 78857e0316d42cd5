// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Primitives
internal import Transport

extension RoutingClient {
    /// By partition index.
    package typealias Fetched = [Int32: FetchResponse.PartitionData]

    private static var avoidanceMilliseconds: Int64 { 30_000 }

    /// Fetches from a leader, and takes the records from the replicas that it names for the request's rack (KIP-392).
    ///
    /// A follower may lag, so it only supplies records. Every error and every divergence in the result is the leader's.
    /// - Parameters:
    ///   - request: For the committed records of one topic, by its id.
    ///   - milliseconds: For each request to the leader. A follower gets half of it.
    package func fetch(
        _ request: FetchRequest, from leader: NodeID, withinMilliseconds milliseconds: Int64
    ) async throws(Fault) -> Fetched {
        let asked = request.topics[0].partitions
        let told = try await fetch(asked, of: request, from: leader, milliseconds)
        let redirected = asked.filter { told[$0.partition]?.preferredReadReplica ?? -1 >= 0 }
        // A leader names a replica before it checks the offset, and that replica may not have trimmed its log yet.
        var unserved = redirected.filter { $0.fetchOffset < told[$0.partition]?.logStartOffset ?? 0 }
        let owed = redirected.filter { $0.fetchOffset < told[$0.partition]?.lastStableOffset ?? 0 }
        let byteCount = told.values.reduce(0) { $0 + $1.records.byteCount }
        // A redirect ends the leader's wait for records, so one follower has to wait in its place.
        let isIdle = owed.isEmpty && byteCount == 0
        let byReplica = Dictionary(grouping: isIdle ? redirected : owed.filter { !unserved.contains($0) }) {
            NodeID(told[$0.partition]?.preferredReadReplica ?? -1)
        }
        var followUp = request
        followUp.maxBytes = Int32(max(1, (Int(request.maxBytes) - byteCount) / max(1, byReplica.count)))
        var found = told
        for (replica, places) in byReplica.sorted(by: { $0.key < $1.key }).prefix(isIdle ? 1 : .max) {
            var answers: Fetched = [:]
            if avoidedReplicas[replica].map({ $0 <= transport.loop.now }) ?? true {
                answers = (try? await fetch(places, of: followUp, from: replica, milliseconds / 2)) ?? [:]
                avoidedReplicas[replica] = answers.isEmpty ? time(after: Self.avoidanceMilliseconds) : nil
            }
            let isBehind = !isIdle && answers.values.allSatisfy { $0.records.byteCount == 0 }
            for place in places {
                if !isBehind, let answer = answers[place.partition], answer.errorCode == 0,
                    answer.divergingEpoch.endOffset < 0
                {
                    found[place.partition] = answer
                } else {
                    unserved.append(place)
                }
            }
        }
        guard !unserved.isEmpty else { return found }
        followUp.rackID = ""
        return found.merging(try await fetch(unserved, of: followUp, from: leader, milliseconds)) { $1 }
    }

    private func fetch(
        _ places: [FetchRequest.FetchPartition], of whole: FetchRequest, from broker: NodeID, _ milliseconds: Int64
    ) async throws(Fault) -> Fetched {
        var part = whole
        part.topics[0].partitions = places
        let response = try await send(to: broker, .scan, versions: 13...13, until: time(after: milliseconds)) {
            [part] _ in part
        }
        guard response.errorCode == 0 else {
            throw Fault(.topicRefused(whole.topics[0].topic, code: response.errorCode))
        }
        return Dictionary(response.responses.flatMap(\.partitions).map { ($0.partitionIndex, $0) }) { $1 }
    }
}
