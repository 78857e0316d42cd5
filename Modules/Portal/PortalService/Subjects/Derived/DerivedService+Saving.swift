// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import DerivedProtection
internal import DuckDBProcess
internal import Primitives
internal import SchemaRegistry
package import Tenancy
internal import Text

extension DerivedService {
    package func create(_ new: NewDerivedTopic, of tenant: String, in environment: String?, by account: Account)
        async throws -> DerivedTopicView
    {
        if let earlier = try await RequestReceipts(store: store).earlierDecision(DerivedTopic.self) {
            return try await prepared(earlier)
        }
        let request = try request(for: new, of: tenant, in: environment, by: account)
        let bound = try await bind(request)
        try await tenantService.claimName(of: tenant, in: request.cluster, by: account)
        let decision = try await creation(of: bound, request).decision
        let notes = try await keepLookups(of: bound, request)
        var view = try await prepared(store.change(decision))
        view.warnings += notes
        if let warning = bound.unspelledNames.warning { view.warnings.append(warning) }
        return view
    }

    package func edit(
        _ name: String, _ edit: DerivedEdit, of tenant: String, in environment: String?, by account: Account
    ) async throws -> DerivedTopicView {
        var request = try request(for: NewDerivedTopic(name: name, edit), of: tenant, in: environment, by: account)
        let present = try await store.read { [cluster = request.cluster] in
            try $0.derived.named(name, of: tenant, in: cluster.name, for: account, as: .developer)
        }
        request.present = present
        let bound = try await bind(request)
        let restart = try await restart(of: present, as: bound, in: request.cluster)
        let decision = try await change(of: present, to: bound, from: restart, accepting: edit.acceptLoss, request)
        // This comes first, so that the present query keeps running if the readers of a product are owed notice.
        if bound.definition.hasSchema {
            _ = try await ChangeTerms.suspended {
                try await schemaService.register(
                    bound.definition.registered, as: .value, of: present.topic, in: present.environment, by: account)
            }
        }
        let notes = try await keepLookups(of: bound, request)
        var view = try await prepared(store.change(decision))
        view.warnings += notes + bound.definition.notes(after: present.definition)
        if let restart {
            Self.noteAcceptance(of: present.loss(byStartingAt: restart, reading: bound.definition.inputs))
        }
        return view
    }

    /// Makes the checks of `create`, or those of `edit` if the name exists.
    package func check(_ new: NewDerivedTopic, of tenant: String, in environment: String?, by account: Account)
        async throws -> DerivedCheck
    {
        RequestTrail.note { $0.isDryRun = true }
        var request = try request(for: new, of: tenant, in: environment, by: account)
        request.present = try await store.read { [cluster = request.cluster] in
            try $0.derived.named(new.name, of: tenant, in: cluster.name)
        }
        let bound = try await bind(request)
        guard let present = request.present else {
            return DerivedCheck(bound, notes: try await creation(of: bound, request).derived.startWarnings)
        }
        let restart = try await restart(of: present, as: bound, in: request.cluster)
        let loss = restart.flatMap { present.loss(byStartingAt: $0, reading: bound.definition.inputs) }
        _ = try await change(of: present, to: bound, from: restart, accepting: loss?.name, request)
        var check = DerivedCheck(bound, notes: bound.definition.notes(after: present.definition))
        check.loss = loss.map { RecordLossView(name: $0.name, problem: $0.problem) }
        return check
    }

    /// Writes an accepted loss to the audit log.
    static func noteAcceptance(of loss: RestartLoss?) {
        if let loss { RequestTrail.note { $0.fields.insert("accepted the loss \(loss.name): \(loss.problem)", at: 0) } }
    }

    /// Nil unless the edit makes an aggregate read its inputs again.
    private func restart(of present: DerivedTopic, as bound: BoundQuery, in cluster: ClusterEnvironment) async throws
        -> RunStart?
    {
        guard bound.definition.needsNewRun(after: present.definition) else { return nil }
        return try await RunStart(of: bound.definition, writing: present.topic, from: nil, in: cluster)
    }

    func preparation(in cluster: ClusterEnvironment) -> DerivedPreparation {
        DerivedPreparation(
            provisioner: provisioner, protection: planner.derivedProtection, lakeService: planner.lakeService,
            cluster: cluster)
    }

    private func request(for new: NewDerivedTopic, of tenant: String, in environment: String?, by account: Account)
        throws -> DerivedPlanner.Request
    {
        DerivedPlanner.Request(
            query: new.query, key: new.key, tenant: tenant,
            output: "\(tenant).\(new.name.trimmingPrefix("\(tenant)."))",
            cluster: try self.environment(environment), account: account, keep: new.keep, anonymous: new.anonymous)
    }

    /// Switches on the current states that the worker is going to join.
    ///
    /// - Returns: A sentence for each.
    private func keepLookups(of bound: BoundQuery, _ request: DerivedPlanner.Request) async throws -> [String] {
        var notes: [String] = []
        for topic in bound.lookups.unkeptStates {
            // The query is bound to the columns that the table has, or that a new one gets by default.
            let isNew = try await store.read { try $0.lake.table(of: topic) == nil }
            try await planner.lakeService.switchOn(
                topic.name, in: request.cluster.name, lagSeconds: nil,
                options: LakeOptions(current: true, infersColumns: isNew ? true : nil), by: request.account)
            notes.append("Topic '\(topic.name)' now has a table with its current state, which the query joins.")
        }
        return notes
    }

    private func prepared(_ derived: DerivedTopic) async throws -> DerivedTopicView {
        try await preparation(in: environment(derived.environment)).finish(derived.id)
        return try await view(of: derived)
    }

