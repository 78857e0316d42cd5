// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections
public import Primitives

/// All that the key registry knows: what replaying `_encryption_keys` gives. A copy is a snapshot.
public struct KeyImage: Sendable {
    /// The offset up to which records are replayed. Its owner moves it.
    public var position = Offset.zero

    private var keksByName: PersistentDictionary<String, KeyEncryptionKey> = [:]
    private var deksByID: PersistentDictionary<DataEncryptionKey.ID, DataEncryptionKey> = [:]
    private var sortedIDs = PersistentSortedSet<DataEncryptionKey.ID>()
    private var unsavedByID: PersistentDictionary<DataEncryptionKey.ID, DataEncryptionKey> = [:]
    /// Roughly the memory that the keys take.
    private(set) var byteCount = 0

    public init() {}

    public init(_ keys: KeySet) {
        for kek in keys.keks { replay(.kek(kek)) }
        for dek in keys.deks { replay(.dek(dek)) }
    }

    /// The only place that changes the image.
    public mutating func replay(_ record: KeyRecord) {
        switch record {
        case .kek(let kek):
            byteCount += kek.byteCount - (exchange(&keksByName[kek.name], with: kek)?.byteCount ?? 0)
        case .kekRemoved(let name): byteCount -= keksByName.removeValue(forKey: name)?.byteCount ?? 0
        case .dek(let dek):
            byteCount += dek.byteCount - (exchange(&deksByID[dek.id], with: dek)?.byteCount ?? 0)
            sortedIDs.set(dek.id, isMember: true)
            unsavedByID[dek.id] = dek.isUnsaved ? dek : nil
        case .dekRemoved(let id):
            byteCount -= deksByID.removeValue(forKey: id)?.byteCount ?? 0
            sortedIDs.set(id, isMember: false)
            unsavedByID[id] = nil
        }
    }

    // Every query includes soft-deleted keys, and takes a KEK's name in either spelling.

    /// The spelling under which the image has a KEK, or else `name`. If it has both, they are two keys.
    public func storedName(of name: String) -> String {
        keksByName[name] != nil ? name : KEKName(name).spellings.first { keksByName[$0] != nil } ?? name
    }

    /// The id under which the image has a DEK, or would store it.
    public func storedID(of id: DataEncryptionKey.ID) -> DataEncryptionKey.ID {
        var id = id
        id.series.kek = storedName(of: id.series.kek)
        return id
    }

    public var isEmpty: Bool { keksByName.isEmpty && deksByID.isEmpty }

    /// By name.
    public var keks: [KeyEncryptionKey] { keksByName.values.sorted { $0.name < $1.name } }

    public var all: KeySet { KeySet(keks: keks, deks: deksByID.values.sorted { $0.id < $1.id }) }

    /// The DEKs that wait for a snapshot, sorted.
    public var unsaved: [DataEncryptionKey] { unsavedByID.values.sorted { $0.id < $1.id } }

    public func kek(named name: String) -> KeyEncryptionKey? { keksByName[storedName(of: name)] }

    public func dek(_ id: DataEncryptionKey.ID) -> DataEncryptionKey? { deksByID[storedID(of: id)] }

    /// The DEKs of a KEK, sorted. They are found only as the caller takes them.
    public func deks(of kek: String, from first: DataEncryptionKey.ID? = nil) -> some Sequence<DataEncryptionKey> {
        let kek = storedName(of: kek)
        let start = DataEncryptionKey.ID(.init(kek: kek, subject: "", algorithm: .aes128GCM), version: 0)
        return sortedIDs.elements(from: max(start, first ?? start), withPrefixes: [], name: \.description).lazy
            .prefix { $0.series.kek == kek }.compactMap { [deksByID] in deksByID[$0] }
    }

    /// Whether the series has a version, or the same series of a topic whose records its topic holds.
    public func hasDEKs(of series: DataEncryptionKey.Series, origins: (String) -> [String]) -> Bool {
        let subjects = (series.subject.nameStart.map(origins) ?? []).map { series.subject.renamed(after: $0) }
        return ([series.subject] + subjects).contains {
            !versions(of: .init(kek: series.kek, subject: $0, algorithm: series.algorithm)).isEmpty
        }
    }

    /// From the oldest to the latest.
    public func versions(of series: DataEncryptionKey.Series) -> [DataEncryptionKey] {
        let first = storedID(of: .init(series, version: 0))
        return Array(deks(of: series.kek, from: first).prefix { $0.id.series == first.series })
    }
}
