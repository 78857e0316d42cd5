// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import MyelinClient
internal import PortalService
internal import Primitives
internal import RowStore
internal import SubscriptionsModel
internal import Tenancy
internal import WireProtocol

/// Posts the records of one subscription, one request at a time, until its task is cancelled.
///
/// Invariant: a request begins at most `ageMax` after a broker has served its records. Whatever the sender has waited
/// for, it drops older records and fetches them again. So the brokers' ACLs, masks and erasures apply to each attempt.
struct SubscriptionSender {
    private enum Outcome {
        case empty
        /// The records were too old even for the first request.
        case late
        case moved
        case failed(Webhook.Failure, record: SubscriptionStatus.Gap?)
    }

    private static let backoff = Backoff(firstMilliseconds: 1_000, atMost: 60_000)
    /// A fetch may fill further requests for this long. A producer's batch can have the records of many.
    private static let reuse = Duration.milliseconds(250)
    /// Enough for a fetch from another continent and the decoding of a full request.
    private static let ageMax = Duration.seconds(1)
    /// The least time between two fetches, so that a steady stream goes out in batches.
    private static let spacing = Duration.milliseconds(20)
    private static let fetchByteCountMin = 64 << 10
    /// How often it looks for new partitions, at the topic's settings and ends, and stores a checkpoint.
    private static let intervals = (
        partitions: Duration.seconds(10), topic: Duration.seconds(60), checkpoint: Duration.seconds(3_600)
    )

    private let sending: Sending
    private let login: ApplicationLogin
    private let writer: RecordWriter
    private var size = RequestSize()
    private var fetchByteCount = fetchByteCountMin
    /// Uptimes.
    private var due = (fetch: Duration.zero, partitions: Duration.zero, topic: Duration.zero, checkpoint: Duration.zero)
    private var failureCount = 0
    /// Whether the status may have a failure, which can be that of an earlier sender.
    private var mayShowFailure = true
    /// Where the rows of erasures stood before the last fetch.
    private var erasurePosition: Int64?

    private var clock: PortalClock { sending.clock }
    private var subscription: Subscription { sending.subscription }

    static func run(_ sending: Sending) async {
        var sender = SubscriptionSender(sending)
        await sender.run()
    }

    private init(_ sending: Sending) {
        self.sending = sending
        login = ApplicationLogin(sending)
        writer = RecordWriter(login: login, schemas: sending.cluster.schemas)
    }

    private mutating func run() async {
        var cursor: SubscriptionCursor?
        var reader: (client: MyelinClient, watch: TopicWatch)?
        var needsPassword = true
        while !Task.isCancelled {
            do {
                // With turns, the start of all senders at once cannot queue up writes ahead of the lease's renewal.
                if needsPassword { try await sending.inTurn { try await login.setPassword() } }
                needsPassword = false
                let (client, watch) = try reader ?? makeReader()
                reader = (client, watch)
                var current: SubscriptionCursor
                if let known = cursor.take() {
                    current = known
                } else {
                    current = try await sending.inTurn { try await begin(with: client) }
                }
                defer { cursor = current }
                try await step(&current, client: client, watch: watch)
            } catch is Superseded {
                try? await clock.sleep(for: .seconds(1))
            } catch {
                // An operator may have removed the password, or a portal that has lost the lease replaced it.
                if (error as? ClientError)?.reason == .rpc(.unauthorized) { needsPassword = true }
                await pause(because: "The portal cannot read the topic: \(error).")
            }
        }
        // Without this commit, the next sender repeats the last requests.
        try? await cursor?.commit()
        await writer.close()
        await reader?.client.close()
    }

    private func makeReader() throws -> (client: MyelinClient, watch: TopicWatch) {
        let client = try login.client()
        return (client, TopicWatch(client, topic: sending.permit.topicID))
    }

    private mutating func begin(with client: MyelinClient) async throws -> SubscriptionCursor {
        var cursor = try await SubscriptionCursor(sending, client: client)
        try await lookAtTopic(&cursor)
        _ = try await mayPost()
        due.partitions = clock.uptime + Self.intervals.partitions
        // Senders that begin together must not store their checkpoints together.
        let interval = cursor.tombstones.interval(atMost: Self.intervals.checkpoint)
        due.checkpoint = clock.uptime + interval * Double.random(in: 0.1...1)
        return cursor
    }

