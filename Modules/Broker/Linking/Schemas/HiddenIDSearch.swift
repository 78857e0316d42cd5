// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import SchemaRegistry

/// Asks a link's source for each schema id of this registry that the source does not list.
///
/// No search passes before it has asked for every such id. The source can give one of them later, so each search also
/// repeats some questions.
package struct HiddenIDSearch: Sendable {
    private struct Key: Hashable {
        let context: ContextName
        let id: SchemaID

        init(_ version: SchemaVersion) { (context, id) = (version.subject.context, version.id) }
    }

    /// Registries give ids in order, so each search repeats the first ones after the last that a context lists.
    private static let nextCount = 20
    /// It also repeats so many of the oldest questions, since the source may have skipped ids.
    private static let oldestCount = 50

    /// For each id that the source lacked, the number of that question. It outlasts a search that fails, which might
    /// otherwise never end under a rate limit.
    private var cleared: [Key: Int] = [:]
    private var questionCount = 0

    package init() {}

    /// An id of `own` under which the source has another schema, or one that the link may not read.
    ///
    /// - Parameters:
    ///   - listed: The versions that the source shows.
    ///   - isThorough: Whether to repeat all questions, as a drill and a promotion must.
    ///   - schema: Gets the text of the source's schema.
    package mutating func firstClash(
        of own: [SchemaVersion], beside listed: [SchemaVersion], isThorough: Bool,
        schema: (SchemaID, ContextName) async throws -> String?
    ) async throws -> SchemaID? {
        var seen = Set(listed.map(Key.init))
        let unlisted = own.filter { seen.insert(Key($0)).inserted }
            .sorted { ($0.subject.context, $0.id) < ($1.subject.context, $1.id) }
        let repeated = repeatedKeys(among: unlisted.map(Key.init), after: listed)
        for version in unlisted {
            let key = Key(version)
            guard isThorough || cleared[key] == nil || repeated.contains(key) else { continue }
            cleared[key] = nil
            do {
                // A registry may answer with the schema that has the id in another context.
                let text = try await schema(key.id, key.context)
                guard text == version.definition.text || listed.contains(where: { $0.id == key.id }) else {
                    return key.id
                }
            } catch let refusal as RegistryRefusal where refusal.status < 500 && refusal.status != 429 {
                if refusal.status == 401 || refusal.status == 403 { return key.id }
            }
            questionCount += 1
            cleared[key] = questionCount
        }
        return nil
    }

    private func repeatedKeys(among keys: [Key], after listed: [SchemaVersion]) -> Set<Key> {
        let lastIDs = Dictionary(listed.map { ($0.subject.context, $0.id) }, uniquingKeysWith: max)
        let later = keys.filter { $0.id > lastIDs[$0.context] ?? SchemaID(0) }
        let next = Dictionary(grouping: later, by: \.context).values.flatMap { $0.prefix(Self.nextCount) }
        let oldest = keys.sorted { cleared[$0, default: .max] < cleared[$1, default: .max] }.prefix(Self.oldestCount)
        return Set(next + oldest)
    }
}
