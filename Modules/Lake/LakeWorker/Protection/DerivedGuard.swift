// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Derivation
internal import DerivedProtection
internal import MaskedReading
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text
internal import WireProtocol

/// A derived topic has to wait, and continues by itself.
struct DerivedHold: Error, CustomStringConvertible {
    /// A sentence for its team.
    let reason: String

    var description: String { reason }
}

/// Keeps the slices of one derived topic from getting round a mask or an erasure.
///
/// A slice is written only if the `mark` within its transaction equals the one before its fetch. So whatever has missed
/// an order is in the output before that order passes the `ErasureBarrier`, and the brokers' follow-up reaches it.
/// - SeeAlso: docs/guides/derived-topics.md
actor DerivedGuard {
    struct Mark: Equatable {
        /// For each source, its orders and whether the brokers still work on them.
        fileprivate var orders: [TopicID: OrderWatch.Orders] = [:]
        /// Changes whenever an erasure may have removed groups from an aggregate's topics.
        fileprivate(set) var groupEdition = ""
    }

    /// All that `OutputProtection` depends on.
    private struct Inputs: Equatable {
        let lineage: DerivedLineage
        let topics: [String: ProtectedTopic]
        let registryPosition: Offset
    }

    private let derived: DerivedTopic
    private let source: SourceCluster
    private let facts: SliceFacts
    private let rows: WorkerRows
    private let knownLineage = RowMemo<(DerivedLineage, [RecordStamper.Access])>()
    /// One for each input.
    private let maskings: [TopicMasking]
    /// Only an edit changes it, and that ends this guard.
    private var knownPersonalGroups: Bool?
    private var reviewed: (inputs: Inputs, protection: OutputProtection)?
    /// By lookup, the orders that its table is known to have applied.
    private var applied: [TopicID: Set<String>] = [:]

    init(_ derived: DerivedTopic, source: SourceCluster, facts: SliceFacts, rows: WorkerRows) {
        self.facts = facts
        self.derived = derived
        self.source = source
        self.rows = rows
        maskings = derived.definition.inputs.map { TopicMasking(of: $0.topic, facts) }
    }

    /// - Throws: `DerivedHold` while an erasure may still remove groups. That lasts until its follow-up has ended, so a
    ///   record that comes later starts a group which neither order reaches.
    func mark() async throws -> Mark {
        let ids = derived.definition.sources.map(\.topicID)
        let answer = try await source.brokers.erasureOrders(.lakeSearch)
        var mark = Mark()
        for trace in answer.history where ids.contains(trace.topicID) {
            mark.orders[trace.topicID, default: [:]][trace.id] = trace.isRunning
        }
        guard try await hasPersonalGroups() else { return mark }
        let own = derived.restoredTopics.compactMap { derived.writtenIDs[$0] }
        let traces = answer.history.filter { own.contains($0.topicID) }
        guard !traces.contains(where: { $0.isRunning || answer.awaitingIDs.contains($0.id) }) else {
            throw DerivedHold(reason: "It waits for an erasure.")
        }
        // The brokers forget old orders, and the rows may not have the latest ones yet.
        guard !traces.isEmpty || derived.erasureCount != nil else { return mark }
        let orders = fingerprint(of: Set(traces.map(\.id)).sorted().joined(separator: ",").utf8)
        mark.groupEdition = "\(derived.erasureCount ?? 0).\(orders)"
        return mark
    }

    /// Whether erasures remove groups of an aggregate.
    func hasPersonalGroups() async throws -> Bool {
        guard derived.definition.aggregate != nil else { return false }
        if let knownPersonalGroups { return knownPersonalGroups }
        let isPersonal = try await lineageAndAccess().0.hasPersonalGroups
        knownPersonalGroups = isPersonal
        return isPersonal
    }

    /// The `Mark.groupEdition`, for which an aggregate without people needs no call.
    func groupEdition() async throws -> String { try await hasPersonalGroups() ? mark().groupEdition : "" }

    /// Call it after a fetch, and before the lookups' heads are read.
    ///
    /// - Returns: Nil if the batches have to be fetched again, because an order has begun or ended.
    /// - Throws: `DerivedHold` while the output or a lookup lacks a protection.
    func clear(since before: Mark) async throws -> RecordStamper? {
        guard try await mark() == before else { return nil }
        let (lineage, access) = try await lineageAndAccess()
        let info = try await source.brokers.clusterInfo()
        guard info.lifeName == lineage.life else {
            throw DerivedHold(reason: "It waits for the portal, after a failover or a restore.")
        }
        let protection = try await review(lineage)
        if let (topic, settings) = protection.additions.first {
            let names = settings.keys.sorted().joined(separator: " and ")
            throw DerivedHold(reason: "It waits until the portal has updated \(names) of \(topic).")
        }
        guard protection.barredFields.isEmpty else {
            throw DerivedTrouble(.obstacle, DerivedAggregate.obstacle(ofMasked: protection.barredFields))
        }
        for lookup in derived.definition.lookups {
            let orders = before.orders[lookup.topicID] ?? [:]
            try await requireProtection(of: lookup, protection.sources[lookup.topic], orders)
        }
        let output = try derived.definition.format.map { try ParsedSchema($0, SchemaSource(derived.definition.schema)) }
        let inputs = protection.inputs.enumerated().map {
            RecordStamper.Input($1, access: access[$0], masking: maskings[$0])
        }
        return RecordStamper(lineage, output: output, inputs: inputs, stamps: try await stamps(for: lineage, in: info))
    }

    /// Empty during an upgrade, while some brokers could not erase a record with a stamp.
    private func stamps(for lineage: DerivedLineage, in info: Admin.ClusterInfoResponse) async throws -> SubjectStamps {
        let namesPeople = lineage.hasPersonalGroups || lineage.current.sources.contains { $0.trace != nil }
        guard info.supports(.subjectStamps), namesPeople else { return SubjectStamps() }
        guard let secret = try await rows.read({ try $0.derivedLineage.stampSecret() }) else {
            throw DerivedHold(reason: "It waits until the portal has made the secret that hides people in its headers.")
        }
        return SubjectStamps(secret: secret)
    }

    /// Call it before a slice is written. It notes CloudEvents in the lineage, also for masks that come later.
    ///
    /// - Returns: False if the last `clear` did not know of these events, so the output may lack masks.
    func maybeAdmit(_ slice: DerivedSlice) async throws -> Bool {
        let sources = reviewed?.inputs.lineage.current.sources ?? []
        let known = Set(sources.indices.filter { sources[$0].hasEvents == true })
        let found = EventSearch.inputsWithEvents(in: slice) { index in
            let input = InputPartition(index: index).input
            return known.contains(input) ? nil : input
        }
        guard !found.isEmpty else { return true }
        try await rows.change { [derived] in try $0.derivedLineage.noteEvents(in: found, of: derived) }
        return false
    }

    /// - Returns: Also the right to each input.
    private func lineageAndAccess() async throws -> (DerivedLineage, [RecordStamper.Access]) {
        try await knownLineage.read(from: rows) { [derived, now = source.runtime.wallClock] rows in
            let changed = DerivedHold(reason: "It was changed a moment ago.")
            // The lineage of a later query would name other columns.
            guard try rows.find(DerivedTopic.self, derived.id)?.revision == derived.revision,
                let lineage = try rows.find(DerivedLineage.self, derived.id)
            else { throw changed }
            let access = try derived.definition.inputs.map { source -> RecordStamper.Access in
                let id = OwnedTopic.id(derived.environment, source.topic)
                guard let input = try rows.find(OwnedTopic.self, id) else { throw changed }
                guard input.tenant != derived.tenant else { return .owned }
                return try rows.derived.right(of: derived.tenant, to: input, at: now) == .read ? .granted : .masked
            }
            return (lineage, access)
        }
    }

    private func review(_ lineage: DerivedLineage) async throws -> OutputProtection {
        let topics = ProtectedTopic.of(try await facts.existingTopics(OutputProtection.topicNames(of: lineage)))
        // Only the dead letters of personal inputs need the schemas of the further ones.
        for (index, input) in lineage.current.inputs.enumerated() where index == 0 || input.trace != nil {
            try await maskings[index].refresh()
        }
        let registry = maskings[0].registry ?? RegistryImage()
        let needed = derived.writtenTopics + derived.definition.sources.map(\.topic)
        if let missing = needed.first(where: { topics[$0] == nil }) {
            throw DerivedHold(reason: "The cluster has no topic '\(missing)'.")
        }
        let inputs = Inputs(lineage: lineage, topics: topics, registryPosition: registry.position)
        if let reviewed, reviewed.inputs == inputs { return reviewed.protection }
        let protection = try OutputProtection(of: lineage, given: topics, registry, isRunning: true)
        reviewed = (inputs, protection)
        return protection
    }

    /// The rows withhold a table only once a portal or the table's worker has heard of a mask or an order.
    private func requireProtection(of lookup: DerivedSource, _ protection: Protection?, _ orders: OrderWatch.Orders)
        async throws
    {
        let id = OwnedTopic.id(derived.environment, lookup.topic)
        // The caller reports a lookup that is missing or has no files yet.
        guard let entry = try await rows.read({ try $0.lake.entry(id) }) else { return }
        func hold(_ what: String) -> DerivedHold {
            DerivedHold(reason: "The lookup table \(lookup.table) is withheld until \(what) is applied to its files.")
        }
        guard Set(entry.head.maskedFields).isSuperset(of: protection?.maskedFields ?? []) else {
            throw hold("a new mask")
        }
        let open = Set(orders.keys).subtracting(applied[lookup.topicID] ?? []).subtracting(entry.head.erasures)
        // A head lists only its latest orders. An older one is applied if the table has moved on since its certificate.
        let known = entry.completeUntil ?? entry.head.createdAt
        for order in open.isEmpty ? [] : try await source.brokers.erasures(open.sorted()) {
            guard let time = order.certifiedAt, time <= known else { throw hold("an erasure") }
        }
        applied[lookup.topicID] = Set(orders.keys)
    }
}
