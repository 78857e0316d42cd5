// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import HTTPRouting
internal import KafkaFrontEnd
internal import Metadata
internal import MyelinClient
internal import Primitives
internal import RecordBatch
internal import RecordText
internal import Shard
internal import Synchronization
internal import Text
internal import Transport

/// Sends the committed records of a topic to one reader, as server-sent events. One task runs it.
final class EventStream {
    typealias Writer = @Sendable ([UInt8]) async throws -> Void

    /// The reader has had its `limit`, or has met a gap that it has not accepted.
    private struct End: Error {}

    private static let fetchByteCountMax: Int32 = 128 << 10
    /// The reader has to take each part within the listener's 30 s.
    private static let partByteCount = 32 << 10
    /// The reader is woken every 10 s or so, so a quiet stream has a heartbeat twice within the minute after which
    /// proxies close an idle connection.
    private static let silenceMilliseconds: Int64 = 25_000
    /// Shorter failures, as while a leader changes, are not told.
    private static let stallMilliseconds: Int64 = 5_000
    private static let retryMilliseconds: Int64 = 1_000
    /// With more partitions an id would outweigh its record, so only the end of each part has one.
    private static let partitionCountWithIDsMax = 64

    private let query: StreamQuery
    private let gate: ReaderGate
    private let leaders: Leaders
    private let decoders: RecordDecoders
    private let resources: StreamResources
    private let write: Writer
    private var admission: ReaderAdmission
    /// Behind the last event in `text`.
    private var cursor: StreamCursor
    /// The last id in `text`, or before it.
    private var toldCursor: StreamCursor?
    private var text = EventText()
    private var recordCount = 0
    private var lastWrite: Instant
    private var lastStallNotice: Instant

    // MARK: Opening

    /// Fixes where the stream begins before it answers, so a reader of `latest` gets all that is written afterwards.
    static func open(
        _ query: StreamQuery, gate: ReaderGate, leaders: Leaders, decoders: RecordDecoders, _ resources: StreamResources
    ) async throws -> HTTPAnswer {
        let (admission, cursor) = try await gate.admit(retrying: leaders) { admission, deadline in
            (admission, try await start(of: query, admission, leaders, until: deadline))
        }
        guard let seat = resources.seat(for: admission.client.budgetName(clientID: nil)) else {
            throw ReaderRefusal(429, "This broker has no room for another stream of yours.", retryMilliseconds: 10_000)
        }
        var response = HTTPResponse(status: 200, contentType: EventText.contentType, body: [])
        // nginx would collect the events.
        response.headers["x-accel-buffering"] = "no"
        return HTTPAnswer(response) { write in
            defer { withExtendedLifetime(seat) {} }
            try await EventStream(query, gate, admission, at: cursor, leaders, decoders, resources, write: write).run()
        }
    }

    private static func start(
        of query: StreamQuery, _ admission: ReaderAdmission, _ leaders: Leaders, until deadline: Instant
    ) async throws -> StreamCursor {
        let topic = admission.view.topic
        try checkSize(of: topic)
        if var cursor = query.cursor {
            guard !cursor.isStopped || query.passesGaps else {
                throw ReaderRefusal(
                    410,
                    "The stream has met a gap. Continue with the id in that event's 'resume', or add gaps=continue.")
            }
            cursor.isStopped = false
            return cursor
        }
        func offsets(at place: OffsetPlace) async throws -> [Leaders.Place?] {
            try await leaders.offsets(
                at: place, in: topic, as: admission.client,
                withinMilliseconds: deadline.milliseconds(since: leaders.loop.now))
        }
        var places = try await offsets(at: query.start == .earliest ? .earliest : .latest)
        // The ends are taken first, so that no record of that time can be written before an end and stay unseen.
        if case .time(let time) = query.start {
            places = zip(try await offsets(at: .at(time)), places).map { $0 ?? $1 }
        }
        return StreamCursor(of: topic.id, places.map { $0.map(PartitionCursor.init) ?? .zero })
    }

