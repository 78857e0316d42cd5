// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import FoundationEssentials
internal import MyelinClient
internal import OrderedCollections
internal import Primitives
package import RowStore
internal import Synchronization
package import Tenancy

/// The portal's rows in their topic, with an index on the local disk.
package struct TopicRows: PortalRows {
    package let table: Table
    private let home: ConnectedCluster?
    private let mirror = MirrorNote()

    /// Whether a link filled the topic when it was last looked up. Only rows with an index of their own know it.
    package var isReadOnly: Bool { mirror.isReadOnly.withLock { $0 } }

    /// Shares the index of a portal in the same process.
    package init(_ table: Table) {
        self.table = table
        home = nil
    }

    /// Opens an index of its own. The caller starts and closes `table`, and closes `home`.
    package init(indexPath: String, in home: ConnectedCluster, report: @escaping @Sendable (String) -> Void) throws {
        let admin = home.admin
        self.home = home
        table = try Table(
            TableSettings(
                topic: InternalTopic.portal.name, indexPath: indexPath, indexedMembers: ["key", "tenant", "topic"]),
            client: home.client, admin: admin,
            find: { [mirror] in
                // As for a portal, a failback cuts the log and keeps the topic's id, so the index has to begin anew.
                guard let topic = try await admin.description(of: .portal) else { return nil }
                mirror.isReadOnly.withLock { $0 = (topic.mirror?.state ?? .writable) != .writable }
                let generation = topic.mirror.map { $0.generation + ($0.state == .mirroring ? 1 : 0) } ?? 0
                return TopicID(
                    high: topic.topicID.high, low: topic.topicID.low ^ UInt64(truncatingIfNeeded: generation))
            }, report: report)
    }

    package func refresh() async {
        guard let home else { return }
        // The table reports why its cluster cannot be reached.
        try? await home.learnBrokers()
        // A worker that could not store a change has nothing else that shows when it can again.
        try? await table.probe()
    }

    package var changeCount: Int { table.changeCount }

    package func awaitChange(after count: Int) async {
        await table.awaitChange(after: count, withinMilliseconds: 10_000)
    }

    package func read<Value: Sendable>(_ body: @escaping @Sendable (any RowIndex) throws -> Value) async throws -> Value
    {
        try await table.read { try body(DecodedRows(index: $0)) }
    }

    package func change<Answer: Sendable>(_ decide: @escaping @Sendable (any RowIndex) throws -> (Draft, Answer))
        async throws -> Answer
    {
        try await table.change { index in
            let (draft, answer) = try decide(DecodedRows(index: index))
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            let rows = try draft.changes.elements.map { key, row in
                let document = try row.map { String(decoding: try encoder.encode($0), as: UTF8.self) }
                return TableChange.Row(kind: key.kind, id: key.id, document: document)
            }
            return (TableChange(rows), answer)
        }
    }
}

private final class MirrorNote: Sendable {
    let isReadOnly = Mutex(false)
}

private struct DecodedRows: RowIndex {
    let index: TableRows

    func find<R: Row>(_ type: R.Type, _ id: String) throws -> R? { try index.document(R.kind, id).map(decode) }

    func all<R: Row>(_ type: R.Type) throws -> [R] { try index.documents(R.kind).map(decode) }

    func all<R: Row>(_ type: R.Type, where member: String, is value: String) throws -> [R] {
        try index.documents(R.kind, where: member, is: value).map(decode)
    }

    func all<R: Row>(_ type: R.Type, matching values: KeyValuePairs<String, String>, atMost count: Int) throws -> [R] {
        try index.documents(R.kind, matching: values, atMost: count).map(decode)
    }

    func ids(of kind: String) throws -> [String] { try index.ids(kind) }

    func count(of kind: String) throws -> Int { try index.count(kind) }

    func position(of kind: String) throws -> Int64 { try index.position(of: [kind]) }

    func digest(of kind: String, _ id: String) throws -> Int? { try index.document(kind, id)?.hashValue }

    private func decode<R: Row>(_ document: String) throws -> R {
        try JSONDecoder().decode(R.self, from: Data(document.utf8))
    }
}
