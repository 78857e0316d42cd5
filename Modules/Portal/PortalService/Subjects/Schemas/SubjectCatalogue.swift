// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import Primitives
internal import RowStore
package import SchemaRegistry
package import Tenancy

/// A subject in the list of schemas.
package struct SubjectEntry: Sendable {
    package let latest: SchemaVersion
    package let level: CompatibilityLevel
    /// Nil if the subject belongs to no topic.
    package let topic: OwnedTopic?
    /// The owner of its topic, or else the tenant whose prefix its name has.
    package let tenant: String?
}

/// The subjects of a registry that one account may read, in the order of their names.
///
/// It has no total, and its cursor is a listed name, so that neither says anything about a hidden subject.
package struct SubjectCatalogue: Sendable {
    /// From this many hidden subjects on, one query of all visible topics is cheaper than a lookup for each subject.
    private static let lookupCountMax = 100

    package private(set) var entries: [SubjectEntry] = []
    package private(set) var hasMore = false

    /// - Parameters:
    ///   - search: A part of the names, in any letter case.
    ///   - last: The last subject of the previous page.
    package init(
        of registry: VisibleRegistry, matching search: String, after last: SubjectName?, atMost count: Int
    ) async throws {
        let environment = registry.environment
        let image = try await environment.schemas.askRegistry(within: .call) {
            try await environment.registryCopy.latest()
        }
        let search = search.lowercased()
        let found = try await registry.store.read { rows in
            var entries: [SubjectEntry] = []
            var hiddenCount = 0
            var candidates: Candidates?
            for subject in image.subjects(from: last, withPrefixes: []) {
                guard search.isEmpty || subject.rawValue.lowercased().contains(search), subject != last,
                    candidates?.contains(subject) ?? true,
                    let latest = image.version(VersionKey(subject, SchemaVersion.latest))
                else { continue }
                guard try registry.isVisible(subject, in: rows) else {
                    hiddenCount += 1
                    if hiddenCount == Self.lookupCountMax { candidates = try Candidates(in: registry, rows) }
                    continue
                }
                let name = try registry.topic(of: subject, in: rows)
                let topic = try rows.find(OwnedTopic.self, OwnedTopic.id(environment.name, name))
                let tenant = try topic?.tenant ?? rows.find(Tenant.self, name.tenantPrefix)?.name
                let level = image.config(of: subject).level ?? .backward
                entries.append(SubjectEntry(latest: latest, level: level, topic: topic, tenant: tenant))
                if entries.count > count { break }
            }
            return entries
        }
        entries = Array(found.prefix(count))
        hasMore = found.count > count
    }
}

/// Rules out most hidden subjects without reading a row. `VisibleRegistry` decides about the others.
private struct Candidates {
    private let idPrefix: String
    private let topicIDs: Set<String>
    private let tenantPrefixes: [String]

    init(in registry: VisibleRegistry, _ rows: StoredRows) throws {
        idPrefix = OwnedTopic.id(registry.environment.name, "")
        let visible = RowCondition.all([.idBegins(with: idPrefix), .not(try rows.hidesSchemas(from: registry.account))])
        topicIDs = Set(try rows.rows.ids(OwnedTopic.kind, where: visible))
        tenantPrefixes = try rows.tenantNames(of: registry.account).map { "\($0)." }
    }

    /// A subject belongs to a topic that has its name, with or without the part from the last hyphen on. This runs for
    /// every subject of the registry, so it takes the name apart only once.
    func contains(_ subject: SubjectName) -> Bool {
        let name = subject.rawValue.hasPrefix(":") ? subject.name : subject.rawValue
        let id = idPrefix + name
        if topicIDs.contains(id) || tenantPrefixes.contains(where: name.hasPrefix) { return true }
        return id.utf8.lastIndex(of: UInt8(ascii: "-")).map { topicIDs.contains(String(id[..<$0])) } ?? false
    }
}
