// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import SchemaRegistry
internal import Text
internal import WireProtocol

extension RegistryClient {
    /// Up to this many subjects are cheaper to ask for one by one than to pick from a list.
    private static let fewSubjectCount = 8

    /// The versions that one list has, by subject and number.
    ///
    /// - Parameter prefix: Only subjects that begin with it; nil means those of the default context.
    public func versions(
        withPrefix prefix: String? = nil, includingDeleted: Bool = false, isLatestOnly: Bool = false
    ) async throws -> [SchemaVersion] {
        var query = (prefix.map { [("subjectPrefix", $0)] } ?? []) + [("deleted", "\(includingDeleted)")]
        if isLatestOnly { query.append(("latestOnly", "true")) }
        return try await list(["schemas"], query: query, pageSize: isLatestOnly ? 500 : 100).map {
            try SchemaVersion($0)
        }
    }

    /// The versions of many subjects, in their order, with a few requests.
    ///
    /// - Parameter prefix: What all of the subjects begin with; nil if they may be of any context.
    public func versions(
        of subjects: [SubjectName], withPrefix prefix: String?, includingDeleted: Bool, isLatestOnly: Bool
    ) async throws -> [SchemaVersion] {
        func listed(includingDeleted: Bool) async throws -> [SchemaVersion] {
            guard subjects.count > Self.fewSubjectCount else { return [] }
            let prefix = prefix ?? (subjects.allSatisfy { $0.context == .default } ? nil : ":*:")
            do {
                return try await versions(
                    withPrefix: prefix, includingDeleted: includingDeleted, isLatestOnly: isLatestOnly)
            } catch let refusal as RegistryRefusal where refusal.meansNoList {
                return []
            }
        }
        var found = Dictionary(grouping: try await listed(includingDeleted: includingDeleted), by: \.subject)
        if includingDeleted {
            // Not every registry says in a version itself that it is deleted.
            let living = Set(try await listed(includingDeleted: false).map(\.key))
            found = found.filter { $0.value.allSatisfy { $0.isDeleted || living.contains($0.key) } }
        }
        let missing = subjects.filter { found[$0] == nil }
        let asked = try await missing.mapConcurrently {
            try await versions(of: $0, includingDeleted: includingDeleted, last: isLatestOnly ? 1 : .max)
        }
        found.merge(zip(missing, asked)) { $1 }
        return subjects.flatMap { found[$0] ?? [] }
    }

    /// All versions of all contexts with the soft-deleted ones, in a few requests; nil if there is no such list.
    public func allVersions() async throws -> [SchemaVersion]? {
        do {
            // Not every registry says in a version itself that it is deleted. One that is new by the second list is not
            // in the first, so it is never taken for deleted.
            let all = try await versions(withPrefix: ":*:", includingDeleted: true)
            // A registry that knows no contexts takes the prefix literally.
            guard !all.isEmpty else { return try await subjects(includingDeleted: true).isEmpty ? [] : nil }
            let living = Set(try await versions(withPrefix: ":*:").map(\.key))
            var (found, seen) = ([SchemaVersion](), Set<VersionKey>())
            for version in all where seen.insert(version.key).inserted {
                // A list that shifts between two pages skips a version, so its subject has the last word.
                var isDeleted = version.isDeleted
                if !isDeleted, !living.contains(version.key) {
                    isDeleted = try await !versionNumbers(of: version.subject).contains(version.number)
                }
                found.append(SchemaVersion(version.key, id: version.id, version.definition, isDeleted: isDeleted))
            }
            return found
        } catch let refusal as RegistryRefusal where refusal.meansNoList {
            return nil
        }
    }

    /// All elements of a list of subjects or versions, asked for in pages.
    ///
    /// Myelin continues after the last element, which costs it nothing. Other registries use the offset.
    func list(_ path: [String], query: [(String, String)], pageSize: Int = 1_000) async throws -> [JSONValue] {
        var (elements, pageSize) = ([JSONValue](), pageSize)
        while true {
            let paging =
                [("offset", "\(elements.count)"), ("limit", "\(pageSize)")] + (try cursor(after: elements.last))
            let page: [JSONValue]
            do {
                page = try JSONFields.elements(of: await call("GET", path, query: query + paging))
            } catch let error as RPCError where error.code == .refused && pageSize > 1 {
                // The page is too large for one RPC message.
                pageSize = max(1, pageSize / 4)
                continue
            }
            // A registry that does not know paging answers with the whole list each time.
            if let first = page.first, first == elements.first { return elements }
            elements += page
            if page.count != pageSize { return elements }
        }
    }

    private func cursor(after element: JSONValue?) throws -> [(String, String)] {
        guard let element else { return [] }
        if case .string(let subject) = element { return [("afterSubject", subject)] }
        let key = try SchemaVersion(element).key
        return [("afterSubject", key.subject.rawValue), ("afterVersion", "\(key.number)")]
    }
}

extension RegistryRefusal {
    /// Whether the registry has no list of all versions.
    fileprivate var meansNoList: Bool { [404, 405, 422].contains(status) }
}

/// Reads the configs and modes of many subjects, which takes two requests for each, and continues after a failure.
public struct SettingsScan: Sendable {
    /// As many as are read at once, so a failure loses little.
    private static let stepCount = 8

    private var found: [SubjectName: (config: SubjectConfig?, mode: SubjectMode?)] = [:]

    public init() {}

    public var hasBegun: Bool { !found.isEmpty }

    /// Reads those of `subjects` that earlier, failed calls have not. The next call begins a new scan.
    ///
    /// - Returns: What is set for these subjects and contexts themselves, in a dump without versions.
    public mutating func finish(_ subjects: Set<SubjectName>, from client: RegistryClient) async throws -> RegistryDump
    {
        let unread = subjects.subtracting(found.keys).sorted()
        for start in stride(from: 0, to: unread.count, by: Self.stepCount) {
            let parts = try await Array(unread[start...].prefix(Self.stepCount)).mapConcurrently {
                ($0, try await client.ownConfig(of: $0), try await client.ownMode(of: $0))
            }
            for (subject, config, mode) in parts { found[subject] = (config, mode) }
        }
        var dump = RegistryDump()
        for (subject, own) in exchange(&found, with: [:]) where subjects.contains(subject) {
            dump.set(own.config, own.mode, of: subject)
        }
        return dump
    }
}
