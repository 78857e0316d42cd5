// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import SchemaRegistry
internal import Text

/// The keys that a client has read of one registry.
public struct KeyDump: Sendable {
    public var keys = KeySet()
    /// The subjects whose rules name a key, and whose DEKs the client may not get. Sorted.
    public var withheld: [SubjectName] = []
    /// Changes with the keys; nil if the registry is not Myelin's.
    public var position: Offset?

    public init() {}
}

extension RegistryClient {
    /// So many DEKs fit one request, however large their present and former materials are.
    private static let importKeyCount = 200

    /// Reads all keys that the client may get, soft-deleted ones included.
    ///
    /// - Parameters:
    ///   - needs: A list leaves out what the client may not get, so each of these is asked for by name.
    ///   - earlier: Its DEKs need no request of their own, except the latest of each series.
    public func keyDump(for needs: Set<KeyNeed>, after earlier: KeyDump = KeyDump()) async throws -> KeyDump {
        var dump = KeyDump()
        do {
            if let exported = try await exportedKeys() {
                dump = exported
            } else {
                dump.keys = try await listedKeys(besides: KeyImage(earlier.keys))
            }
        } catch let refusal as RegistryRefusal where [401, 403].contains(refusal.status) {
            // The client may still get the keys that it names.
        }
        let found = Set(dump.keys.deks.map(\.id.series))
        var withheld: Set<SubjectName> = []
        for series in Set(needs.map(\.series)).subtracting(found).sorted() {
            do {
                let versions = try await dekVersions(of: series)
                // Myelin has listed all keys, and would answer for a copy with those of its origin.
                guard dump.position == nil else { continue }
                let more = try await keys(of: series, versions: versions)
                dump.keys.keks += more.keks.filter { !dump.keys.keks.contains($0) }
                dump.keys.deks += more.deks
            } catch let refusal as RegistryRefusal where [401, 403].contains(refusal.status) {
                withheld.insert(series.subject)
            } catch let refusal as RegistryRefusal where refusal.status == 422 && dump.position != nil {
                // A copy of several origins has no keys of its own.
            }
        }
        dump.withheld = withheld.sorted()
        return dump
    }

    /// Whether a registry that is Myelin's still has the keys of a dump. It takes one small request.
    public func isCurrent(_ dump: KeyDump) async throws -> Bool {
        guard let position = dump.position else { return false }
        let answer = try await keyAnswer(["export"], query: [("unlessAt", "\(position.rawValue)")])
        return try answer.flatMap { try JSONFields($0).integer("position") } == position.rawValue
    }

    /// Some versions of one DEK, with their KEK.
    public func keys(of series: DataEncryptionKey.Series, versions: [Int32]) async throws -> KeySet {
        guard !versions.isEmpty else { return KeySet() }
        let deks = try await versions.mapConcurrently { try await dek(.init(series, version: $0)) }
        let kek = try await kek(named: series.kek, includingDeleted: true, in: series.subject.context)
        return KeySet(keks: kek.map { [$0] } ?? [], deks: deks.compactMap(\.self))
    }

    /// nil if the registry is not Myelin's.
    private func exportedKeys() async throws -> KeyDump? {
        var dump = KeyDump()
        var query: [(String, String)] = []
        while let page = try await keyAnswer(["export"], query: query) {
            let (fields, keys) = (try JSONFields(page), try KeySet(page))
            guard let position: Int64 = try fields.integer("position") else { return nil }
            // A key that comes during the paging changes the position again.
            dump.position = dump.position ?? Offset(position)
            dump.keys.keks += keys.keks
            dump.keys.deks += keys.deks
            guard let next = fields["next"] else { return dump }
            query = [("after", next.text)]
        }
        return nil
    }