    /// Delivers what one fetch brings, and waits for records if there are none.
    private mutating func step(_ cursor: inout SubscriptionCursor, client: MyelinClient, watch: TopicWatch) async throws
    {
        try await doWhatIsDue(&cursor)
        try await clock.sleep(for: due.fetch - clock.uptime)
        var (outcome, unavailable) = try await sending.inTurn { try await fetchAndDeliver(&cursor, client: client) }
        if case .empty = outcome, unavailable.isEmpty { try await noteSuccess() }
        switch outcome {
        case .moved, .failed: break
        case .empty, .late:
            try await cursor.commit()
            // The watch returns the first answer of any leader, so a slow leader does not make its records late.
            let wait = unavailable.isEmpty ? Self.intervals.partitions : .seconds(1)
            let answers = await watch.next(
                after: cursor.positions.filter { !unavailable.contains($0.key) },
                withinMilliseconds: Int64(wait / .milliseconds(1)))
            // The next step fetches the records again if it has to wait, and deals with refusals.
            guard sending.turns.maybeTake(for: subscription.tenant) else { return }
            defer { sending.turns.giveBack(of: subscription.tenant) }
            outcome = try await deliver(FetchedRecords(answers, after: cursor.inTurn), servedAt: clock.uptime, &cursor)
        }
        // A record's name refers to the committed position.
        try await cursor.commit()
        if case .late = outcome {
            await pause(because: "The records take over a second from the brokers to a request.")
        }
        guard case .failed(let failure, let record) = outcome else { return }
        let what = record.map { "Record \($0.partition)/\($0.to - 1) was" } ?? "Records were"
        await pause(because: "\(what) not delivered: \(failure.reason).", at: record, until: failure.pausedUntil)
    }

    /// Call it with a turn.
    private mutating func fetchAndDeliver(_ cursor: inout SubscriptionCursor, client: MyelinClient) async throws
        -> (Outcome, unavailable: Set<TopicPartition>)
    {
        let (positions, start) = (cursor.inTurn, clock.uptime)
        let answers = await client.continuations(
            of: positions, in: sending.permit.topicID, byteCountMax: fetchByteCount, rack: nil, waits: false,
            withinMilliseconds: 2 * sending.callMilliseconds)
        let unavailable = try await cursor.examine(answers)
        return (try await deliver(FetchedRecords(answers, after: positions), servedAt: start, &cursor), unavailable)
    }

    /// Call it with a turn, right after the fetch.
    ///
    /// - Parameter servedAt: The uptime from which the age of the records counts.
    private mutating func deliver(_ records: FetchedRecords, servedAt: Duration, _ cursor: inout SubscriptionCursor)
        async throws -> Outcome
    {
        let fetchedAt = clock.uptime
        due.fetch = fetchedAt + Self.spacing
        guard !records.isEmpty else { return .empty }
        try await cursor.requireAllTombstones(in: records)
        var (fetched, outcome) = (records, Outcome.late)
        repeat {
            let request = try await RecordRequest(from: &fetched, size, of: subscription, by: writer)
            if let (partition, offset) = request.firstRecord {
                guard try await mayPost() else { return .moved }
                guard clock.uptime <= servedAt + Self.ageMax else {
                    // A request that takes too long to build would be late again.
                    if clock.uptime > fetchedAt + Self.ageMax { size.noteSlowBuild() }
                    return outcome
                }
                if let failure = await post(request) {
                    cursor.stay(at: partition)
                    let record = cursor.positions[partition].map {
                        SubscriptionStatus.Gap(partition: partition.partition, from: $0.offset, to: offset.next)
                    }
                    return .failed(failure, record: request.recordCount == 1 ? record : nil)
                }
            }
            cursor.pass(request)
            outcome = .moved
            if request.recordCount > 0 { try await noteSuccess() }
        } while !fetched.isEmpty && clock.uptime < fetchedAt + Self.reuse
        return outcome
    }

