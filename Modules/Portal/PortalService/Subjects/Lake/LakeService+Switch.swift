// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import LakeRows
internal import MaskedReading
internal import OrderedCollections
internal import Primitives
internal import SchemaRegistry
package import Tenancy

// The switch of a topic and of a product. A table is a term of the topic's products.
extension LakeService {
    /// - Parameter requiresInference: Without it, `infersColumns` is a wish that a schema overrules, because callers
    ///   send it for every new table.
    /// - Throws: `AwaitsNotice` if the readers of a product would get a higher lag or a shorter retention.
    package func switchOn(
        _ topic: String, in environment: String?, lagSeconds: Int?, name: String? = nil,
        options asked: LakeOptions = .init(), requiresInference: Bool = false,
        isConfirmed: Bool = false, by account: Account
    ) async throws {
        let cluster = try self.environment(environment)
        try await provisioner.lookAgain(at: topic, in: cluster)
        let (row, present) = try await store.read { rows in
            let row = try rows.topics.ownedTopic(topic, in: cluster.name, for: account, as: .developer)
            return (row, try rows.lake.table(of: row))
        }
        try requireRoom(for: present == nil ? [row] : [])
        try await requireCompliance(ofRetentionDays: asked.retentionDays, replacing: present, for: row, in: cluster)
        try Self.check(columnTypes: asked.columnTypes)
        var wanted = asked
        if !asked.columnTypes.isEmpty { wanted.infersColumns = asked.infersColumns ?? true }
        if wanted.infersColumns == true, try await hasValueSchema(topic, in: cluster) {
            guard !requiresInference || present?.infersColumns == true else {
                throw TenancyRefusal.conflict(
                    .wrongState,
                    "topic '\(topic)' has a schema, so its table takes its columns from that and cannot infer them: "
                        + "leave out --infer. To get a column for another field, add the field to the schema")
            }
            wanted.infersColumns = nil
        }
        func decision(_ options: LakeOptions) -> ChangeTerms.Decision<Void> {
            {
                try $0.lake.switchOn(topic, in: cluster.name, lagSeconds: lagSeconds, name: name, by: account)
                try $0.lake.set(options, of: topic, in: cluster.name, by: account)
            }
        }
        let waiting = try await admit(
            retentionDays: wanted.retentionDays, of: present, isConfirmed: isConfirmed, by: account, decision(wanted))
        if waiting != nil { wanted.retentionDays = nil }
        let options = wanted
        if let lagSeconds, let present, lagSeconds != present.lagSeconds {
            if options.current != nil || options.retentionDays != nil || options.infersColumns != nil
                || !options.columnTypes.isEmpty
            {
                // The options do not wait for the notice period of a higher lag.
                try await store.change {
                    var trial = $0
                    try trial.lake.switchOn(topic, in: cluster.name, lagSeconds: lagSeconds, name: name, by: account)
                    try $0.lake.set(options, of: topic, in: cluster.name, by: account)
                }
            }
            try await termsService.admit(
                .setTable(topic: topic, lagSeconds: lagSeconds), in: cluster.name, by: account)
        }
        try await store.change(decision(options))
        try await publishTerms(after: .setTable(topic: topic, lagSeconds: lagSeconds), in: cluster.name, by: account)
        guard var waiting else { return }
        waiting.isPartial = lagSeconds != nil || options.current != nil
        throw waiting
    }

    package func switchOn(product name: String, lagSeconds: Int?, by account: Account) async throws {
        let (product, lacking) = try await store.read { rows in
            let product = try rows.products.product(name, for: account, as: .developer)
            return (product, try rows.products.topics(of: product).filter { try rows.lake.table(of: $0) == nil })
        }
        try requireRoom(for: lacking)
        let lag = lagSeconds ?? product.tableLagSeconds ?? LakeTable.standardLagSeconds
        try await make(.setTables(product: name, lagSeconds: lag), in: product.environment, by: account) {
            try $0.lake.setTables(ofProduct: name, lagSeconds: lag, by: account)
        }
    }

    /// - Parameter isConfirmed: Without it, a table that has rows stays, and the refusal says what would be lost.
    package func switchOff(_ topic: String, in environment: String?, isConfirmed: Bool, by account: Account)
        async throws
    {
        let environment = try self.environment(environment).name
        let action = TermsAction.setTable(topic: topic, lagSeconds: nil)
        try await make(action, in: environment, isConfirmed: isConfirmed, by: account) {
            try $0.lake.switchOff(topic, in: environment, by: account)
        }
    }

