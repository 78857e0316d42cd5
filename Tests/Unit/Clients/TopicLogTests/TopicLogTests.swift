// SPDX-License-Identifier: Apache-2.0

import AdminClient
import MyelinClient
import Primitives
import Synchronization
import TestNode
import Testing
import TopicLog

@Suite("following an internal topic and appending to it", .timeLimit(.minutes(5)))
struct TopicLogTests {
    private static let topic = InternalTopic.portal

    private struct Failure: Error, Equatable {}

    /// The values of the records in a list, and the interruptions that it has seen.
    private actor ListCopy: TopicCopy {
        private(set) var values: [String] = []
        private(set) var interruptions: [TopicInterruption] = []
        private(set) var failureCount = 0
        private var topicID: TopicID?
        private var position = Offset.zero
        private var isFailing = false

        func fail(_ isFailing: Bool) { self.isFailing = isFailing }

        func begin(_ topic: TopicID?, holding offsets: Range<Offset>) throws -> Offset {
            guard !isFailing else { throw Failure() }
            if topic != topicID { (topicID, values, position) = (topic, [], offsets.lowerBound) }
            return position
        }

        func apply(_ records: [ConsumerRecord], covering offsets: Range<Offset>, isComplete: Bool) throws {
            guard !isFailing else { throw Failure() }
            #expect(offsets.lowerBound == position)
            values += records.compactMap(\.valueText)
            position = offsets.upperBound
        }

        func recover(from error: any Error) {
            if error is Failure { failureCount += 1 }
            guard let interruption = error as? TopicInterruption else { return }
            interruptions.append(interruption)
            topicID = nil
        }
    }

    /// A follower that has not been started, and a writer.
    private struct Process {
        let node: AdminNode
        let copy: ListCopy
        let follower: TopicFollower
        let writer: TopicWriter

        /// - Parameter watchMilliseconds: By default longer than a test, so that only the test looks the topic up.
        static func with(
            watchMilliseconds: Int64 = 600_000, searchMilliseconds: Int64 = 20, _ body: (Process) async throws -> Void
        ) async throws {
            try await AdminNode.with(["myelin.delete.service.topics.enable": "true"]) { node in
                let client = try MyelinClient(bootstrap: node.address, createsTopics: false)
                var settings = FollowerSettings()
                (settings.requestMilliseconds, settings.watchMilliseconds) = (60_000, watchMilliseconds)
                (settings.retryMilliseconds, settings.searchMilliseconds) = (20, searchMilliseconds)
                let copy = ListCopy()
                let follower = TopicFollower(topic, into: copy, client: client, settings: settings) {
                    try await node.client.id(of: topic)
                }
                let writer = TopicWriter(topic, client: client, appendMilliseconds: 60_000, waitingCountMax: 1)
                do { try await body(Process(node: node, copy: copy, follower: follower, writer: writer)) } catch {
                    Issue.record(error)
                }
                await follower.close()
                await writer.close()
                await client.close()
            }
        }

        func append(_ values: [String], at position: Int64) async throws -> TopicWriter.Outcome {
            let records = values.map {
                ProducerRecord(topic: topic.name, key: SharedBytes("key"), value: SharedBytes($0))
            }
            return try await writer.append(records, at: Offset(position))
        }

        func create(with values: [String]) async throws {
            try await node.client.createStateTopic(topic)
            _ = try await append(values, at: 0)
        }

        func values(reaching offset: Int64) async throws -> [String] {
            try await follower.reach(Offset(offset), until: .now + .seconds(60))
            return await copy.values
        }
    }

    private func until(_ condition: () async -> Bool) async throws {
        while await !condition() { try await Task.sleep(for: .milliseconds(10)) }
    }

    @Test("a missing topic reads as empty, and is followed once it exists")
    func missingTopic() async throws {
        try await Process.with { process in
            await process.follower.start { Issue.record($0) }
            #expect(try await process.values(reaching: 0) == [])
            #expect(await process.follower.topicID == nil)
            try await process.create(with: ["a", "b"])
            #expect(try await process.values(reaching: 2) == ["a", "b"])
            _ = try await process.append(["c"], at: 2)
            #expect(try await process.values(reaching: 3) == ["a", "b", "c"])
        }
    }

    @Test("a replaced topic of the same length is read from its start", arguments: [true, false])
    func replacedTopic(isWatched: Bool) async throws {
        try await Process.with(watchMilliseconds: isWatched ? 20 : 600_000) { process in
            try await process.create(with: ["a", "b"])
            await process.follower.start { _ in }
            #expect(try await process.values(reaching: 2) == ["a", "b"])
            _ = try await process.node.client.deleteTopics([Self.topic.name])
            try await process.create(with: ["x", "y"])
            if isWatched {
                try await until { await process.copy.values == ["x", "y"] }
            } else {
                try await process.follower.lookUp()
            }
            #expect(try await process.values(reaching: 2) == ["x", "y"])
            #expect(await !process.copy.interruptions.isEmpty)
        }
    }

