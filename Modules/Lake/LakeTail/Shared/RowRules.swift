// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
internal import DerivedProtection
package import Iceberg
package import LakeRows
package import MaskedReading
package import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import Settings
package import Tenancy

/// How the records of a topic become rows, for the worker of its table and for its tail alike.
package struct RowRules: Equatable, Sendable {
    var infers: Bool
    fileprivate let declared: DeclaredTypes
    fileprivate let keepsMaskedColumns, showsKeys: Bool
    fileprivate let identity: RowIdentity?
    fileprivate let knownColumns: String
    let home: RowWriter.Home

    /// - Parameter entry: Nil for a topic without a table.
    package init(of topic: Admin.TopicDescription, _ entry: LakeEntry?, identity: RowIdentity?) {
        infers = entry?.table.infersColumns == true
        declared = DeclaredTypes(entry?.table.columnTypes ?? [:])
        keepsMaskedColumns = entry?.head.custody[owes: .masks] == true
        // The worker notes the topic's setting in the head before it reads.
        let areKeysAllowed = entry?.head.custody.masking.visibleKeys == .allowed || entry?.head.metadataFile == nil
        showsKeys = topic.showsKeys && areKeysAllowed
        self.identity = identity
        knownColumns = topic.setting(Protection.knownColumnsName) ?? ""
        home = topic.schemaHome
    }
}

extension RowWriter {
    /// - Parameter table: Nil before the first commit.
    package convenience init(
        of topic: String, continuing table: IcebergTable?, _ head: LakeHead?, masks: [String], learned: [String] = []
    ) {
        self.init(
            topic: topic, maskedFields: masks,
            learnedMasks: (head?.learnedMasks(of: table, under: masks) ?? []) + learned,
            schema: table?.metadata.schema, lastColumnID: table?.metadata.lastColumnID ?? 0)
        withdraw(head?.custody.masking.withdrawnMasks ?? [])
        usedSchemas = table?.usedSchemas ?? []
        watchedHeaders = DeadLetter.originHeaders.map { SharedBytes($0) }
    }

    package func follow(_ rules: RowRules) {
        if rules.infers { startInferring() }
        declare(rules.declared)
        keepsMaskedColumns = rules.keepsMaskedColumns
        identity = rules.identity
        knownColumns = rules.knownColumns
        showsKeys = rules.showsKeys
        home = rules.home
    }

    /// - Parameter resolve: Answers the questions of `masking`.
    package func prepare(_ masking: TopicMasking, resolving resolve: () async throws -> Void) async throws {
        while true {
            let view = masking.view
            try prepare(in: view.scope, view.registry)
            guard masking.hasQuestions else { return }
            try await resolve()
        }
    }

    /// The rows of committed batches, for which a broker has confirmed every schema id.
    package func write(
        _ batches: SharedBytes, of partition: Int, from start: Offset, _ masking: TopicMasking, isLatest: Bool,
        byteCountMax: Int = 8 << 20, resolving resolve: () async throws -> Void
    ) async throws -> WrittenRows {
        while true {
            let view = masking.view
            let rows = try write(
                batches, of: Int32(partition), from: start, in: view.scope, view.registry, isLatest: isLatest,
                byteCountMax: byteCountMax
            ) { _ in true }
            guard masking.hasQuestions else { return rows }
            try await resolve()
        }
    }

    /// Whether it has the table's first columns, from a JSON Schema that the earlier rows may fit too.
    package func bringsFirstColumns(to table: IcebergTable) -> Bool {
        func hasFields(_ schema: IcebergSchema) -> Bool { schema.fields.contains { OwnColumn($0) == nil } }
        return hasJSONSchema && table.recordCount > 0 && !hasFields(table.metadata.schema) && hasFields(schema)
    }
}

extension RowIdentity {
    package init(of topic: Admin.TopicDescription, secret: UInt128, stampSecret: UInt128?) {
        let source = SubjectReader.Source(Protection(reading: topic.setting).subject, of: topic.name)
        self.init(
            secret: secret, sources: source.map { [$0] } ?? [],
            stampSecret: source == .header(ErasureSubject.stampHeaderName) ? stampSecret : nil)
    }
}

extension LetterMasker {
    /// If it leaves `masking` with questions, the caller drops its lines, resolves them, and makes another.
    package convenience init(
        of topic: String, masks: [String: [String]], schema: IcebergSchema, _ masking: TopicMasking
    ) {
        let view = masking.view
        self.init(
            topic: topic, headers: DeadLetter.originHeaders, masks: masks, schema: schema, in: view.scope, view.registry
        )
    }
}
