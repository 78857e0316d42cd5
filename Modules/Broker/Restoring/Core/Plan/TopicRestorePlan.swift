// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import Metadata
internal import Primitives
internal import SchemaRegistry
internal import Settings

/// What `topic restore` does besides creating the topic, and what it loses.
package struct TopicRestorePlan: Sendable {
    struct Inventory {
        var topic: RemoteTopic
        /// nil if this cluster has deleted the topic, and so has its schemas and defaults.
        var lost: LostCluster?
        var schemas = SchemaIDs()
        var keys = KeyImage()
        var defaults: [String: String] = [:]
        /// The orders that may not have reached the topic's objects, each with that one scope. One without subjects
        /// cannot run again.
        var orders: [ErasureOrder] = []
        /// How many of them the cluster can open.
        var orderRoom = Int.max
        /// The mirrors that the lost cluster knew of the topic.
        var formerCopies: [TopicCopy] = []
        var now: Timestamp
    }

    /// With the settings that it gets.
    package private(set) var topic: RemoteTopic
    /// To be placed with the topic.
    package private(set) var erasures: [ErasureOrder] = []
    package let formerCopies: [TopicCopy]
    package private(set) var verdict = Admin.Verdict()
    package private(set) var unaccepted: [String] = []
    /// The registry is to give no id up to this one; nil if nothing needs to change.
    private(set) var reservation: SchemaID?
    /// The snapshot whose schemas the registry gets, because it has none of its own.
    private(set) var schemaSource: SnapshotIndex?
    /// Of this cluster's registry when the plan was made.
    let schemaCount: Int
    /// What the key registry lacks, as long as its topic ends at `keysEnd`.
    private(set) var keys: [KeyRecord] = []
    let keysEnd: Offset

    init(_ inventory: Inventory, _ request: Admin.TopicRestoreRequest) {
        (topic, schemaCount) = (inventory.topic, inventory.schemas.count)
        formerCopies = inventory.formerCopies
        keysEnd = inventory.keys.position
        topic.isSealed = !request.isReadOnly
        var consent = Consent(request.accepted)
        let pinned = inventory.lost?.pinRetention(of: &topic, under: inventory.defaults, except: request.removedConfigs)
        verdict.checks = [topic].checks(under: inventory.defaults, at: inventory.now, notes: pinned.map { [$0] } ?? [])
        if let lost = inventory.lost {
            if case let flaws = lost.snapshotFlaws.map({ consent.require($0) }), !flaws.isEmpty {
                verdict.checks.append(Admin.Check("snapshot", compared: 1, of: 1, "snapshots", flaws: flaws))
            }
            var check = planSchemas(from: lost, into: inventory.schemas, &consent)
            check.notes = lost.snapshotNotes
            verdict.checks.append(check)
            var restored = RestoredKeys(from: lost)
            restored.look(at: topic, named: request.name, &consent)
            keys = restored.merge(for: topic, named: request.name, into: inventory.keys, &consent)
            verdict.checks += restored.checks(restoring: keys.count)
        }
        let check = planErasures(inventory, &consent)
        verdict.checks.append(check)
        verdict.leftOut = [
            Admin.Flaw("groups", "the offsets of groups do not come back with a single topic"),
            Admin.Flaw("access", "nor do the ACLs that were bound to it"),
        ]
        verdict.checks[0].notes += consent.strangers
        unaccepted = consent.unaccepted
    }

    private mutating func planSchemas(from lost: LostCluster, into here: SchemaIDs, _ consent: inout Consent)
        -> Admin.Check
    {
        // The ends are read before the schemas, unless one of them is left from an earlier snapshot.
        let times = [lost.index?[.ends]?.time, lost.index?[.schemas]?.time].compactMap(\.self)
        let isExact = times.count == 2 && times[0] <= times[1] && topic.predatesSnapshot
        let wanted = lost.schemas.reservation
        let lackedCount = here.lackedCount(of: lost.schemas)
        // The second case is a copy that was interrupted.
        let isFree = !here.hasGivenIDs || here.reserved == wanted && lost.schemas.lackedCount(of: here) == 0
        if isFree, lackedCount > 0 { schemaSource = lost.index }
        if here.reserved < wanted, !isExact || lost.schemas.hasGivenIDs { reservation = wanted }
        let name = "schemas:\(topic.name)"
        var flaws: [Admin.Flaw] = []
        let clashes = here.clashes(with: lost.schemas, isExact: isExact)
        if let first = clashes.first, topic.byteCount > 0 {
            let problem =
                "\(clashes.count.of("schema id")) of this cluster, from \(first) on, may mean other schemas in the records "
                + "of '\(topic.name)', which consumers would then misread"
            let remedy = "Restore into a cluster without schemas, unless the records use none."
            flaws = [consent.require(Admin.Flaw(name, problem, remedy: remedy))]
            topic.configs[TopicSetting.hasForeignSchemaIDs.name] = "true"
        } else if !isFree, lackedCount > 0 {
            let problem = "this registry has schemas of its own, and does not get \(lackedCount) of the lost cluster's"
            flaws = [Admin.Flaw(name, problem, remedy: "Import them under their ids, which stay reserved.")]
        }
        guard lost.has(.schemas) else {
            let reason = "no snapshot has the lost cluster's schemas; ids up to \(wanted) stay reserved for them"
            return Admin.Check("schemas", unknownBecause: reason, remedy: "Import them under their ids.", flaws: flaws)
        }
        let reserved = reservation == nil ? [] : ["ids up to \(wanted) reserved"]
        let count = lost.schemas.count
        return lost.check("schemas", of: .schemas, [count.of("schema")] + reserved, count: count, flaws: flaws)
    }

    private mutating func planErasures(_ inventory: Inventory, _ consent: inout Consent) -> Admin.Check {
        var flaws: [Admin.Flaw] = []
        for var order in inventory.orders {
            guard order.subjects != nil else {
                flaws.append(consent.require(.unrepeatable(order)))
                continue
            }
            guard erasures.count < inventory.orderRoom else {
                flaws.append(consent.require(.surplus(order)))
                continue
            }
            order.scopes[0].clamp(to: topic)
            erasures.append(order)
        }
        if let lost = inventory.lost, !lost.has(.metadata) {
            return Admin.Check(
                "erasures", unknownBecause: "no snapshot tells which orders were open",
                remedy: "Repeat the exported orders: myelin erase repeat --all --from FILE")
        }
        var check = Admin.Check(
            "erasures", compared: inventory.orders.count, of: inventory.orders.count, "orders", flaws: flaws)
        check.evidence = "\(erasures.count.of("order")) placed again"
        return check
    }
}

