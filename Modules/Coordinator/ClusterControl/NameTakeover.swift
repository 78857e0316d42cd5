// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Settings

/// Keeps copies connected to their origin when another topic takes the name by which they know it.
///
/// The origin lives on as a restored topic or an archive, or can be restored. It gets the name's alias as a former
/// name, and the copies that exist at this moment get edges from that alias. Later copies of the name get none.
/// - SeeAlso: docs/contributing/decisions/0047-graph-of-copies.md
enum NameTakeover {
    /// - Parameters:
    ///   - image: Has no topic of the name yet.
    ///   - folder: The folder that the new topic is restored from.
    static func records(
        taking name: String, restoredFrom folder: TierFolder?, in image: MetadataImage
    ) throws(SettingError) -> [MetadataRecord] {
        let (graph, former) = (CopyGraph(of: image), CopyOrigin(.archive, of: name))
        let copies = Set(graph.edges(from: name).map(\.copy)).sorted().filter { copy in
            // A mirror gets its edges from its source.
            image.topic(named: copy).map { image.mirror($0.id)?.state != .mirroring } ?? false
        }
        let retired = image.hasRetiredTiers ? image.retiredTiers().filter { $0.folder.id != folder?.id } : []
        let live = copies.map { (copy: $0, own: graph.entries(of: $0)) }.filter { $0.own.contains { $0.topic == name } }
        let deleted = retired.compactMap { folder, retirement -> (TierFolder, TierRetirement, own: [CopyOrigin])? in
            guard let remains = retirement.remains else { return nil }
            let own = CopyOrigin.list(remains.configs[CopyOrigin.settingName])
            let isRelated = remains.name == name || own.contains { $0.topic == name }
            return isRelated ? (folder, retirement, own) : nil
        }
        let all = live.map(\.own) + deleted.map { $0.own + ($0.1.remains?.name == name ? [former] : []) }
        guard all.count > 1, all.contains(where: { $0.contains(former) }) else { return [] }

        var records: [MetadataRecord] = []
        for (copy, own) in live {
            let text = aliasing(name, in: own, to: own)
            guard text.utf8.count <= CopyOrigin.settingByteCountMax else {
                throw .protection(.tooManyOrigins(copy: copy))
            }
            guard text != CopyOrigin.text(of: own) else { continue }
            records.append(.configSet(.topic(copy), name: CopyOrigin.settingName, value: text))
        }
        for ((folder, old, own), entries) in zip(deleted, all.dropFirst(live.count)) {
            var retirement = old
            retirement.remains?.configs[CopyOrigin.settingName] = aliasing(name, in: entries, to: own)
            if retirement != old { records.append(.tierSet(folder, .retired(retirement))) }
        }
        return records
    }

    private static func aliasing(_ name: String, in entries: [CopyOrigin], to own: [CopyOrigin]) -> String {
        CopyOrigin.text(
            of: own + entries.filter { $0.topic == name }.map { CopyOrigin($0.kind, of: CopyOrigin.alias(of: name)) })
    }
}
