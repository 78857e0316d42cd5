// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Text

/// Keys on their way from one registry to another.
public struct KeySet: Hashable, Sendable {
    public var keks: [KeyEncryptionKey]
    public var deks: [DataEncryptionKey]

    public init(keks: [KeyEncryptionKey] = [], deks: [DataEncryptionKey] = []) {
        self.keks = keks
        self.deks = deks
    }

    public init(_ json: JSONValue) throws(ParseError) {
        let fields = try JSONFields(json)
        keks = try fields.list("keks", KeyEncryptionKey.init)
        deks = try fields.list("deks", DataEncryptionKey.init)
    }

    public var json: JSONValue {
        JSONValue(omittingEmpty: ["keks": .array(keks.map(\.json)), "deks": .array(deks.map(\.storedJSON))])
    }

    public var count: Int { keks.count + deks.count }

    /// Each DEK under the subjects that `places` gives for its own, with only the KEKs that these need.
    public func placed(_ places: (SubjectName) -> [SubjectName]) -> KeySet {
        let placed = deks.flatMap { dek in
            places(dek.subject).map { subject in
                var copy = dek
                copy.id.series.subject = subject
                return copy
            }
        }
        let names = Set(placed.map(\.id.series.kek))
        return KeySet(keks: keks.filter { names.contains($0.name) }, deks: placed)
    }
}

/// What the keys of another registry change in this one.
public struct KeyMerge: Hashable, Sendable {
    public struct Entry: Hashable, Sendable {
        /// As `KeyRecord.name`.
        public let name: String
        /// nil for a KEK.
        public let subject: SubjectName?
        /// Why the key cannot be stored; nil if it can.
        public let conflict: String?
    }

    /// The keys that the registry lacks, or has in an older state.
    public var entries: [Entry] = []

    public init() {}

    public init(_ json: JSONValue) throws(ParseError) {
        entries = try JSONFields.elements(of: json).map { entry throws(ParseError) in
            let fields = try JSONFields(entry)
            return Entry(
                name: try fields.required("name"), subject: try fields.text("subject").map { SubjectName($0) },
                conflict: try fields.text("conflict"))
        }
    }

    public var json: JSONValue {
        .array(
            entries.map {
                JSONValue(omittingEmpty: [
                    "name": .string($0.name), "subject": $0.subject.map { .string($0.rawValue) },
                    "conflict": $0.conflict.map(JSONValue.string),
                ])
            })
    }

    public var conflicts: [Entry] { entries.filter { $0.conflict != nil } }
    public var changeCount: Int { entries.count { $0.conflict == nil } }
}

extension KeyImage {
    /// Adds the keys that the image lacks, with their times, and takes over later changes of the others. A key whose
    /// name another key has is a conflict, and changes nothing.
    ///
    /// - Parameters:
    ///   - awaitsSnapshots: As in `KeyStorage`.
    ///   - deleter: The name of this registry, to refuse the DEKs that it has created and no longer has.
    public func merge(_ keys: KeySet, awaitsSnapshots: Bool = false, keepingDeletionsOf deleter: String? = nil)
        -> KeyChange<KeyMerge>
    {
        var (image, change) = (self, KeyChange([], answer: KeyMerge()))
        func take(_ record: KeyRecord, of subject: SubjectName?, if isNews: (KeyImage) throws -> Bool) -> Bool {
            do {
                guard try isNews(image) else { return true }
                image.replay(record)
                change.records.append(record)
                change.answer.entries.append(.init(name: record.name, subject: subject, conflict: nil))
                return true
            } catch {
                change.answer.entries.append(.init(name: record.name, subject: subject, conflict: "\(error)"))
                return false
            }
        }
        var refused: Set<String> = []
        for kek in keys.keks {
            if !take(.kek(kek), of: nil, if: { try $0.lacks(kek) }) { refused.insert(kek.name) }
        }
        for var dek in keys.deks {
            dek.isUnsaved = image.dek(dek.id)?.isUnsaved ?? awaitsSnapshots
            _ = take(.dek(dek), of: dek.subject) { image in
                let kek = dek.id.series.kek
                guard !refused.contains(kek), image.kek(named: kek) != nil else {
                    throw RegistryRefusal.keyConflict("Its KEK '\(kek)' is missing, or is another key.")
                }
                if let deleter, dek.creator == deleter, image.dek(dek.id) == nil {
                    throw RegistryRefusal.keyConflict(
                        "This registry has deleted it permanently. Delete it at the source too, or bring it back "
                            + "with 'myelin schema import REGISTRY_URL --only-keys'.")
                }
                return try image.lacks(dek)
            }
        }
        return change
    }

    private func lacks(_ kek: KeyEncryptionKey) throws(RegistryRefusal) -> Bool {
        try kek.check()
        let known = self.kek(named: kek.name)
        if let known, !known.isSameKey(as: kek) { throw .keyConflict("The KEK of this name is another key of a KMS.") }
        try checkRoom(for: kek.byteCount - (known?.byteCount ?? 0))
        return known.map { $0.changeTime < kek.changeTime } ?? true
    }

    private func lacks(_ dek: DataEncryptionKey) throws(RegistryRefusal) -> Bool {
        try dek.check()
        guard let known = self.dek(dek.id) else {
            try checkRoom(for: dek.byteCount)
            return true
        }
        guard known.encryptedKeyMaterial == dek.encryptedKeyMaterial else {
            throw .keyConflict("This version of the DEK is another key in each registry.")
        }
        return known.changeTime < dek.changeTime
    }
}
