// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives

extension AlterQuotaRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .emptyEntity: "a quota is for a user, a client-id, both, or an ip: none is given"
        case .emptyName:
            "the name of a quota entity must have 1 to \(AlterClientQuotas.nameByteCountMax) bytes; the default has no name"
        case .mixedEntity: "an ip cannot be combined with a user or a client-id, and a tenant with none of them"
        case .notAnAddress(let text): "'\(text)' is not a numeric address such as 192.0.2.7 or 2001:db8::7"
        case .notATenant(let name):
            "'\(name)' is not a valid tenant name: give what its topics' names have before the first dot"
        case .unknownKey(let key):
            "there is no quota '\(key)'; there are \(QuotaKey.allCases.map(\.rawValue).joined(separator: ", "))"
        case .keyNotOfEntity(.connectionCreationRate):
            "\(QuotaKey.connectionCreationRate.rawValue) is a quota of an ip, not of users and client-ids or of a tenant"
        case .keyNotOfEntity(let key) where !QuotaKey.ofClients.contains(key):
            "\(key.rawValue) is a quota of tenants only"
        case .keyNotOfEntity(let key):
            "\(key.rawValue) is a quota of users and client-ids, not of an ip"
                + (QuotaKey.ofTenants.contains(key) ? "" : " or a tenant")
        case .invalidLimit(let key):
            switch key {
            case .producerByteRate, .consumerByteRate, .connectionCreationRate, .storageBytes, .tieredBytes,
                .partitionCount:
                "\(key.rawValue) must be a whole number above 0"
            case .requestPercentage, .controllerMutationRate: "\(key.rawValue) must be a number above 0"
            }
        case .duplicateKey(let key): "\(key.rawValue) is changed more than once"
        case .tooManyEntities(let countMax):
            "there are \(countMax) entities with quotas, which is the limit: use defaults, or remove some"
        }
    }
}