    @Test("a change of the metadata makes it find a new topic and a replaced one, and each changes its count")
    func metadataChanges() async throws {
        try await Process.with(searchMilliseconds: 600_000) { process in
            await process.follower.start { _ in }
            #expect(try await process.values(reaching: 0) == [])
            #expect(await process.follower.lacksTopic)
            for values in [["a", "b"], ["x", "y"]] {
                let count = process.follower.changeCount
                if values != ["a", "b"] { _ = try await process.node.client.deleteTopics([Self.topic.name]) }
                try await process.create(with: values)
                await process.follower.noteMetadataChange()
                try await process.follower.awaitChange(after: count, until: .now + .seconds(600))
                try await until { await process.copy.values == values }
                #expect(try await process.values(reaching: 2) == values)
            }
            let count = process.follower.changeCount
            async let _ = process.append(["z"], at: 2)
            try await process.follower.awaitChange(after: count, until: .now + .seconds(600))
            #expect(await process.copy.values == ["x", "y", "z"])
        }
    }

    @Test("a lost copy is built again before a wait ends")
    func lostCopy() async throws {
        try await Process.with { process in
            try await process.create(with: ["a", "b"])
            await process.follower.start { _ in }
            #expect(try await process.values(reaching: 2) == ["a", "b"])
            await process.follower.rebuild()
            #expect(try await process.values(reaching: 2) == ["a", "b"])
            #expect(await process.copy.interruptions == [.copyLost])
        }
    }

    @Test("a copy whose offset was trimmed away is told so")
    func trimmedTopic() async throws {
        try await Process.with { process in
            _ = try await process.node.client.createTopic(Self.topic.name, partitions: 1)
            _ = try await process.copy.begin(process.follower.lookUp(), holding: Offset.zero..<Offset.zero)
            for (position, value) in ["a", "b", "c"].enumerated() {
                _ = try await process.append([value], at: Int64(position))
            }
            _ = try await process.node.client.trimPartition(Self.topic.name, PartitionIndex(0), before: Offset(2))
            await process.follower.start { _ in }
            #expect(try await process.values(reaching: 3) == ["c"])
            #expect(await process.copy.interruptions == [.offsetOutOfRange])
        }
    }

    @Test("an outage is reported once, a wait names it, and the follower goes on afterwards")
    func outage() async throws {
        try await Process.with { process in
            let reportCount = Atomic(0)
            try await process.create(with: ["a"])
            await process.follower.start { _ in reportCount.add(1, ordering: .relaxed) }
            for count in 1...2 {
                #expect(try await process.values(reaching: 1) == ["a"])
                let failureCount = await process.copy.failureCount
                await process.copy.fail(true)
                try await until { await process.copy.failureCount >= failureCount + 3 }
                let reported = reportCount.load(ordering: .relaxed)
                #expect(reported == count)
                let refusal = await #expect(throws: FollowerRefusal.self) {
                    try await process.follower.reach(.zero, until: .now)
                }
                guard case .timedOut(trouble: is Failure)? = refusal else { throw refusal ?? Failure() }
                await process.copy.fail(false)
            }
        }
    }

    @Test("a wait ends when its task is cancelled, and when the follower is closed")
    func endedWaits() async throws {
        try await Process.with { process in
            let follower = process.follower
            let waits = (0..<2).map { _ in Task { try await follower.reach(Offset(1), until: .now + .seconds(600)) } }
            await follower.start { _ in }
            try await follower.reach(.zero, until: .now + .seconds(60))
            waits[0].cancel()
            await #expect(throws: CancellationError.self) { try await waits[0].value }
            await follower.close()
            await #expect(throws: FollowerRefusal.self) { try await waits[1].value }
        }
    }

    @Test("an append is stored only where the topic ends, and a refused one is thrown")
    func conditionalAppend() async throws {
        try await Process.with { process in
            try await process.create(with: ["a", "b"])
            guard case .moved(end: Offset(2)) = try await process.append(["late"], at: 1),
                case .stored(end: Offset(4)) = try await process.append(["c", "d"], at: 2)
            else { throw Failure() }
            await #expect(throws: ClientError.self) {
                try await process.append([String(repeating: "x", count: 2 << 20)], at: 4)
            }
            await process.follower.start { _ in }
            #expect(try await process.values(reaching: 4) == ["a", "b", "c", "d"])
        }
    }

    @Test("turns do not overlap, a failure ends one, and the queue has a bound")
    func turns() async throws {
        try await Process.with { process in
            let writer = process.writer
            let (results, continuation) = AsyncStream<String>.makeStream()
            var iterator = results.makeAsyncIterator()
            await #expect(throws: CancellationError.self) {
                try await writer.inTurn(orThrow: Failure() as any Error) {
                    for _ in 0..<2 {
                        Task {
                            let result = try? await writer.inTurn(orThrow: Failure()) { () throws(Failure) in "ran" }
                            continuation.yield(result ?? "refused")
                        }
                    }
                    #expect(await iterator.next() == "refused")
                    throw CancellationError()
                }
            }
            #expect(await iterator.next() == "ran")
        }
    }
}
