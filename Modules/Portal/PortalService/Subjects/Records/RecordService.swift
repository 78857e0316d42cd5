// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Primitives
package import RecordSearch
internal import SchemaRegistry
package import Tenancy
internal import Text

/// Browses, searches and sends a topic's records.
package struct RecordService: SubjectService {
    package let context: ServiceContext
    @Given var derivedProtection: DerivedProtectionService
    @Given var schemaService: SchemaService
    @Given var topicService: TopicService
    let grantReads = GrantReads()
    let auditedReads = AuditedReads()

    private static let conditionLengthMax = 1_000
    static let downloadStepCount = 5_000
    private static let transactionPause = Duration.milliseconds(100)

    /// Scans a topic for committed records, and gives them decoded and masked. On a topic with personal data, the scan
    /// is written to the audit log.
    ///
    /// - Parameters:
    ///   - host: The address of the client, for the audit log.
    ///   - isRefresh: Whether a page repeats its read, for which a recent entry of the audit log then stands.
    package func records(
        of name: String, in environment: String? = nil, matching query: RecordQuery, for account: Account,
        from host: String = "", isRefresh: Bool = false
    ) async throws -> FoundRecords {
        try Self.check(query)
        let view = try await currentEntry(of: name, in: environment, for: account)
        try requireReader(of: view)
        grantReads.note(view.topic, readBy: account, at: clock.now)
        try check(query, under: FieldMask(view.topic.maskedFields))
        var found = try await RecordScan(
            of: view.topic, query, registry: schemaService.registry(of: view.topic, for: account)
        ).run()
        // A page that waits for new records asks every few seconds, and learns nothing from an empty answer.
        let revealsNothing = found.recordCount == 0 && (query.conditions.isEmpty || found.scannedCount == 0)
        if view.topic.classification == .personal, !revealsNothing {
            let entry = PortalAction(query, of: view.topic, found, by: account, from: host)
            await audit(entry, of: view.topic, isRefresh: isRefresh)
        }
        // Only a scan of all that the query covers can tell that no record has what a condition needs.
        if let flaw = found.flaw, flaw.isCertain, query.cursor == nil, found.next == nil, found.warnings.isEmpty {
            throw TenancyRefusal(flaw)
        }
        if let undecoded = found.undecoded { found.warnings.append("\(undecoded).") }
        if let blindSpots = found.blindSpots { found.warnings.append(blindSpots) }
        return found
    }

    private func audit(_ entry: PortalAction, of topic: OwnedTopic, isRefresh: Bool) async {
        let read = AuditedReads.Read(of: topic, entry)
        if isRefresh, auditedReads.covers(read, at: clock.uptime) { return }
        await context.auditLog.write(entry)
        // An entry that may be lost stands for no later read.
        if await context.auditLog.obstacle == nil { auditedReads.note(read, at: clock.uptime) }
    }

    /// Refuses a viewer who may not see the topic's records.
    package func requireReader(of view: TopicView) throws {
        if let storage = view.storage { throw storage.refusal }
        if !view.showsRecords, view.ownAccess.contains(where: { $0.awaitsMasks(of: view.topic) }) {
            throw TenancyRefusal.conflict(
                .protected, "masked readers get no records of '\(view.topic.name)' until each mask has matched a field")
        }
        guard view.showsRecords else { throw TenancyRefusal.forbidden(needs: "access to topic '\(view.topic.name)'") }
    }

    /// Estimates from offsets how many records of a query without conditions lie in each step of a histogram.
    ///
    /// - Returns: Nil if the topic has too many partitions for that.
    package func estimate(
        _ histogram: TimeHistogram, of name: String, in environment: String?, matching query: RecordQuery,
        for account: Account
    ) async throws -> TimeHistogram? {
        try requireReader(of: try await topicService.entry(of: name, in: environment, for: account))
        let cluster = try self.environment(environment)
        return try await ScanWorker.browsing.admitting(in: cluster) {
            try await OffsetEstimate(of: name, query, in: cluster).filling(histogram)
        }
    }

    /// The latest records, newest first.
    package func records(
        of name: String, in environment: String? = nil, for account: Account, atMost count: Int = 20
    ) async throws -> [SeenRecord] {
        var query = RecordQuery()
        query.count = count
        return try await records(of: name, in: environment, matching: query, for: account).records
    }

    /// All records of a query that are committed now, whole. A refusal or a later failure takes the place of a gap.
    package func download(
        of name: String, in environment: String?, matching query: RecordQuery, for account: Account, from host: String
    ) async throws -> RecordExport {
        try Self.check(query)
        try requireReader(of: try await currentEntry(of: name, in: environment, for: account))
        let cluster = try self.environment(environment)
        var whole = query
        (whole.isWhole, whole.keepsEnvelopes, whole.count) = (true, true, Self.downloadStepCount)
        whole.downloadEnd = try await committedEnd(of: name, query, in: cluster, for: "download")
        let export = try RecordExport(in: cluster) { [whole] cursor in
            var step = whole
            step.cursor = cursor
            let found = try await records(of: name, in: cluster.name, matching: step, for: account, from: host)
            guard let gap = found.warnings.first else { return found }
            throw Self.refusal(of: "download", because: "\(gap) Narrow the search, or use 'myelin topic consume'")
        }
        if let flaw = try await export.begin(at: query.cursor), flaw.isCertain { throw TenancyRefusal(flaw) }
        return export
    }

    /// Waits for the transactions that are open now, since a topic with transactional producers nearly always has some.
    func committedEnd(of name: String, _ query: RecordQuery, in cluster: ClusterEnvironment, for work: String)
        async throws
        -> ScanPosition
    {
        var (highWatermarks, bounds) = try await ScanBounds.afterHighWatermarks(of: name, query, in: cluster)
        let deadline = clock.end(of: .question)
        while true {
            guard let transaction = bounds.openTransaction(below: highWatermarks) else { return bounds.end }
            guard clock.uptime < deadline else {
                throw Self.refusal(of: work, because: "\(transaction) Try again when it has ended")
            }
            try await clock.sleep(for: Self.transactionPause)
            bounds = try await ScanBounds(of: name, query, in: cluster)
        }
    }

    static func refusal(of work: String, because gap: String) -> TenancyRefusal {
        .conflict(.wrongState, "the \(work) would be incomplete. \(gap)")
    }

    /// One record, whole.
    package func record(
        of name: String, in environment: String? = nil, partition: Int32, offset: Int64, for account: Account,
        from host: String = "", isTabular: Bool = false, keepsBytes: Bool = false
    ) async throws -> SeenRecord {
        var query = RecordQuery()
        (query.partition, query.offset, query.count, query.isWhole) = (partition, offset, 1, true)
        (query.isTabular, query.keepsBytes) = (isTabular, keepsBytes)
        let found = try await records(of: name, in: environment, matching: query, for: account, from: host)
        guard let record = found.records.first, record.offset == offset else {
            let isHidden = found.records.isEmpty && found.next == nil
            if let warning = found.omissions[offset] ?? (isHidden ? found.openTransaction : nil) {
                throw TenancyRefusal.conflict(.wrongState, warning)
            }
            throw TenancyRefusal.notFound("record", name: "\(name)/\(partition)/\(offset)")
        }
        return record
    }

    /// A topic's entry once the cluster has confirmed it. The rights that the rows give must be for the topic that is
    /// read or written, not for an earlier one of its name.
    func currentEntry(of name: String, in environment: String?, for account: Account) async throws -> TopicView {
        let cluster = try self.environment(environment)
        try await confirm([name], in: cluster)
        let view = try await topicService.entry(of: name, in: cluster.name, for: account)
        if let storage = view.storage { throw storage.refusal }
        return view
    }

    /// Brings the topics' rows up to date, or throws: an operator may have masked a field in the cluster a moment ago.
    func confirm(_ names: [String], in cluster: ClusterEnvironment) async throws {
        try cluster.requireAnswers()
        try await cluster.within(.question) {
            try await derivedProtection.followNewMasks(into: names, in: cluster)
            try await provisioner.refresh(names, in: cluster)
        }
        let topics = try await store.read { try $0.catalogue.topics(named: Set(names), in: cluster.name) }
        // If this fails, the masked readers go on waiting, which must not keep the topic's own team from its records.
        for topic in topics { _ = try? await provisioner.masks(in: cluster).repeatIfReadersWait(for: topic) }
    }

    /// Refuses conditions that are not understood, or that ask for what the topic hides.
    private func check(_ query: RecordQuery, under mask: FieldMask) throws {
        let filter = query.filter(at: clock.now)
        // The mask `name` spares `source.name` in a change event, so only the records can tell about such a path.
        let names = filter.fieldNames.filter {
            !$0.contains(".")
                || !ChangeEvent.isOwnField($0.trimmingPrefix("payload.").split(separator: ".").map(String.init))
        }
        if let flaw = filter.flaw ?? names.first(where: { mask.hides(field: [$0]) }).map(ConditionFlaw.masked) {
            throw TenancyRefusal(flaw)
        }
        if !mask.isEmpty, let dotted = query.conditions.first(where: { $0.text.unicodeScalars.contains("•") }) {
            throw TenancyRefusal.invalid(
                field: dotted.name, "has a •, which stands for a masked value and cannot be searched for",
                validValue: "")
        }
    }

    private static func check(_ query: RecordQuery) throws {
        if let long = query.conditions.first(where: { $0.text.utf8.count > conditionLengthMax }) {
            throw TenancyRefusal.invalid(
                field: long.name, "has to have at most \(conditionLengthMax) bytes", validValue: "")
        }
        if let from = query.from, let to = query.to, from > to {
            throw TenancyRefusal.invalid(field: "to", "is before the beginning", validValue: Moment(from).text)
        }
    }
}

extension TenancyRefusal {
    fileprivate init(_ flaw: ConditionFlaw) { self = .invalid(field: flaw.condition, flaw.message, validValue: "") }
}

extension PortalAction {
    /// Names the conditions without their texts, which are often personal data themselves.
    fileprivate init(
        _ query: RecordQuery, of topic: OwnedTopic, _ found: FoundRecords, by account: Account, from host: String
    ) {
        self.init(host: host, action: query.conditions.isEmpty ? "ReadRecords" : "SearchRecords", outcome: .done)
        (person, personID) = (account.email, "\(account.email)/\(account.createdAt.rawValue)")
        resources = ["topic:\(topic.name)"]
        detail =
            (["environment=\(topic.environment)", "records=\(found.recordCount)"] + query.conditions.map(\.name))
            .joined(separator: ", ")
    }
}
