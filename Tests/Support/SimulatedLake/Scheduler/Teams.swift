// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import SimulatedCluster
import Tenancy

/// What two teams and the portal do with their derived topics, by the portal's real rules.
final class Teams {
    static let environments = [Stage.environment, "staging"]

    private static let plans = [
        (name: "large", tenant: "shop", environment: environments[0], inputs: ["shop.orders"]),
        (name: "small", tenant: "shop", environment: environments[0], inputs: ["shop.orders"]),
        (name: "recent", tenant: "web", environment: environments[0], inputs: ["web.clicks"]),
        (name: "trial", tenant: "shop", environment: environments[1], inputs: ["shop.samples"]),
    ]
    private static let aggregatePlan = (
        name: "stock", tenant: "shop", environment: environments[0], inputs: ["shop.deliveries", "shop.sales"]
    )
    /// Tombstones outlast the longest pause of a worker that is loading its groups.
    private static let compaction: KeyValuePairs = [
        "cleanup.policy": "compact", "segment.ms": "1000", "delete.retention.ms": "20000",
    ]
    private static let columns = #"{"type":"struct","fields":[]}"#
    private static let schema = #"{"type":"record","name":"Result","fields":[]}"#

    private let site: Installation
    private let cluster: DerivedCluster
    private let admin: Account
    /// The derived topics that no team has created yet.
    private var planned: [DerivedTopic]
    private(set) var deleted: [DerivedTopic] = []
    /// The name of the cluster's life.
    private var life = ""

    init(in site: Installation, on cluster: DerivedCluster) throws {
        self.site = site
        self.cluster = cluster
        admin = try site.decide {
            try $0.accounts.register(name: "Ann", email: "ann@example.com", passwordHash: nil, admins: [])
        }
        let world = cluster.world
        planned = (world.options.scene == .aggregates ? [Self.aggregatePlan] : Self.plans).map { plan in
            let inputs = plan.inputs.map { DerivedSource(table: $0, topic: $0, topicID: .zero, schema: Self.columns) }
            var definition = DerivedDefinition(
                query: "", key: "key", input: inputs[0], columns: [], schema: Self.schema)
            if inputs.count > 1 {
                definition.furtherInputs = Array(inputs.dropFirst())
                definition.aggregate = DerivedAggregate(keyColumns: ["store", "time"], partialText: "", stateTypes: [])
                if site.stage.chance(1, in: 2) {
                    definition.aggregate?.expiry = .init(column: "time", milliseconds: ModelTotals.keepMilliseconds)
                }
            }
            return DerivedTopic(plan.name, of: plan.tenant, in: plan.environment, definition, by: "", at: Timestamp(1))
        }
    }

    private var stage: Stage { site.stage }
    var inputs: [String] { Set(all.flatMap(\.definition.inputs).map(\.topic)).sorted() }
    var present: [DerivedTopic] { site.rows.all(DerivedTopic.self) }
    /// The derived topics that have their topics in the cluster.
    var all: [DerivedTopic] { planned + present + deleted }

    func setUp(as client: ClientProcess) async throws {
        await cluster.create(inputs + planned.filter { $0.stateTopic == nil }.map(\.topic), as: client)
        await cluster.create(
            planned.flatMap(\.restoredTopics), partitionCount: 1,
            settings: TotalsAudit.compacts(in: stage.world) ? Self.compaction : [:], as: client)
        await cluster.create(planned.map(\.deadLetterTopic), partitionCount: 1, as: client)
        life = try await client.call(Admin.clusterInfo, Admin.ClusterInfoRequest()).lifeName
        for tenant in Set(planned.map(\.tenant)).sorted() {
            try site.decide { try $0.tenants.create(tenant, by: admin) }
        }
        for derived in planned {
            for input in derived.definition.inputs.map(\.topic) {
                try site.decide {
                    try $0.catalogue.add(input, id: cluster.id(of: input), owner: nil, in: derived.environment)
                }
            }
        }
    }

    func create() throws {
        guard !planned.isEmpty else { return }
        var derived = planned.remove(at: stage.number(in: 0...planned.count - 1))
        derived.definition.changeSources {
            DerivedSource(table: $0.table, topic: $0.topic, topicID: cluster.id(of: $0.topic), schema: $0.schema)
        }
        let sources = derived.definition.inputs.map { QueryLineage.Source(topic: $0.topic, schema: $0.schema) }
        var lineage = QueryLineage(sources: sources, columns: [], keepsKey: false)
        lineage.life = life
        if sources.count > 1 { lineage.grouping = Grouping(inputCount: sources.count, keys: [], picks: []) }
        stage.tell("create \(derived.id)")
        try site.decide { draft in
            let topics = derived.writtenTopics.map(TopicPlan.init)
            _ = try draft.derived.create(derived, topics: topics, password: "secret", by: admin)
            try draft.derivedLineage.record(lineage, of: derived)
        }
        for name in derived.writtenTopics {
            let seen = site.rows.find(OwnedTopic.self, OwnedTopic.id(derived.environment, name))
            let sighting = TopicSighting(id: cluster.id(of: name))
            try site.decide { try $0.catalogue.note(sighting, of: name, in: derived.environment, seen: seen) }
        }
    }

    /// Lets the workers run the derived topics that were created or edited.
    func finishPreparing() throws {
        for derived in present where derived.phase == .preparing {
            stage.tell("\(derived.id) is ready")
            try site.decide { try $0.derived.confirm(derived, schemaID: 1) }
        }
    }

    /// Edits, pauses, resumes, replays or deletes one derived topic. An aggregate stays, because its run has no other.
    func change() throws {
        guard !present.isEmpty else { return }
        let derived = stage.pick(present)
        let (name, tenant, environment) = (derived.name, derived.tenant, derived.environment)
        // Most pauses end soon.
        switch derived.isPaused && stage.chance(1, in: 2) ? 3 : stage.number(in: 0...9) {
        case 0 where derived.definition.aggregate == nil: try delete(derived)
        case 1...2:
            note("replays", of: derived)
            try site.decide { try $0.derived.replay(name, from: RunStart(), of: tenant, in: environment, by: admin) }
        case 3...4:
            note(derived.isPaused ? "resumptions" : "pauses", of: derived)
            try site.decide {
                try $0.derived.setPaused(!derived.isPaused, name, of: tenant, in: environment, by: admin)
            }
        default:
            note("edits", of: derived)
            var definition = derived.definition
            definition.query = "SELECT \(derived.revision)"
            try site.decide { try $0.derived.edit(derived, to: definition, by: admin) }
        }
    }

    func delete(_ derived: DerivedTopic) throws {
        note("deletions", of: derived)
        try site.decide { try $0.derived.delete(derived.name, of: derived.tenant, in: derived.environment, by: admin) }
        deleted.append(derived)
    }

    private func note(_ situation: String, of derived: DerivedTopic) {
        stage.tell("\(derived.id) after revision \(derived.revision): \(situation)")
        stage.world.reach(situation)
    }
}