extension ErasureScope {
    /// Later offsets go to new records, which the order does not concern. A scope without ends reaches all records.
    mutating func clamp(to topic: RemoteTopic) {
        let restored = topic.partitions.map(\.offsets.upperBound)
        ends = ends.isEmpty ? restored : zip(ends, restored).map(min)
    }
}

extension Admin.Flaw {
    static func copiedBack(_ order: ErasureOrder) -> Self {
        Admin.Flaw(
            "erasure:\(order.id)",
            "order \(order.id) was placed on the mirror '\(order.topic)' alone, which will copy those records again",
            remedy: "Erase at the source, or run 'myelin erase repeat \(order.id)' once the mirror has caught up.")
    }

    /// It has the root id, because each plan draws new ids for its repetitions.
    fileprivate static func surplus(_ order: ErasureOrder) -> Self {
        Admin.Flaw(
            "erasure:\(order.rootID)",
            "order \(order.rootID) cannot run on topic '\(order.topic)' now, because too many orders would be open, so "
                + "records of \(order.subjectCount.of("subject")) come back",
            remedy: "Restore when the open orders have finished. Or run 'myelin erase repeat \(order.rootID)' "
                + "before consumers connect.")
    }

    static func unrepeatable(_ order: ErasureOrder) -> Self {
        Admin.Flaw(
            "erasure:\(order.id)",
            "order \(order.id) may not have reached topic '\(order.topic)', and its subjects are not available, so "
                + "records of \(order.subjectCount.of("subject")) may come back",
            remedy: "Set myelin.snapshot.key.file to the lost cluster's key. Without it, place the order again "
                + "before consumers connect.")
    }
}