    /// Confluent's registry can have a KEK of the same name in each context. If they differ, an import reports it.
    private func listedKeys(besides known: KeyImage) async throws -> KeySet {
        var (keys, seen) = (KeySet(), Set<DataEncryptionKey.Series>())
        for context in try await contexts() {
            for name in try await kekNames(includingDeleted: true, in: context) {
                guard let kek = try await kek(named: name, includingDeleted: true, in: context) else { continue }
                if !keys.keks.contains(kek) { keys.keks.append(kek) }
                let series = try await dekSubjects(of: name, in: context).flatMap { subject in
                    DataEncryptionKey.Algorithm.allCases.map {
                        DataEncryptionKey.Series(kek: name, subject: subject, algorithm: $0)
                    }
                }
                let unseen = series.filter { seen.insert($0).inserted }
                keys.deks += try await unseen.mapConcurrently { try await deks(of: $0, besides: known) }.joined()
            }
        }
        return keys
    }

    private func deks(of series: DataEncryptionKey.Series, besides known: KeyImage) async throws -> [DataEncryptionKey]
    {
        let versions = try await dekVersions(of: series)
        var deks: [DataEncryptionKey?] = []
        for version in versions {
            let id = DataEncryptionKey.ID(series, version: version)
            if version != versions.last, let dek = known.dek(id) {
                deks.append(dek)
            } else {
                deks.append(try await dek(id))
            }
        }
        return deks.compactMap(\.self)
    }

    // MARK: Importing

    /// Stores the keys that the registry lacks. It replaces only rewrapped ones, and goes on after a conflict.
    ///
    /// - Parameter keepsDeletions: Whether a DEK that the registry has created and deleted permanently is a conflict.
    public func `import`(_ keys: KeySet, validateOnly: Bool = false, keepsDeletions: Bool = false) async throws
        -> KeyMerge
    {
        var merge = KeyMerge()
        var seen: Set<KeyMerge.Entry> = []
        let query = [("dryRun", "\(validateOnly)"), ("keepDeletions", "\(keepsDeletions)")]
        for batch in keys.batches(of: Self.importKeyCount) {
            let answer: JSONValue
            do {
                answer = try await call("POST", Self.keyRoot + ["import"], query: query, body: batch.json)
            } catch let refusal as RegistryRefusal where [404, 405].contains(refusal.status) {
                return try await createOneByOne(keys, validateOnly: validateOnly)
            }
            merge.entries += try KeyMerge(answer).entries.filter { seen.insert($0).inserted }
        }
        return merge
    }

    /// For a registry that is not Myelin's. It gives each key the present time, and soft deletes are not carried over.
    private func createOneByOne(_ keys: KeySet, validateOnly: Bool) async throws -> KeyMerge {
        let target = KeyImage(try await listedKeys(besides: KeyImage()))
        let change = target.merge(keys)
        var (merge, created) = (change.answer, Set<String>())
        for record in change.records {
            switch record {
            case .kek(var kek) where target.kek(named: kek.name) == nil:
                kek.isDeleted = false
                if !validateOnly { try await create(kek) }
            case .dek(var dek) where target.dek(dek.id) == nil:
                dek.isDeleted = false
                if !validateOnly { _ = try await call("POST", Self.keyRoot + dek.id.series.path, body: dek.json) }
            default: continue
            }
            created.insert(record.name)
        }
        merge.entries.removeAll { $0.conflict == nil && !created.contains($0.name) }
        return merge
    }
}

extension KeySet {
    /// The KEKs come first, and each batch of DEKs has its KEKs again, so that a dry run can judge it alone.
    fileprivate func batches(of count: Int) -> [KeySet] {
        let byName = Dictionary(grouping: keks, by: \.name)
        return stride(from: 0, to: keks.count, by: count).map { KeySet(keks: Array(keks[$0...].prefix(count))) }
            + stride(from: 0, to: deks.count, by: count).map { start in
                let deks = Array(deks[start...].prefix(count))
                return KeySet(keks: Set(deks.map(\.id.series.kek)).sorted().flatMap { byName[$0] ?? [] }, deks: deks)
            }
    }
}