    /// The decision that creates a derived topic, once the rows and the cluster have allowed it in a trial.
    private func creation(of bound: BoundQuery, _ request: DerivedPlanner.Request) async throws
        -> (decision: ChangeTerms.Decision<DerivedTopic>, derived: DerivedTopic)
    {
        try bound.unspelledNames.requireNoneNested()
        try bound.requireKeyForDeletions()
        try bound.requireUnmatchedFound()
        try bound.protection.requireErasableOrAnonymous()
        try bound.requireOwnOrKeptLookups(of: request.tenant)
        let cluster = request.cluster
        try await cluster.identities.requirePasswords("the worker of a derived topic can log in only with a key")
        var derived = DerivedTopic(
            String(request.output.trimmingPrefix("\(request.tenant).")), of: request.tenant, in: cluster.name,
            bound.definition, by: request.account.email, at: clock.now)
        derived.begin(at: try await RunStart(of: bound.definition, writing: derived.topic, from: nil, in: cluster))
        let password = Secret.random(count: 32)
        func decision(with topics: [TopicPlan]) -> ChangeTerms.Decision<DerivedTopic> {
            { [derived] draft in
                let created = try draft.derived.create(derived, topics: topics, password: password, by: request.account)
                try draft.derivedLineage.setAsideLineage(of: created.topic, in: created.environment)
                try draft.derivedLineage.record(bound.protection.lineage, of: created)
                return created
            }
        }
        for name in derived.writtenTopics { try await provisioner.lookAgain(at: name, in: cluster) }
        var plans = bound.topics(of: derived)
        var topics = try await rehearse(decision(with: plans))
        for (index, asked) in topics.enumerated() {
            topics[index] = try await cluster.fitted(asked).topic
            plans[index].partitionCount = topics[index].partitionCount
            plans[index].settings.merge(topics[index].settings.filter { asked.settings[$0.key] != $0.value }) { $1 }
        }
        try await cluster.requireRoom(for: topics)
        return (decision(with: plans), derived)
    }

    /// The same for an edit, whose schema the output's subject has to allow too.
    private func change(
        of present: DerivedTopic, to bound: BoundQuery, from restart: RunStart?, accepting loss: String?,
        _ request: DerivedPlanner.Request
    ) async throws -> ChangeTerms.Decision<DerivedTopic> {
        try bound.unspelledNames.requireNoneNested()
        try bound.requireKeyForDeletions()
        try bound.requireUnmatchedFound()
        try bound.protection.requireErasableOrAnonymous()
        try bound.requireOwnOrKeptLookups(of: request.tenant)
        let decision: ChangeTerms.Decision<DerivedTopic> = { draft in
            let edited = try draft.derived.edit(
                present, to: bound.definition, startingAt: restart, accepting: loss, by: request.account)
            if let output = try draft.find(OwnedTopic.self, edited.id) {
                try bound.unspelledNames.requireNoneNew(since: present.definition, in: output)
            }
            try draft.derivedLineage.record(bound.protection.lineage, of: edited)
            return edited
        }
        _ = try await rehearse(decision)
        guard bound.definition.hasSchema else { return decision }
        let check = try await schemaService.check(
            bound.definition.registered, as: .value, of: present.topic, in: present.environment, by: request.account)
        if bound.definition.format == .avro {
            try await bound.definition.requireScales(of: present, in: request.cluster)
        }
        if let exposure = check.exposure { throw TenancyRefusal.conflict(.protected, exposure) }
        guard let objection = check.objection else { return decision }
        let dropping = bound.definition.format == .json ? ". To drop a column, keep it as a null of its type" : ""
        throw TenancyRefusal.conflict(
            .incompatibleSchema,
            "the new columns are not \(check.level.rawValue) compatible with the schema of '\(present.topic)': "
                + objection.reasons.prefix(3).map(\.message.asSentence).joined(separator: " ")
                + " Cast a column to its former type, or give it a new name\(dropping)")
    }

    /// - Returns: Its `writtenTopics` as the decision would store them.
    private func rehearse(_ decision: @escaping ChangeTerms.Decision<DerivedTopic>) async throws -> [OwnedTopic] {
        try await store.read { rows in
            var draft = Draft(rows, at: rows.now)
            let derived = try decision(&draft)
            return try derived.writtenTopics.compactMap {
                try draft.find(OwnedTopic.self, OwnedTopic.id(derived.environment, $0))
            }
        }
    }
}

extension DerivedDefinition {
    /// The schema as the registry gets it. Plain JSON has none.
    var registered: SchemaDefinition {
        get throws {
            let ruleSet = try encryption.map { try RuleSet(JSONValue(parsing: $0.ruleSet)) }
            return SchemaDefinition(format ?? .avro, schema, ruleSet: ruleSet ?? RuleSet())
        }
    }
}

extension BoundQuery {
    /// A table is on its owner's bill, so no other team can switch it on.
    fileprivate func requireOwnOrKeptLookups(of tenant: String) throws(TenancyRefusal) {
        guard let topic = lookups.unkeptStates.first(where: { $0.tenant != tenant }) else { return }
        throw .invalid(
            field: "query",
            "joins the current state of '\(topic.name)', which no worker keeps. Ask team \(topic.tenant) to run "
                + "'myelin table create \(topic.name) --current'", validValue: "")
    }

    fileprivate func requireUnmatchedFound() throws(TenancyRefusal) {
        guard analysis.hidesUnmatched else { return }
        throw .invalid(
            field: "query",
            "would lose the records without a match, because it unnests or filters by a joined lookup's column after "
                + "the join. Do that in a subquery of the lookup, or write LEFT JOIN to drop such records on purpose",
            validValue: "")
    }
}
