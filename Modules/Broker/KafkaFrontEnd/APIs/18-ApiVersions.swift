// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

struct ApiVersionsHandler {
    let shard: BrokerShard

    /// Tells a client what it may send. Everything in the table of APIs is served.
    func handle(_ request: ApiVersionsRequest, _ context: RequestContext) {
        // KIP-511: software names end up in metrics and listings, so their alphabet is bounded.
        guard context.version < 3 || Self.isSoftwareName(request.clientSoftwareName),
            context.version < 3 || Self.isSoftwareName(request.clientSoftwareVersion)
        else {
            var refusal = ApiVersionsResponse()
            refusal.errorCode = ErrorCode.invalidRequest.rawValue
            return context.respond(refusal)
        }
        context.connection.software = (request.clientSoftwareName, request.clientSoftwareVersion)
        var response = ApiVersionsResponse()
        response.apiKeys = Self.claimedVersions
        let condition = FeatureRange(name: ProduceRequest.conditionFeature, levelMin: 1, levelMax: 1)
        let rpc = FeatureRange(
            name: FeatureLevel.featureName, levelMin: Int16(FeatureLevel.first.rawValue),
            levelMax: Int16(FeatureLevel.current.rawValue))
        response.supportedFeatures = (Features.supported + Features.implied + [condition, rpc]).map { feature in
            var key = ApiVersionsResponse.SupportedFeatureKey()
            key.name = feature.name
            key.minVersion = feature.levelMin
            key.maxVersion = feature.levelMax
            return key
        }
        response.finalizedFeaturesEpoch = shard.imageOffset.rawValue
        response.finalizedFeatures = shard.image.announcedFeatures().map { feature in
            var key = ApiVersionsResponse.FinalizedFeatureKey()
            key.name = feature.name
            key.minVersionLevel = feature.level
            key.maxVersionLevel = feature.level
            return key
        }
        context.respond(response)
    }

    /// Answers an unsupported version of ApiVersions in version 0, with the supported versions (KIP-511).
    func refuseVersion(_ header: RequestHeader, on connection: KafkaConnection, slot: UInt64) {
        let context = RequestContext(
            connection: connection, slot: slot, api: .apiVersions, version: 0, correlationID: header.correlationID,
            clientID: nil, arrival: shard.now, byteCount: 0, rates: nil)
        var response = ApiVersionsResponse()
        response.errorCode = ErrorCode.unsupportedVersion.rawValue
        response.apiKeys = Self.claimedVersions
        context.respond(response)
    }

    private static let claimedVersions = APIKey.allCases.map { key in
        var claim = ApiVersionsResponse.ApiVersion()
        claim.apiKey = key.rawValue
        claim.minVersion = key.advertisedVersions.lowerBound
        claim.maxVersion = key.advertisedVersions.upperBound
        return claim
    }

    private static func isSoftwareName(_ text: String) -> Bool {
        let bytes = Array(text.utf8)
        guard let first = bytes.first, let last = bytes.last, bytes.count <= 255 else { return false }
        return isAlphanumeric(first) && isAlphanumeric(last)
            && bytes.allSatisfy { isAlphanumeric($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: ".") }
    }

    private static func isAlphanumeric(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "a")...UInt8(ascii: "z"):
            true
        default: false
        }
    }
}
