// SPDX-License-Identifier: Apache-2.0

import Primitives
import Simulation
import StorageEngine
import Testing

@Suite("two writes of the journal in flight")
struct OverlappingWriteTests {
    /// A topic with three requests for one partition, of which two are in flight at a disk that has finished none.
    private func started() throws -> (topic: BusyTopic, answered: () -> [Bool]) {
        let topic = try BusyTopic()
        topic.disk.delivery = .released
        let clients = (0..<3).map { _ in topic.send(to: [0]) }
        try #require(topic.disk.inFlightCount == 2)
        let answered = {
            topic.cluster.run(milliseconds: 1)
            return clients.map { !$0.output.isEmpty }
        }
        return (topic, answered)
    }

    @Test("answer each request as soon as its own write has ended")
    func inOrder() throws {
        let (topic, answered) = try started()
        for count in 1...3 {
            topic.disk.releaseCompletions(atMost: 1, inOrder: true)
            #expect(answered() == (0..<3).map { $0 < count })
        }
    }

    @Test("answer nothing while only the second has ended")
    func outOfOrder() throws {
        let (topic, answered) = try started()
        topic.disk.releaseLatestCompletion()
        #expect(answered() == [false, false, false])
        topic.disk.releaseCompletions(atMost: 1, inOrder: true)
        #expect(answered() == [true, true, false])
    }

    @Test("leave the second to the partition's file if the first fails")
    func firstFails() throws {
        let (topic, answered) = try started()
        topic.disk.releaseLatestCompletion()
        topic.disk.plan(.failure(errno: 5), of: .synchronize)
        topic.disk.releaseCompletions()
        #expect(answered() == [false, false, false])
        topic.disk.releaseCompletions()
        #expect(answered() == [true, true, true])
        #expect(try topic.endsAfterCrash(cuttingPower: true)[0] == 6)
    }

    @Test("go one after the other if the process has no descriptor for the second")
    func withoutDescriptor() throws {
        let topic = try BusyTopic()
        topic.disk.delivery = .released
        topic.disk.refusal = .noDescriptors
        for _ in 0..<3 { topic.send(to: [0]) }
        #expect(topic.disk.inFlightCount == 1)
        for _ in 0..<2 {
            topic.disk.releaseCompletions()
            topic.cluster.run(milliseconds: 1)
        }
        #expect(try topic.acknowledgedEnds()[0] == 6)
    }

    @Test("lose nothing acknowledged and leave no damage, wherever the power is cut", arguments: UInt64(1)...40)
    func powerCuts(seed: UInt64) throws {
        var entropy = Entropy(seed: seed)
        let topic = try BusyTopic()
        topic.disk.tearsSectors = false
        topic.sendAtRandom(using: &entropy)
        let acknowledged = try topic.acknowledgedEnds()
        #expect(acknowledged[0] > 3)
        #expect(try zip(topic.endsAfterCrash(cuttingPower: true), acknowledged).allSatisfy { $0 >= $1 })
    }
}