    package func switchOff(product name: String, isConfirmed: Bool, by account: Account) async throws {
        let environment = try await productService.product(name, for: account).environment
        let action = TermsAction.setTables(product: name, lagSeconds: nil)
        try await make(action, in: environment, isConfirmed: isConfirmed, by: account) {
            try $0.lake.setTables(ofProduct: name, lagSeconds: nil, by: account)
        }
    }

    package func rebuild(_ topic: String, in environment: String?, isConfirmed: Bool, by account: Account) async throws
    {
        let cluster = try self.environment(environment)
        try await provisioner.lookAgain(at: topic, in: cluster)
        let isWhole = (try? await cluster.ask { try await $0.describeTopics([topic]) })?.first?.isWhole == true
        let decide: ChangeTerms.Decision<Void> = {
            _ = try $0.lake.rebuild(topic, in: cluster.name, isTopicWhole: isWhole, by: account)
        }
        if !isConfirmed, !ChangeTerms.isResuming { try await requireNoLoss(by: decide) }
        try await store.change(decide)
    }

    private static func check(columnTypes: [String: String]) throws {
        for (path, type) in columnTypes.sorted(by: { $0.key < $1.key }) {
            guard (1...255).contains(path.utf8.count), !path.contains(where: \.isNewline) else {
                throw TenancyRefusal.invalid(
                    field: "columnTypes", "needs names of 1 to 255 bytes, each on one line", validValue: "")
            }
            guard type == LakeTable.inferredTypeName || type.utf8.count <= 32 && DeclaredTypes.isType(type) else {
                throw TenancyRefusal.invalid(
                    field: "columnTypes", "has an unknown type for '\(path)': use \(DeclaredTypes.typeNames)",
                    validValue: "")
            }
        }
    }

    private func hasValueSchema(_ topic: String, in cluster: ClusterEnvironment) async throws -> Bool {
        let registry = try await cluster.registryCopy.latest()
        return !registry.versions(of: registry.resolvingAlias(RecordPart.value.subject(of: topic))).isEmpty
            || registry.associations(ofTopic: topic).contains { $0.part == .value }
    }

    private func make(
        _ action: TermsAction, in environment: String, isConfirmed: Bool = true, by account: Account,
        _ decide: @escaping ChangeTerms.Decision<Void>
    ) async throws {
        if !isConfirmed { try await requireNoLoss(by: decide) }
        try await termsService.admit(action, in: environment, by: account)
        try await store.change(decide)
        try await publishTerms(after: action, in: environment, by: account)
    }

    private func publishTerms(after action: TermsAction, in environment: String, by account: Account) async throws {
        for product in try await store.read({ try $0.terms.products(concernedBy: action, in: environment) }) {
            try await termsService.review(product, by: account)
        }
    }

    /// Refuses a decision that would drop a table with rows.
    private func requireNoLoss(by decide: @escaping ChangeTerms.Decision<Void>) async throws {
        let lost = try await store.read { rows in
            var draft = Draft(rows, at: rows.now)
            try decide(&draft)
            return draft.changes.values.compactMap { $0 as? LakeHead }.filter { $0.state == .dropped }
        }
        guard case let count = lost.reduce(0, { $0 + $1.recordCount }), count > 0 else { return }
        throw TenancyRefusal.conflict(
            .needsConfirmation,
            "this deletes \(count) row\(count == 1 ? "" : "s") of \(lost.map(\.topic).joined(separator: ", ")). A new table gets only the "
                + "records that its topic still has\(Conflict.confirmationAdvice)")
    }

    private func requireRoom(for topics: [OwnedTopic]) throws {
        let region = try requireAccess().region
        guard let obstacle = topics.compactMap({ $0.obstacle(toLakeIn: region) }).first else { return }
        throw TenancyRefusal.conflict(.protected, "its residency allows no table: \(obstacle)")
    }
}

extension Admin.TopicDescription {
    /// Whether it is not compacted, and every partition begins at its first record.
    fileprivate var isWhole: Bool {
        error == nil && configs.contains { $0.name == "cleanup.policy" && $0.value == "delete" }
            && partitions.allSatisfy { $0.error == nil && $0.logStartOffset == .zero }
    }
}
