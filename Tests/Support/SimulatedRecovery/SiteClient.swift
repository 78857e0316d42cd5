// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Groups
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
import SimulatedCluster
import WireProtocol

/// Something that the story waits for has not happened, so it cannot go on.
struct Stall: Error {
    let rule: String
    let details: String
}

/// A Kafka client and the tool of one site. It does one thing at a time.
final class SiteClient {
    static let patience = Nanoseconds.seconds(20)

    let site: Site
    private let process: SimulatedProcess
    private let tasks: TaskScheduler
    private let caller: KafkaCaller
    private var callCount = 0
    private let decompressor = Decompressor()

    private var world: World { site.world }

    init(of site: Site, _ tasks: TaskScheduler) {
        let world = site.world
        world.lives += 1
        process = SimulatedProcess(
            world: world, address: NodeAddress(.client, Int64(world.lives)), life: world.lives, wallOffset: 0)
        site.network.join(process)
        (self.site, self.tasks, caller) = (site, tasks, site.caller(for: process))
    }

    var wallClock: Timestamp { process.wallClock }

    func hangUp() { caller.hangUp() }

    // MARK: The RPC port

    func call<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request
    ) async -> Result<Response, RPCError> {
        let answer: Result<Payload, RPCError> = await withUnsafeContinuation { done in
            site.call(
                world.streams.workload.pick(site.ids), method.id, Payload(request), from: process, within: 150_000
            ) {
                done.resume(returning: $0)
            }
        }
        let result: Result<Response, RPCError> = answer.map { payload in
            do { return try payload.decoded() } catch { preconditionFailure("the \(Response.name): \(error)") }
        }
        world.tell("\(site.name): \(method.descriptor.name) \(request)\n    \(result)", isDetail: true)
        return result
    }

    /// Repeats a call until it succeeds.
    @discardableResult
    func insist<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request,
        fault: (Response) -> RPCError? = { _ in nil }
    ) async throws(Stall) -> Response {
        let deadline = world.now + Self.patience
        while true {
            let result = await call(method, request).flatMap { fault($0).map(Result.failure) ?? .success($0) }
            switch result {
            case .success(let response): return response
            case .failure(let error) where world.now >= deadline:
                throw Stall(rule: "\(method.descriptor.name) succeeds", details: "\(site.name): \(error)")
            case .failure: await tasks.sleep(.seconds(1))
            }
        }
    }

    // MARK: The Kafka port

    /// Sends a request once. Nil if no answer has come in time.
    func send<Request: ProtocolRequest>(
        _ request: Request, version: Int16, to target: KafkaCaller.Target
    ) async -> Request.Response? {
        callCount += 1
        process.after(.seconds(6)) { [weak self, callCount] in if self?.callCount == callCount { self?.hangUp() } }
        defer { callCount += 1 }
        return await withUnsafeContinuation { done in
            caller.call(request, version: version, at: target) { done.resume(returning: $0) }
        }
    }

    /// Repeats a request until its error code is 0 or one of `accepted`.
    @discardableResult
    func insist<Request: ProtocolRequest>(
        _ request: Request, version: Int16, at target: KafkaCaller.Target, accepting accepted: [ErrorCode] = [],
        code: (Request.Response) -> Int16?
    ) async throws(Stall) -> Request.Response {
        let deadline = world.now + Self.patience
        var pause = Nanoseconds.milliseconds(10)
        while true {
            let response = await send(request, version: version, to: target)
            let error = response.flatMap(code).flatMap(ErrorCode.init) ?? .networkException
            if let response, error == .none || accepted.contains(error) { return response }
            guard world.now < deadline else {
                throw Stall(rule: "\(Request.apiKey.name) succeeds", details: "\(target) of \(site.name): \(error)")
            }
            caller.forget(target)
            await tasks.sleep(pause)
            pause = min(2 * pause, .seconds(1))
        }
    }

    /// Nil if there is no such topic.
    func id(of topic: String) -> TopicID? { site.image.topic(named: topic)?.id }

    /// Reads a partition as a `read_committed` consumer does, from its start to its stable end.
    ///
    /// - Returns: Also whether an open transaction holds the consumer back.
    func read(_ partition: TopicPartition) async throws(Stall) -> (view: Model.View, isHeldBack: Bool) {
        var view = Model.View(partition: partition)
        view.start = try await start(of: partition)
        var next = view.start
        let deadline = world.now + Self.patience
        while world.now < deadline {
            var request = FetchRequest(partition, from: next, byteCountMax: 1 << 20)
            (request.isolationLevel, request.minBytes) = (1, next == view.end && next > .zero ? 1 : 0)
            let part = try await insist(request, version: 12, at: .leader(partition), accepting: [.offsetOutOfRange]) {
                $0.responses.first?.partitions.first?.errorCode
            }.responses[0].partitions[0]
            let before = next
            if part.errorCode != 0 {
                view.start = try await start(of: partition)
                next = max(next, view.start)
            } else if case .inline(let bytes) = part.records {
                let found = try shown(in: bytes, from: &next, aborted: part.abortedTransactions ?? []) {
                    view.outline.add($0, isShown: $1)
                }
                view.records += found
            }
            view.end = Offset(part.highWatermark)
            if part.errorCode == 0, next.rawValue >= part.lastStableOffset {
                return (view, part.lastStableOffset < part.highWatermark)
            }
            if next == before { await tasks.sleep(.milliseconds(100)) }
        }
        throw Stall(rule: "a consumer reaches the end", details: "\(partition) of \(site.name) at \(next)")
    }

    func start(of partition: TopicPartition) async throws(Stall) -> Offset {
        var (request, topic) = (ListOffsetsRequest(), ListOffsetsRequest.ListOffsetsTopic())
        var wanted = ListOffsetsRequest.ListOffsetsPartition()
        (wanted.partitionIndex, wanted.timestamp) = (partition.partition.rawValue, -2)
        (topic.name, topic.partitions) = (partition.topic, [wanted])
        (request.replicaID, request.topics) = (-1, [topic])
        let response = try await insist(request, version: 7, at: .leader(partition)) {
            $0.topics.first?.partitions.first?.errorCode
        }
        return Offset(response.topics[0].partitions[0].offset)
    }

    /// Where a consumer is told that the records of a leader epoch end (KIP-320).
    func end(of epoch: LeaderEpoch, in partition: TopicPartition) async throws(Stall) -> Offset {
        var (request, topic) = (OffsetForLeaderEpochRequest(), OffsetForLeaderEpochRequest.OffsetForLeaderTopic())
        var wanted = OffsetForLeaderEpochRequest.OffsetForLeaderPartition()
        (wanted.partition, wanted.leaderEpoch) = (partition.partition.rawValue, epoch.rawValue)
        (topic.topic, topic.partitions) = (partition.topic, [wanted])
        (request.replicaID, request.topics) = (-1, [topic])
        let response = try await insist(request, version: 4, at: .leader(partition)) {
            $0.topics.first?.partitions.first?.errorCode
        }
        return Offset(response.topics[0].partitions[0].endOffset)
    }

    /// The numbers and offsets of the records from `next` on, which moves past them.
    ///
    /// - Parameter passed: Gets each batch, and whether the consumer is shown its records.
    func shown(
        in bytes: SharedBytes, from next: inout Offset, aborted: [FetchResponse.AbortedTransaction] = [],
        passed: (Batch, Bool) -> Void = { _, _ in }
    ) throws(Stall) -> [(number: Int, offset: Offset)] {
        var filter = AbortFilter(aborted.map { (Offset($0.firstOffset), ProducerID($0.producerID)) })
        var (batches, found) = (Batches(bytes), [(number: Int, offset: Offset)]())
        do {
            while let batch = try batches.next() {
                let isShown = filter.shows(batch)
                passed(batch, isShown)
                if isShown {
                    var records = try Records(batch, using: decompressor)
                    for record in try records.remaining() where record.offset >= next {
                        var reader = ByteReader(record.headers.first { $0.key == Self.numberHeader }?.value ?? .empty)
                        let number = Int(try reader.readInt64())
                        if world.options.scene == .erasure, !MarkedValue.isIntact(record, number: number) {
                            world.report("everybody else's records are unchanged", "record \(number) at \(site.name)")
                        }
                        found.append((number, record.offset))
                    }
                }
                next = max(next, batch.header.nextOffset)
            }
        } catch { throw Stall(rule: "readers get whole batches", details: "\(site.name): \(error)") }
        return found
    }

    /// The header in which a record has its number in the model.
    static let numberHeader = SharedBytes("number")

    /// Where a group would go on. Without a commit that is the log's start.
    func position(of group: String, in partition: TopicPartition) async throws(Stall) -> Offset {
        var request = KafkaProtocol.OffsetFetchRequest(GroupID(group), partitions: [partition])
        request.topics?[0].name = partition.topic
        return try await insist(request, version: 7, at: .groupCoordinator(GroupID(group))) { $0.committed.errorCode }
            .committed.offsets.first ?? .zero
    }

    /// Whether a user is kept from a topic, which need not exist.
    func refuses(_ user: String, _ topic: String) async throws(Stall) -> Bool {
        for _ in 0..<30 {
            let session = site.session(for: process, as: user)
            defer { session.end() }
            let response: MetadataResponse? = await withUnsafeContinuation { done in
                session.call(MetadataRequest(topic: topic), version: 12) { done.resume(returning: $0) }
            }
            if let code = response?.topics.first?.errorCode {
                return code == ErrorCode.topicAuthorizationFailed.rawValue
            }
            await tasks.sleep(.seconds(1))
        }
        throw Stall(rule: "Metadata succeeds", details: site.name)
    }
}

extension Admin.TopicDeleteRequest {
    /// A deletion that does not wait for an upload, as Kafka's admin API makes it.
    static func atOnce(_ topics: [String]) -> Self { .with { ($0.topics, $0.skipsUpload) = (topics, true) } }
}
