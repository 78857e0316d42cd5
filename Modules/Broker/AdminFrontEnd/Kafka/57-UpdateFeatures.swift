// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Primitives
internal import Shard

struct UpdateFeaturesHandler {
    let shard: BrokerShard

    /// Raises or lowers levels of features (KIP-584, KIP-778): all of them or none.
    func handle(_ request: UpdateFeaturesRequest, _ context: RequestContext) {
        var updates: [FeatureUpdate] = []
        for update in request.featureUpdates {
            guard let direction = Self.direction(of: update, context) else {
                let problem = "\(update.upgradeType) is not a valid upgrade type"
                return respond(request, context, .invalidRequest, problem, outcomes: [])
            }
            updates.append(
                FeatureUpdate(name: update.feature, level: max(0, update.maxVersionLevel), direction: direction))
        }
        // The command applies each update separately, so validate first to apply all or none.
        shard.command(UpdateFeatures(updates, validateOnly: true)) { validated in
            guard case .success(let outcomes) = validated, outcomes.allSatisfy({ $0.refusal == nil }),
                !request.validateOnly
            else { return respond(request, context, validated) }
            shard.command(UpdateFeatures(updates)) { respond(request, context, $0) }
        }
    }

    /// Version 0 has a flag that allows a downgrade. Later versions have an upgrade type.
    private static func direction(
        of update: UpdateFeaturesRequest.FeatureUpdateKey, _ context: RequestContext
    ) -> FeatureUpdate.Direction? {
        guard context.version >= 1 else { return update.allowDowngrade ? .safeDowngrade : .upgrade }
        switch update.upgradeType {
        case 1: return .upgrade
        case 2: return .safeDowngrade
        case 3: return .unsafeDowngrade
        default: return nil
        }
    }

    private func respond(
        _ request: UpdateFeaturesRequest, _ context: RequestContext,
        _ result: Result<UpdateFeatures.Outcome, SubmitRefusal>
    ) {
        switch result {
        case .failure(let refusal): respond(request, context, refusal.kafkaCode, refusal.description, outcomes: [])
        case .success(let outcomes):
            // Version 2 has no per-feature results, so the first refusal becomes the overall error.
            let refusal = context.version >= 2 ? outcomes.lazy.compactMap { $0.refusal }.first : nil
            respond(request, context, refusal?.kafkaCode ?? .none, refusal?.description, outcomes: outcomes)
        }
    }

    private func respond(
        _ request: UpdateFeaturesRequest, _ context: RequestContext, _ code: ErrorCode, _ message: String?,
        outcomes: UpdateFeatures.Outcome
    ) {
        var response = UpdateFeaturesResponse()
        response.errorCode = code.rawValue
        response.errorMessage = message
        if context.version <= 1 {
            response.results = zip(request.featureUpdates, outcomes).map { update, outcome in
                var result = UpdateFeaturesResponse.UpdatableFeatureResult()
                result.feature = update.feature
                result.errorCode = (outcome.refusal?.kafkaCode ?? .none).rawValue
                result.errorMessage = outcome.refusal?.description
                return result
            }
        }
        context.respond(response)
    }
}
