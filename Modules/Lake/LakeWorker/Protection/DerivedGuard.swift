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
    /// For each source, its orders and whether the brokers still work on them.
    typealias Mark = [TopicID: OrderWatch.Orders]

    /// All that `OutputProtection` depends on.
    private struct Inputs: Equatable {
        let lineage: DerivedLineage
        let topics: [String: ProtectedTopic]
        let registryPosition: Offset
    }

    private let derived: DerivedTopic
    private let source: SourceCluster
    private let rows: WorkerRows
    private let masking: TopicMasking
    private var reviewed: (inputs: Inputs, protection: OutputProtection)?
    /// By lookup, the orders that its table is known to have applied.
    private var applied: [TopicID: Set<String>] = [:]

    init(_ derived: DerivedTopic, source: SourceCluster, rows: WorkerRows) {
        self.derived = derived
        self.source = source
        self.rows = rows
        masking = TopicMasking(of: derived.definition.input.topic, source.brokers.registry)
    }

    func mark() async throws -> Mark {
        let ids = derived.definition.sources.map(\.topicID)
        var mark = Mark()
        for trace in try await source.brokers.erasureOrders(.lakeSearch).history where ids.contains(trace.topicID) {
            mark[trace.topicID, default: [:]][trace.id] = trace.isRunning
        }
        return mark
    }

    /// A text that changes whenever an erasure may have removed groups from an aggregate's topics.
    ///
    /// - Throws: `DerivedHold` while an erasure works on them.
    func groupEdition(_ ends: DerivedEnds) async throws -> String {
        guard ends.hasPersonalGroups else { return "" }
        let ids = derived.restoredTopics.compactMap { derived.writtenIDs[$0] }
        let traces = try await source.brokers.erasureOrders(.lakeSearch).history.filter { ids.contains($0.topicID) }
        guard !traces.contains(where: \.isRunning) else { throw DerivedHold(reason: "It waits for an erasure.") }
        return traces.isEmpty ? "" : fingerprint(of: Set(traces.map(\.id)).sorted().joined(separator: ",").utf8)
    }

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
        for lookup in derived.definition.lookups {
            try await requireProtection(of: lookup, protection.sources[lookup.topic], before[lookup.topicID] ?? [:])
        }
        let output = try derived.definition.format.map { try ParsedSchema($0, SchemaSource(derived.definition.schema)) }
        return RecordStamper(
            lineage, output: output, input: protection.input, access: access, masking: masking,
            stamps: try await stamps(for: lineage.current, in: info))
    }

    /// Empty during an upgrade, while some brokers could not erase a record with a stamp.
    private func stamps(for query: QueryLineage, in info: Admin.ClusterInfoResponse) async throws -> SubjectStamps {
        guard info.supports(.subjectStamps), query.sources.contains(where: { $0.trace != nil }) else {
            return SubjectStamps()
        }
        guard let secret = try await rows.read({ try $0.derivedLineage.stampSecret() }) else {
            throw DerivedHold(reason: "It waits until the portal has made the secret that hides people in its headers.")
        }
        return SubjectStamps(secret: secret)
    }

    /// Call it before a slice is written. It notes CloudEvents in the lineage, also for masks that come later.
    ///
    /// - Returns: False if the last `clear` did not know of these events, so the output may lack masks.
    func maybeAdmit(_ slice: DerivedSlice) async throws -> Bool {
        let isKnown = reviewed?.inputs.lineage.current.input.hasEvents == true
        guard !isKnown, EventSearch.hasEvent(in: slice) else { return true }
        try await rows.change { [derived] in try $0.derivedLineage.noteEvents(of: derived) }
        return false
    }

    private func lineageAndAccess() async throws -> (DerivedLineage, RecordStamper.Access) {
        try await rows.read { [derived, now = source.runtime.wallClock] rows in
            let inputID = OwnedTopic.id(derived.environment, derived.definition.input.topic)
            // The lineage of a later query would name other columns.
            guard try rows.find(DerivedTopic.self, derived.id)?.revision == derived.revision,
                let lineage = try rows.find(DerivedLineage.self, derived.id),
                let input = try rows.find(OwnedTopic.self, inputID)
            else { throw DerivedHold(reason: "It was changed a moment ago.") }
            guard input.tenant != derived.tenant else { return (lineage, .owned) }
            let right = try rows.derived.right(of: derived.tenant, to: input, at: now)
            return (lineage, right == .read ? .granted : .masked)
        }
    }

    private func review(_ lineage: DerivedLineage) async throws -> OutputProtection {
        try await masking.refresh()
        let registry = masking.registry ?? RegistryImage()
        let topics = ProtectedTopic.of(try await source.existingTopics(OutputProtection.topicNames(of: lineage)))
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
