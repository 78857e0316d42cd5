// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

/// Raises and lowers feature levels.
struct FeatureService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.featureUpdate) { request, _ in try await featureUpdate(request) }
    }

    func featureUpdate(_ request: Admin.FeatureUpdateRequest) async throws -> Admin.FeatureUpdateResponse {
        try RequestLimits.requireSome(request.updates, "feature")
        let updates = request.updates.map {
            FeatureUpdate(
                name: $0.name, level: Int16(clamping: $0.level),
                direction: request.allowsDowngrade ? .safeDowngrade : .upgrade)
        }
        // The command applies each update separately, so validate first to apply all or none.
        let validated = try await node.command(UpdateFeatures(updates, validateOnly: true))
        try check(validated, updates)
        if !request.validateOnly { try check(try await node.command(UpdateFeatures(updates)), updates) }
        let image = await node.image()
        return .with { $0.features = Features.supported.map { Admin.FeatureInfo($0, in: image) } }
    }

    private func check(_ outcomes: UpdateFeatures.Outcome, _ updates: [FeatureUpdate]) throws(RPCError) {
        for (update, outcome) in zip(updates, outcomes) {
            guard case .failure(let refusal) = outcome else { continue }
            throw RPCError(
                refusal == .unknownFeature(update.name) ? .notFound : .refused, "\(update.name): \(refusal)",
                remedy: "'myelin cluster features' shows the levels.", reason: refusal.kafkaCode.name)
        }
    }
}

extension Admin.FeatureInfo {
    /// The finalized level of a feature, and the range of levels that all brokers support.
    init(_ range: FeatureRange, in image: MetadataImage) {
        // A broker of a release before the previous one cannot be running, and supports no level of this release.
        let features = image.brokers().map(\.features).filter { !Features.isTooOld($0) }
        let ranges = features.compactMap { $0.first { $0.name == range.name } } + [range]
        self = .with {
            $0.name = range.name
            $0.finalizedLevel = Int32(image.featureLevel(range.name))
            $0.supportedLevelMin = ranges.reduce(0) { max($0, Int32($1.levelMin)) }
            $0.supportedLevelMax = ranges.reduce(.max) { min($0, Int32($1.levelMax)) }
        }
    }
}
