// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension KeyImage {
    /// Every broker has all keys in memory. This is room for about 500,000.
    static let byteCountMax = 192 << 20
    /// A daily rotation for 27 years.
    private static let versionCountMax = 10_000

    // MARK: KEKs

    public func create(_ kek: KeyEncryptionKey, in storage: KeyStorage) throws(RegistryRefusal) -> KeyChange<
        KeyEncryptionKey
    > {
        try kek.check()
        if let known = self.kek(named: kek.name) { throw .keyExists(known.name, isDeleted: known.isDeleted) }
        // The portal of the previous release names every key with a dot.
        if storage.isUpgraded { try kek.requirePortableName() }
        try kek.requireVersion()
        try checkRoom(for: kek.byteCount)
        var kek = kek
        kek.changeTime = storage.now
        kek.isDeleted = false
        return KeyChange([.kek(kek)], answer: kek)
    }

    /// The key in the KMS never changes, because it has wrapped the DEKs.
    ///
    /// - Parameter properties: nil keeps them, and likewise `doc`.
    public func update(
        kek name: String, properties: [String: String]?, doc: String?, at now: Timestamp
    ) throws(RegistryRefusal) -> KeyChange<KeyEncryptionKey> {
        let known = try livingKEK(named: name)
        var kek = known
        kek.kmsProperties = properties ?? kek.kmsProperties
        kek.doc = doc ?? kek.doc
        guard kek != known else { return KeyChange([], answer: known) }
        kek.changeTime = now.following(known.changeTime)
        try kek.check()
        if !known.lacksVersion { try kek.requireVersion() }
        try checkRoom(for: kek.byteCount - known.byteCount)
        return KeyChange([.kek(kek)], answer: kek)
    }

    public func mark(kek name: String, isDeleted: Bool, at now: Timestamp) throws(RegistryRefusal) -> KeyChange<Void> {
        guard var kek = kek(named: name) else { throw .keyNotFound(name) }
        guard kek.isDeleted != isDeleted else { return KeyChange([], answer: ()) }
        if isDeleted, deks(of: name).contains(where: { !$0.isDeleted }) { throw .keyInUse(name) }
        kek.isDeleted = isDeleted
        kek.changeTime = now.following(kek.changeTime)
        return KeyChange([.kek(kek)], answer: ())
    }

    public func remove(kek name: String) throws(RegistryRefusal) -> KeyChange<Void> {
        guard let kek = kek(named: name) else { throw .keyNotFound(name) }
        guard kek.isDeleted else { throw .keyNotSoftDeleted(name) }
        guard !deks(of: name).contains(where: { _ in true }) else { throw .keyInUse(name) }
        return KeyChange([.kekRemoved(kek.name)], answer: ())
    }

    // MARK: DEKs

    /// Refuses a version up to the latest, even a soft-deleted or a missing one, because records may need another key
    /// of that version.
    ///
    /// If another registry has created the latest version, it may have created later ones that have not arrived. The
    /// new key then gets a distant version, so that the keys of both registries can be merged.
    /// - Parameter hasFailedOver: Whether another registry may have keys of the series even if this one has none.
    public func create(
        _ dek: DataEncryptionKey, in storage: KeyStorage, hasFailedOver: Bool = false
    ) throws(RegistryRefusal) -> KeyChange<DataEncryptionKey> {
        try dek.check()
        _ = try livingKEK(named: dek.id.series.kek)
        if let known = self.dek(dek.id) { throw .keyExists("\(dek.id)", isDeleted: known.isDeleted) }
        let all = versions(of: dek.id.series)
        if let latest = all.last, latest.id.version > dek.id.version {
            throw .keyConflict("Key '\(dek.id)' cannot be created, because version \(latest.id.version) exists")
        }
        guard all.count < Self.versionCountMax else {
            throw .tooManyKeys("A DEK has at most \(Self.versionCountMax) versions.")
        }
        var dek = dek
        (dek.id, dek.formerMaterials, dek.rewrapTime) = (storedID(of: dek.id), [], nil)
        if all.last.map({ $0.creator != storage.registry }) ?? hasFailedOver {
            dek.id.version = max(dek.id.version, storage.distantVersion)
        }
        (dek.creationTime, dek.changeTime) = (storage.now, storage.now)
        (dek.creator, dek.isUnsaved, dek.isDeleted) = (storage.registry, storage.awaitsSnapshots, false)
        try checkRoom(for: dek.byteCount)
        return KeyChange([.dek(dek)], answer: dek)
    }

    /// Notes that a snapshot has these keys, unless they have been replaced since.
    public func markSaved(_ deks: [DataEncryptionKey]) -> KeyChange<Void> {
        let records = deks.compactMap { saved -> KeyRecord? in
            guard var dek = dek(saved.id), dek.isUnsaved, dek.encryptedKeyMaterial == saved.encryptedKeyMaterial
            else { return nil }
            dek.isUnsaved = false
            return .dek(dek)
        }
        return KeyChange(records, answer: ())
    }

    /// - Parameter version: nil for all versions.
    public func mark(
        _ series: DataEncryptionKey.Series, version: Int32?, isDeleted: Bool, at now: Timestamp
    ) throws(RegistryRefusal) -> KeyChange<Void> {
        let chosen = try deks(of: series, version: version)
        if !isDeleted, kek(named: series.kek)?.isDeleted == true { throw .keySoftDeleted(series.kek) }
        let records = chosen.filter { $0.isDeleted != isDeleted }.map { known in
            var dek = known
            dek.isDeleted = isDeleted
            dek.changeTime = now.following(known.changeTime)
            return KeyRecord.dek(dek)
        }
        return KeyChange(records, answer: ())
    }

    /// - Parameter version: nil for all versions.
    public func remove(_ series: DataEncryptionKey.Series, version: Int32?) throws(RegistryRefusal) -> KeyChange<Void> {
        let chosen = try deks(of: series, version: version)
        if let living = chosen.first(where: { !$0.isDeleted }) { throw .keyNotSoftDeleted("\(living.id)") }
        return KeyChange(chosen.map { .dekRemoved($0.id) }, answer: ())
    }

    private func deks(of series: DataEncryptionKey.Series, version: Int32?) throws(RegistryRefusal)
        -> [DataEncryptionKey]
    {
        let all = versions(of: series)
        let chosen =
            version == DataEncryptionKey.latestVersion
            ? Array(all.suffix(1)) : all.filter { version ?? $0.id.version == $0.id.version }
        guard !chosen.isEmpty else { throw .keyNotFound(series.subject.rawValue) }
        return chosen
    }

    private func livingKEK(named name: String) throws(RegistryRefusal) -> KeyEncryptionKey {
        guard let kek = kek(named: name), !kek.isDeleted else { throw .keyNotFound(name) }
        return kek
    }

    func checkRoom(for more: Int) throws(RegistryRefusal) {
        guard more <= 0 || byteCount + more <= Self.byteCountMax else {
            throw .tooManyKeys("The keys take \(Self.byteCountMax >> 20) MiB. Delete unused ones permanently.")
        }
    }
}

extension Timestamp {
    /// A change has to be later than the one before it, whichever broker's clock gave that its time.
    func following(_ earlier: Timestamp) -> Timestamp {
        max(self, Timestamp(earlier.rawValue.clampedPlus(1)))
    }
}
