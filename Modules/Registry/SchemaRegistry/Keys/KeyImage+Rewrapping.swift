// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension KeyImage {
    /// Replaces a DEK's material by the same key as another key of the KMS has wrapped it. The registry cannot check
    /// that it is the same, so it keeps the former material.
    ///
    /// Unlike Confluent's registry it creates no DEK, because that could bring back one that has just been destroyed.
    public func rewrap(_ sent: DataEncryptionKey, in storage: KeyStorage) throws(RegistryRefusal) -> KeyChange<
        DataEncryptionKey
    > {
        try sent.check()
        guard storage.isUpgraded else {
            throw .notPermitted("A rewrap needs a finalized upgrade. Run 'myelin cluster upgrade --finalize' first.")
        }
        guard let known = dek(sent.id) else { throw .keyNotFound("\(sent.id)") }
        guard sent.encryptedKeyMaterial != known.encryptedKeyMaterial else { return KeyChange([], answer: known) }
        var dek = known
        dek.encryptedKeyMaterial = sent.encryptedKeyMaterial
        dek.keep(former: known.encryptedKeyMaterial)
        dek.rewrapTime = storage.now.following(known.rewrapTime ?? known.creationTime)
        dek.isUnsaved = storage.awaitsSnapshots
        try checkRoom(for: dek.byteCount - known.byteCount)
        return KeyChange([.dek(dek)], answer: dek)
    }
}

extension DataEncryptionKey {
    /// Whether both are one key, however often each has been rewrapped.
    public func isSameKey(as other: DataEncryptionKey) -> Bool { materials.contains(where: other.materials.contains) }

    /// With the later rewrap and the later soft delete or undelete of this key and another registry's copy of it.
    func updated(by copy: DataEncryptionKey) -> DataEncryptionKey {
        var dek = self
        if changeTime < copy.changeTime { (dek.changeTime, dek.isDeleted) = (copy.changeTime, copy.isDeleted) }
        guard let time = copy.rewrapTime, rewrapTime.map({ $0 < time }) ?? true else { return dek }
        (dek.encryptedKeyMaterial, dek.formerMaterials) = (copy.encryptedKeyMaterial, copy.formerMaterials)
        dek.rewrapTime = time
        if !copy.materials.contains(encryptedKeyMaterial) { dek.keep(former: encryptedKeyMaterial) }
        return dek
    }

    /// The first material stays, because a standby or an export that has missed the rewraps knows the key by it.
    fileprivate mutating func keep(former material: String) {
        formerMaterials.append(material)
        if formerMaterials.count > Self.formerMaterialCountMax { formerMaterials.remove(at: 1) }
    }
}
