// SPDX-License-Identifier: Apache-2.0

import KafkaFrontEnd
import Primitives
import Testing

@Suite("the rack of a client")
struct ClientRackTests {
    @Test(
        "a client id names the longest rack that follows zone= as a word",
        arguments: [
            ("zone=eu", "eu"), ("app,zone=eu-1a", "eu-1a"), ("app-zone=eu-1a-StreamThread-1-producer", "eu-1a"),
            ("timezone=eu", nil), ("timezone=UTC zone=eu", "eu"), ("zone=europe", nil), ("zone=", nil), ("app", nil),
            ("app,Zone=EU-1A", "eu-1a"), ("TimeZone=EU", nil),
        ] as [(String, String?)])
    func zone(clientID: String, rack: String?) {
        #expect(ClientRack.zone(in: clientID, among: ["eu", "eu-1a"]) == rack)
    }

    @Test("letter case decides between racks that differ in nothing else", arguments: ["eu", "EU"])
    func letterCase(rack: String) {
        #expect(ClientRack.zone(in: "zone=\(rack)", among: ["eu", "EU"]) == rack)
    }

    /// Whether the consumer is still steered right after four redirects, and a minute later.
    private func steering(every milliseconds: Int64, progress: Int64, hasRecords: Bool) -> [Bool] {
        let partition = PartitionID(topic: TopicID(high: 1, low: 2), index: PartitionIndex(0))
        var steering = RackSteering()
        var now = Instant(nanoseconds: 0)
        for number in Int64(0)..<4 {
            now = now.advanced(byMilliseconds: milliseconds)
            steering.redirected(from: partition, offset: Offset(number * progress), hasRecords: hasRecords, at: now)
        }
        return [steering.isActive(at: now), steering.isActive(at: now.advanced(byMilliseconds: 60_000))]
    }

    @Test("the leader serves a consumer for a while that is stuck or spins")
    func futileRedirects() {
        #expect(steering(every: 300_000, progress: 0, hasRecords: true) == [false, true])
        #expect(steering(every: 1, progress: 0, hasRecords: false) == [false, true])
    }

    @Test("a consumer that makes progress, or waits at a follower, stays there")
    func followedRedirects() {
        #expect(steering(every: 1, progress: 5, hasRecords: true) == [true, true])
        #expect(steering(every: 300_000, progress: 0, hasRecords: false) == [true, true])
    }
}