    private static func checkSize(of topic: TopicImage) throws {
        guard topic.partitions.count > StreamCursor.partitionCountMax else { return }
        throw ReaderRefusal(
            409, "A stream follows up to \(StreamCursor.partitionCountMax) partitions. Use a Kafka client.")
    }

    private init(
        _ query: StreamQuery, _ gate: ReaderGate, _ admission: ReaderAdmission, at cursor: StreamCursor,
        _ leaders: Leaders, _ decoders: RecordDecoders, _ resources: StreamResources, write: @escaping Writer
    ) {
        (self.query, self.gate, self.admission, self.cursor) = (query, gate, admission, cursor)
        (self.leaders, self.decoders, self.resources, self.write) = (leaders, decoders, resources, write)
        (lastWrite, lastStallNotice) = (leaders.loop.now, leaders.loop.now)
    }

    // MARK: Following

    private func run() async throws {
        do {
            // A reader that reconnects before its first record must not begin at a later end.
            text.add(retryMilliseconds: Self.retryMilliseconds)
            tellCursor()
            while true {
                try await follow()
                let message = "The topic was deleted and created again."
                try passGap("recreated", message, in: nil, to: StreamCursor(of: admission.view.topic.id, []))
            }
        } catch is End {
            try await flush()
        } catch {
            try await flush()
            try await write(EventText(ReaderRefusal(error)).bytes)
        }
    }

    /// Returns when another topic has taken the name.
    private func follow() async throws {
        let reader = TopicReader(
            leaders, at: cursor.partitions, byteCountMax: Self.fetchByteCountMax, budget: resources.memory)
        var news: [TopicReader.Progress] = []
        while true {
            admission = try await gate.admit()
            guard admission.view.topic.id == cursor.topic else { return }
            try await send(exchange(&news, with: []))
            tellStall(of: reader)
            if text.bytes.isEmpty, leaders.loop.now.milliseconds(since: lastWrite) >= Self.silenceMilliseconds {
                text.add(comment: "heartbeat")
                text.add(data: nil, id: cursor == toldCursor ? nil : cursor)
                toldCursor = cursor
            }
            try await flush()
            // Sending a large answer admits the reader again.
            guard admission.view.topic.id == cursor.topic else { return }
            try Self.checkSize(of: admission.view.topic)
            reader.fetch(
                admission.view.topic, as: admission.client, afterMilliseconds: Int64(admission.throttleMilliseconds))
            news = try await reader.next()
        }
    }

    private func send(_ news: [TopicReader.Progress]) async throws {
        guard !news.isEmpty else { return }
        defer { withExtendedLifetime(news) {} }
        let (decoder, decompressor) = (decoders.take(.standard, of: admission.view, for: admission), Decompressor())
        defer { decoders.putBack(decoder) }
        for progress in news {
            let (partition, from) = (progress.partition, progress.from.offset)
            switch progress.step {
            case .batches(let batches, let next):
                for batch in batches { try await send(batch, of: partition, from: from, decoder.session, decompressor) }
                cursor.move(partition, to: next)
            case .deleted(let next):
                let message = "Records were deleted before the stream had sent them."
                try passGap("deleted", message, in: (partition, from, next))
            case .truncated(let next):
                let message = "The partition has lost its latest records, and others can take their offsets."
                try passGap("truncated", message, in: (partition, from, next))
            case .outOfRange, .failed: break
            }
        }
    }

