// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy

extension LineageService {
    /// The fields from which a topic is derived, and those that derived topics read of it.
    ///
    /// Not everybody may see a topic's schema, so an edge is for the teams at its two ends.
    func columns(around topic: OwnedTopic, for account: Account) async throws -> [ColumnEdge] {
        try await store.read { rows in
            let writer = try rows.find(DerivedTopic.self, topic.id)
            let readers = try rows.derived.readers(of: topic.name, in: topic.environment)
            let isOwner = try rows.role(of: account, in: topic.tenant) != nil
            return try ([writer].compactMap(\.self) + readers).flatMap { derived -> [ColumnEdge] in
                let isReader = derived.id != topic.id
                guard try isOwner && isReader || rows.role(of: account, in: derived.tenant) != nil,
                    let query = try rows.derivedLineage.current(of: derived)
                else { return [] }
                return query.edges(into: derived.topic).filter { !isReader || $0.topic == topic.name }
            }
        }
    }
}

extension QueryLineage {
    func edges(into output: String) -> [ColumnEdge] {
        func edge(from field: LineageField, to column: Column?) -> ColumnEdge {
            ColumnEdge(
                topic: field.topic, field: field.name, derivedTopic: output, column: column?.name,
                isCopy: column?.copyOf == field)
        }
        let selected = Set(columns.flatMap(\.sources))
        return columns.flatMap { column in column.sources.map { edge(from: $0, to: column) } }
            + usedFields.filter { !selected.contains($0) }.map { edge(from: $0, to: nil) }
    }
}
