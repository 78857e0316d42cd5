// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import ClusterControl
package import Metadata
internal import Primitives
internal import RegistryClient
internal import SchemaRegistry
import Synchronization
internal import WireProtocol

/// Copies the source's DEKs between the fetch of records and their append, so that a failover finds the key of every
/// record that has arrived.
///
/// A producer stores its key before it uses it, so a look after the fetch sees every key of the fetched records. Only
/// topics whose rule rotates its key, or has none here yet, need that look.
/// - SeeAlso: docs/contributing/decisions/0079-key-registry.md
package final class KeyBarrier: Sendable {
    /// The source's encryption rules by their names there, as of a generation of this cluster's registry.
    private struct CopiedNeeds {
        let byTopic: TopicKeyNeeds
        let digests: [Int32]
        let generation: Int
    }

    private struct LinkState {
        var needs: CopiedNeeds?
        /// The source's key that this broker has last seen to be here, with all earlier versions.
        var copied: [Copy: DataEncryptionKey] = [:]
    }

    /// A DEK of the source, as one mirror needs it.
    private struct Copy: Hashable {
        let need: KeyNeed
        let mirror: TopicID
    }

    private let host = Mutex<LinkHost?>(nil)
    private let links = Mutex<[[String]: LinkState]>([:])

    package init() {}

    func attach(_ new: LinkHost?) { host.withLock { $0 = new } }

    package func copiedKeyNeeds(of link: Link) -> [Int32]? {
        guard link.parts.contains(.schemas) else { return nil }
        return schemas().map { copiedNeeds(of: link, in: $0).digests } ?? []
    }

    package func needsKeys(for mirror: Mirror, in image: MetadataImage) -> Bool {
        needs(of: mirror, in: image)?.isEmpty != true
    }

    /// - Parameter done: Called on any thread, with the reason if the keys are not all here.
    package func copyKeys(for mirror: Mirror, in image: MetadataImage, then done: @escaping @Sendable (String?) -> Void)
    {
        guard let needs = needs(of: mirror, in: image), let host = host.withLock({ $0 }),
            let link = image.link(named: mirror.link)
        else { return done("this broker has not read the schemas yet, which tell whether records need keys") }
        guard !needs.isEmpty else { return done(nil) }
        _ = host.runtime.spawn { [self] in
            do {
                guard let source = try await host.source(of: link).schemaRegistry() else {
                    throw RPCError(.refused, "the link's properties file has no schema.registry.url")
                }
                let target = try await host.registry().client(actingAs: link.client)
                _ = try await needs.mapConcurrently { [self] in
                    try await copy(Copy(need: $0, mirror: mirror.topic), of: link, from: source, to: target)
                }
                done(nil)
            } catch {
                done(
                    "the keys of '\(mirror.sourceTopic)' cannot be copied: \((error as? RPCError)?.message ?? "\(error)")"
                )
            }
        }
    }

    /// The source's DEKs that a mirror's next records may need, and this cluster may lack; nil if that is unknown.
    private func needs(of mirror: Mirror, in image: MetadataImage) -> [KeyNeed]? {
        guard let link = image.link(named: mirror.link), link.parts.contains(.schemas) else { return [] }
        guard let schemas = schemas() else { return image.topic(named: InternalTopic.schemas.name) == nil ? [] : nil }
        guard schemas.image.hasKeyNeeds else { return [] }
        let origins = CopyGraph(of: image).recordOrigins(
            of: link.mirrorName(of: mirror.sourceTopic), schemas.image.keyNeeds.passesCiphertext)
        let topics = [mirror.sourceTopic] + origins.map { String($0.trimmingPrefix(link.prefix)) }
        let copied = links.withLock { $0[link.identity]?.copied } ?? [:]
        return copiedNeeds(of: link, in: schemas).byTopic.of(topics).filter {
            !$0.isInherited && ($0.rotates || copied[Copy(need: $0, mirror: mirror.topic)] == nil)
        }
    }

    /// Nil until this broker has read them. The generation is read first, so the image is not older.
    private func schemas() -> (generation: Int, image: RegistryImage)? {
        let registry = host.withLock { $0 }?.process.registry
        guard let generation = registry?.generation, let image = registry?.image else { return nil }
        return (generation, image)
    }

    private func copiedNeeds(of link: Link, in schemas: (generation: Int, image: RegistryImage)) -> CopiedNeeds {
        links.withLock { links in
            if let known = links[link.identity]?.needs, known.generation == schemas.generation { return known }
            let byTopic = TopicKeyNeeds(schemas.image, rename: SchemaPlacement(link: link).original)
            let digests = byTopic.all.map(\.digest).sorted()
            let needs = CopiedNeeds(byTopic: byTopic, digests: digests, generation: schemas.generation)
            links[link.identity, default: LinkState()].needs = needs
            return needs
        }
    }

    private func copy(_ copy: Copy, of link: Link, from source: RegistryClient, to target: RegistryClient) async throws
    {
        let (series, placement) = (copy.need.series, SchemaPlacement(link: link))
        let newest: DataEncryptionKey?
        do {
            newest = try await source.dek(
                .init(series, version: copy.need.rotates ? DataEncryptionKey.latestVersion : 1))
        } catch let refusal as RegistryRefusal where refusal.status == 422 && series.subject.nameStart != nil {
            // A copy of several origins has no keys of its own.
            return
        }
        guard let newest, newest != links.withLock({ $0[link.identity]?.copied[copy] }) else { return }
        var placed = series
        placed.subject = placement.keySubject(series.subject)
        let present = Set(try await target.dekVersions(of: placed))
        let versions = try await source.dekVersions(of: series).filter {
            $0 == newest.id.version || !present.contains($0)
        }
        let names = series.subject.nameStart.map { link.prefix.isEmpty ? [:] : [$0: link.mirrorName(of: $0)] } ?? [:]
        let keys = placement.placed(try await source.keys(of: series, versions: versions), mirrorNames: names)
        let conflicts = try await target.import(keys, keepsDeletions: true).conflicts
        // The link's keeper reports the conflicts of earlier versions, with which no producer begins to encrypt.
        let wanted = Set(keys.deks.filter { $0.id.version == newest.id.version }.map { KeyRecord.dek($0).name })
        guard !wanted.isEmpty else { throw RPCError(.unavailable, "the source does not list the DEK \(newest.id)") }
        if let entry = conflicts.first(where: { wanted.contains($0.name) }) {
            throw RPCError(.refused, "'\(entry.name)' is not as at the source. \(entry.conflict ?? "")")
        }
        links.withLock { $0[link.identity, default: LinkState()].copied[copy] = newest }
    }
}

extension Link {
    /// A link that is made again under its name may copy other keys.
    fileprivate var identity: [String] { [name, sourceCluster, prefix] }
}
