// SPDX-License-Identifier: Apache-2.0

internal import KafkaAdminProtocol
internal import KafkaFrontEnd
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

struct DescribeClientQuotasHandler {
    let shard: BrokerShard

    /// Lists the quotas as they are configured (KIP-546). It does not work out which one applies to a client.
    func handle(_ request: DescribeClientQuotasRequest, _ context: RequestContext) {
        var response = DescribeClientQuotasResponse()
        response.errorMessage = nil
        do throws(QuotaFilterRefusal) {
            let filter = try QuotaFilter(request)
            response.entries = shard.image.quotas().filter { filter.matches($0.entity) }.map { entity, limits in
                var entry = DescribeClientQuotasResponse.EntryData()
                entry.entity = entity.kafkaParts.map { type, name in
                    var part = DescribeClientQuotasResponse.EntityData()
                    (part.entityType, part.entityName) = (type.rawValue, name)
                    return part
                }
                entry.values = limits.map { key, limit in
                    var value = DescribeClientQuotasResponse.ValueData()
                    (value.key, value.value) = (key.rawValue, limit)
                    return value
                }
                return entry
            }
        } catch {
            response.errorCode = error.kafkaCode.rawValue
            response.errorMessage = error.description
            response.entries = nil
        }
        context.respond(response)
    }
}

/// Why quotas are not shown.
enum QuotaFilterRefusal: Error, Equatable {
    case unknownType(String)
    case duplicateType(QuotaEntityType)
    /// The filter combines an address with a user or a client id.
    case mixedTypes
    /// The match type is not 0 (exact), 1 (default) or 2 (any).
    case invalidMatch(Int8)
    case missingName(QuotaEntityType)
}

extension QuotaFilter {
    init(_ request: DescribeClientQuotasRequest) throws(QuotaFilterRefusal) {
        self.init(isStrict: request.strict)
        for component in request.components {
            guard let type = QuotaEntityType(rawValue: component.entityType) else {
                throw .unknownType(component.entityType)
            }
            let condition = try Condition(component, of: type)
            let path: WritableKeyPath<QuotaFilter, Condition?> =
                switch type {
                case .user: \.user
                case .clientID: \.clientID
                case .address: \.address
                }
            guard self[keyPath: path] == nil else { throw .duplicateType(type) }
            self[keyPath: path] = condition
        }
        guard address == nil || (user == nil && clientID == nil) else { throw .mixedTypes }
    }
}

extension QuotaFilter.Condition {
    fileprivate init(
        _ component: DescribeClientQuotasRequest.ComponentData, of type: QuotaEntityType
    ) throws(QuotaFilterRefusal) {
        switch component.matchType {
        case 0:
            guard let name = component.match else { throw .missingName(type) }
            self = .equals(.named(name))
        case 1: self = .equals(.byDefault)
        case 2: self = .present
        default: throw .invalidMatch(component.matchType)
        }
    }
}

extension QuotaEntity {
    /// The entity's parts in Kafka's form: a type and a name, where a nil name means the default.
    var kafkaParts: [(type: QuotaEntityType, name: String?)] {
        zip(QuotaEntityType.allCases, [user, clientID, address]).compactMap { type, part in
            switch part {
            case .named(let name): (type, name)
            case .byDefault: (type, nil)
            case nil: nil
            }
        }
    }

    /// - Throws: If a type is unknown or appears twice.
    init(kafkaParts parts: [(type: String, name: String?)]) throws(QuotaFilterRefusal) {
        self.init()
        for (text, name) in parts {
            guard let type = QuotaEntityType(rawValue: text) else { throw .unknownType(text) }
            let path: WritableKeyPath<QuotaEntity, Part?> =
                switch type {
                case .user: \.user
                case .clientID: \.clientID
                case .address: \.address
                }
            guard self[keyPath: path] == nil else { throw .duplicateType(type) }
            self[keyPath: path] = name.map { .named($0) } ?? .byDefault
        }
    }
}
