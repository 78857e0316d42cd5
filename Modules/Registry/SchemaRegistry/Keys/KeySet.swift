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
    ///   - rewrapObstacle: Why the material of a DEK may not be replaced; nil if it may.
    public func merge(
        _ keys: KeySet, awaitsSnapshots: Bool = false, keepingDeletionsOf deleter: String? = nil,
        rewrapObstacle: String? = nil
    ) -> KeyChange<KeyMerge> {
        var (image, change) = (self, KeyChange([], answer: KeyMerge()))
        func take(_ sent: KeyRecord, of subject: SubjectName?, as news: (KeyImage) throws -> KeyRecord?) -> Bool {
            do {
                guard let record = try news(image) else { return true }
                image.replay(record)
                change.records.append(record)
                change.answer.entries.append(.init(name: sent.name, subject: subject, conflict: nil))
                return true
            } catch {
                change.answer.entries.append(.init(name: sent.name, subject: subject, conflict: "\(error)"))
                return false
            }
        }
        let names = Set(keys.keks.map(\.name))
        var refused: Set<String> = []
        for kek in keys.keks {
            if !take(.kek(kek), of: nil, as: { try $0.news(in: kek, among: names).map(KeyRecord.kek) }) {
                refused.insert(kek.name)
            }
        }
        for sent in keys.deks {
            _ = take(.dek(sent), of: sent.subject) { image in
                let (kek, known) = (sent.id.series.kek, image.dek(sent.id))
                guard !refused.contains(kek), image.kek(named: kek) != nil else {
                    throw RegistryRefusal.keyConflict("Its KEK '\(kek)' is missing, or is another key.")
                }
                if let deleter, sent.creator == deleter, known == nil {
                    throw RegistryRefusal.keyConflict(
                        "This registry has deleted it permanently. Delete it at the source too, or bring it back "
                            + "with 'myelin schema import REGISTRY_URL --only-keys'.")
                }
                guard var dek = try image.news(in: sent) else { return nil }
                if let rewrapObstacle, let known, dek.rewrapTime != known.rewrapTime {
                    throw RegistryRefusal.keyConflict("It has been rewrapped. \(rewrapObstacle)")
                }
                if dek.encryptedKeyMaterial != known?.encryptedKeyMaterial { dek.isUnsaved = awaitsSnapshots }
                return .dek(dek)
            }
        }
        return change
    }

    /// What the image has to store of another registry's KEK; nil if nothing.
    ///
    /// - Parameter names: Those of the KEKs that come with it. If they have both spellings, these are two keys.
    private func news(in sent: KeyEncryptionKey, among names: Set<String>) throws(RegistryRefusal) -> KeyEncryptionKey?
    {
        try sent.check()
        let known = self.kek(named: sent.name).flatMap { $0.name == sent.name || !names.contains($0.name) ? $0 : nil }
        if let known, !known.isSameKey(as: sent) { throw .keyConflict("The KEK of this name is another key of a KMS.") }
        var kek = sent
        kek.name = known?.name ?? sent.name
        try checkRoom(for: kek.byteCount - (known?.byteCount ?? 0))
        return known.map { $0.changeTime < kek.changeTime } ?? true ? kek : nil
    }

    private func news(in sent: DataEncryptionKey) throws(RegistryRefusal) -> DataEncryptionKey? {
        try sent.check()
        let known = self.dek(sent.id)
        if let known, !known.isSameKey(as: sent) {
            throw .keyConflict("This version of the DEK is another key in each registry.")
        }
        var dek = known?.updated(by: sent) ?? sent
        dek.id = storedID(of: sent.id)
        try checkRoom(for: dek.byteCount - (known?.byteCount ?? 0))
        return dek == known ? nil : dek
    }
}