    private func send(
        _ batch: Batch, of partition: Int, from start: Offset, _ decoder: DecodingSession, _ decompressor: Decompressor
    ) async throws {
        var began = ContinuousClock.now
        func charge() { admission.quota?.charge(.now - began, at: leaders.loop.now) }
        var records = try Records(batch, of: partition, using: decompressor)
        // A compressed batch grows, and stays in memory until the reader has taken its last record.
        let heldByteCount = batch.header.codec == Codec.none ? 0 : try records.byteCount(of: partition)
        let share = MemoryBudget.Share(of: resources.memory)
        defer { withExtendedLifetime(share) {} }
        while let record = try records.next(of: partition) {
            guard record.offset >= start, isWanted(record) else { continue }
            let stored = FoundRecord(topic: gate.topic, partition: PartitionIndex(Int32(partition)), record: record)
            let data =
                try await decoder.decode(stored).document.text(within: WorkBudget(.record), EventText.style)
                ?? stored.document.text(in: EventText.style)
            guard share.grow(to: heldByteCount + data.utf8.count) else { throw TopicReader.noMemory }
            cursor.move(partition, to: PartitionCursor(record.offset.next, epoch: batch.header.partitionLeaderEpoch))
            let hasID = cursor.partitions.count <= Self.partitionCountWithIDsMax
            text.add(data: data, id: hasID ? cursor : nil)
            if hasID { toldCursor = cursor }
            recordCount += 1
            resources.sentRecordCount.add(1, ordering: .relaxed)
            guard recordCount < query.recordCountMax else { throw End() }
            guard text.bytes.count >= Self.partByteCount else { continue }
            charge()
            try await flush()
            admission = try await gate.admit()
            began = .now
        }
        charge()
    }

    /// A record before the time that the reader has asked for can follow later ones.
    private func isWanted(_ record: Record) -> Bool {
        if case .time(let time) = query.start { record.timestamp >= time } else { true }
    }

    // MARK: Other events

    private func passGap(
        _ reason: String, _ message: String, in place: (index: Int, from: Offset, next: PartitionCursor)
    )
        throws
    {
        var resume = cursor
        resume.move(place.index, to: place.next)
        try passGap(reason, message, in: (place.index, place.from, place.next.offset), to: resume)
    }

    /// Unless the reader has accepted gaps, its id stays before the gap, and a reconnection with that id is refused.
    private func passGap(
        _ reason: String, _ message: String, in place: (index: Int, from: Offset, to: Offset)?, to resume: StreamCursor
    ) throws {
        let data = JSONValue(omittingEmpty: [
            "reason": .string(reason), "message": .string(message), "partition": place.map { JSONValue($0.index) },
            "from": place.map { JSONValue($0.from.rawValue) }, "to": place.map { JSONValue($0.to.rawValue) },
            "resume": .string(resume.description),
        ])
        if query.passesGaps { cursor = resume } else { cursor.isStopped = true }
        text.add("gap", data, id: cursor)
        toldCursor = cursor
        if cursor.isStopped { throw End() }
    }

    private func tellStall(of reader: TopicReader) {
        let now = leaders.loop.now
        guard now.milliseconds(since: lastStallNotice) >= Self.stallMilliseconds, let failure = reader.longestFailure,
            now.milliseconds(since: failure.since) >= Self.stallMilliseconds
        else { return }
        lastStallNotice = now
        text.add("stalled", ["partition": JSONValue(failure.partition), "message": .string(failure.cause)])
    }

    private func tellCursor() {
        guard cursor != toldCursor else { return }
        text.add(data: nil, id: cursor)
        toldCursor = cursor
    }

    private func flush() async throws {
        guard !text.bytes.isEmpty else { return }
        if cursor.partitions.count > Self.partitionCountWithIDsMax { tellCursor() }
        try await Self.send(exchange(&text, with: EventText()).bytes, by: write)
        lastWrite = leaders.loop.now
    }

    /// A large record goes in several parts, each with its own deadline.
    static func send(_ bytes: [UInt8], by write: Writer) async throws {
        for start in stride(from: 0, to: bytes.count, by: 2 * partByteCount) {
            try await write(Array(bytes[start..<min(start + 2 * partByteCount, bytes.count)]))
        }
    }
}

extension Records {
    /// About the memory of the decompressed records that have not been read yet.
    fileprivate func byteCount(of partition: Int) throws -> Int {
        var (rest, byteCount) = (self, 0)
        while let record = try rest.next(of: partition) { byteCount += record.encodedByteCountMax }
        return byteCount
    }
}
