// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Shard

/// All that decides whether a client may read a partition, besides the partition itself.
struct FetchAuthority: Equatable {
    let client: ClientIdentity
    let clientID: String?
    let version: Int16
    let clusterID: String?
    let copiedKeyNeeds: [Int32]?
    let securityGeneration: UInt64
    /// Only for a client that copies records elsewhere, since any metadata can change what its mirrors have announced.
    let routeGeneration: UInt64?
    /// Likewise, since a schema can begin to encrypt.
    let schemaGeneration: Int?
}

/// Resolves and authorizes the partitions of a fetch.
struct FetchAccess {
    typealias Resolved = (address: ResolvedPartition, isMasked: Bool)

    let context: RequestContext
    let route: FetchRoute

    private var kafka: KafkaService { context.connection.kafka }

    func resolve(_ targets: [FetchTarget]) -> [Resolved] {
        let shard = context.connection.shard
        let gate = context.gate(on: shard)
        let resolved = targets.map { target -> Resolved in
            var isMasked = false
            switch gate?.reading(of: target.topic) ?? .full {
            case .full: break
            case .masked: isMasked = true
            case .refused(let code): return (.refused(code), false)
            }
            switch target.topic {
            case .id(let id): return (shard.resolve(id, target.index.rawValue), isMasked)
            case .name(let name): return (shard.resolve(name, target.index.rawValue), isMasked)
            }
        }
        gate?.tell()
        for case let id? in resolved.lazy.map(\.address.id) { context.connection.row?.note(read: id.topic) }
        guard let destination = kafka.fence.destination(of: context) else { return resolved }
        let topics = resolved.compactMap(\.address.id?.topic)
        let barred = destination.barred(topics, of: context, on: shard)
        // A mirror fetches with version 12 or later. A drill uses an older one for its samples, and keeps none of them.
        let mirrored = context.version >= 12 ? topics : []
        let unprotected = destination.unprotected(mirrored, in: route.head.clusterID, on: shard)
        let keyless = destination.link.map { keylessTopics(among: mirrored, of: $0) } ?? [:]
        return resolved.map { one in
            guard let topic = one.address.id?.topic else { return one }
            if barred.contains(topic) { return (.refused(destination.refusalCode), false) }
            guard let code = unprotected.contains(topic) ? .invalidConfig : keyless[topic] else { return one }
            return (.refused(code), false)
        }
    }

    /// The refusals of those topics whose records would reach a link without their encryption keys.
    private func keylessTopics(among topics: [TopicID], of link: String) -> [TopicID: ErrorCode] {
        let (client, shard) = (context.connection.client, context.connection.shard)
        let (clusterID, copiedKeyNeeds) = (route.head.clusterID, route.head.copiedKeyNeeds)
        guard let copied = copiedKeyNeeds ?? (context.version < Link.keyCopyingFetchVersion ? [] : nil),
            let fence = EncryptedTopicFence(forLink: client, in: clusterID, thatHas: copied, on: shard)
        else { return [:] }
        func refusing(_ topics: Set<TopicID>, with code: ErrorCode) -> [TopicID: ErrorCode] {
            Dictionary(uniqueKeysWithValues: topics.map { ($0, code) })
        }
        guard let withheld = fence.withheld(of: topics) else { return refusing(Set(topics), with: .leaderNotAvailable) }
        guard copiedKeyNeeds == nil else { return refusing(withheld, with: .resourceNotFound) }
        if let name = withheld.compactMap({ shard.image.topic($0)?.name }).min() {
            shard.logger.warning(
                "link '\(link)' gets no records of \(name), because its release does not copy their encryption keys",
                limitedBy: "link without keys")
        }
        return refusing(withheld, with: .invalidConfig)
    }
}