    /// False if the portal has learned of an erasure or its certificate since the records were fetched. It records the
    /// orders that were placed at the brokers too, before it lets a sink's team confirm one.
    private mutating func mayPost() async throws -> Bool {
        let (permit, position) = try await sending.store.read { [id = subscription.id] rows in
            (try rows.subscriptions.permit(id, at: rows.now), try rows.rows.position(of: [Erasure.kind]))
        }
        guard permit == sending.permit, sending.term.isHeld, !Task.isCancelled else { throw Superseded() }
        return exchange(&erasurePosition, with: position) == position
    }

    private mutating func post(_ request: RecordRequest) async -> Webhook.Failure? {
        let (messenger, start) = (sending.messenger, clock.uptime)
        // The host may have left the portal's settings since the team gave the URL.
        if let location = try? Messenger.location(of: subscription.receiver.url),
            !messenger.mayPostRecords(to: location)
        {
            return Webhook.Failure("the URL needs https://, because its host is not in myelin.portal.webhook.hosts")
        }
        // An answer may repeat the records, and the failure's text is stored beyond their erasure.
        let failure = await messenger.post(
            request.body, id: request.id, to: subscription.receiver.url, secret: subscription.secret,
            quotesAnswer: false)
        if let failure {
            size.noteFailure(ofRecords: request.recordCount, bytes: request.body.count, status: failure.status)
        } else {
            let share = (clock.uptime - start) / .milliseconds(messenger.webhookMilliseconds)
            size.noteSuccess(ofRecords: request.recordCount, share: share)
        }
        // What a fetch brings beyond the next requests is dropped, and its team pays for it.
        let next = request.body.count / request.recordCount * size.recordCount
        fetchByteCount = min(max(next, Self.fetchByteCountMin), RequestSize.byteCountMax)
        return failure
    }

    // MARK: Between the fetches

    private mutating func doWhatIsDue(_ cursor: inout SubscriptionCursor) async throws {
        let now = clock.uptime
        if due.partitions <= now {
            due.partitions = now + Self.intervals.partitions
            try await cursor.findNewPartitions()
        }
        if due.topic <= now { try await lookAtTopic(&cursor) } else { cursor.note(nil) }
        if due.checkpoint <= now {
            due.checkpoint = now + cursor.tombstones.interval(atMost: Self.intervals.checkpoint)
            try await cursor.saveCheckpoint()
        }
    }

    private mutating func lookAtTopic(_ cursor: inout SubscriptionCursor) async throws {
        let time = clock.now
        due.topic = clock.uptime + Self.intervals.partitions
        let topic = try await sending.cluster.admin.describeTopic(subscription.topic)
        await writer.follow(topic)
        cursor.note(TombstoneWatch.TopicState(topic, at: time))
        due.topic = clock.uptime + cursor.tombstones.interval(atMost: Self.intervals.topic)
    }

    private mutating func noteSuccess() async throws {
        failureCount = 0
        guard mayShowFailure else { return }
        try await sending.store.changeIfNeeded { [permit = sending.permit] in
            try $0.subscriptions.noteFailure(nil, under: permit)
        }
        mayShowFailure = false
    }

    /// Waits for the next attempt. It stores a failure from the second attempt on, which has only one record.
    private mutating func pause(
        because cause: String, at record: SubscriptionStatus.Gap? = nil, until end: Timestamp? = nil
    ) async {
        guard !Task.isCancelled else { return }
        failureCount += 1
        if failureCount > 1 || end != nil {
            mayShowFailure = true
            // A failure of the rows is in the portal's status, and the next attempt reports again.
            try? await sending.store.changeIfNeeded { [permit = sending.permit] in
                try $0.subscriptions.noteFailure(cause, at: record, under: permit)
            }
        }
        let asked = end.map { $0.rawValue - clock.now.rawValue } ?? 0
        try? await clock.sleep(for: .milliseconds(max(Self.backoff.milliseconds(afterPauses: failureCount - 1), asked)))
    }
}
