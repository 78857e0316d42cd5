// SPDX-License-Identifier: Apache-2.0

internal import Metadata
public import Primitives
internal import Settings

public enum AlterQuotaRefusal: Error, Hashable, Sendable, Codable {
    /// Neither a user nor a client id nor an address is given.
    case emptyEntity
    /// A name is empty or too long.
    case emptyName
    /// An address or a tenant cannot be combined with anything else.
    case mixedEntity
    /// Addresses must be numeric, because a name may later resolve to another machine.
    case notAnAddress(String)
    /// No topic could belong to a tenant of this name.
    case notATenant(String)
    /// No quota has this name.
    case unknownKey(String)
    /// This kind of entity cannot have the quota.
    case keyNotOfEntity(QuotaKey)
    /// A quota is a finite number above 0; bytes, partitions and connections are whole numbers.
    case invalidLimit(QuotaKey)
    /// The request changes one quota twice.
    case duplicateKey(QuotaKey)
    case tooManyEntities(countMax: Int)
}

/// Sets and removes quotas of clients (KIP-546) and tenants. Each entity succeeds or is refused as a whole.
public struct AlterClientQuotas: ControllerCommand {
    public static var name: String { "AlterClientQuotas" }
    /// The maximum number of entities with quotas. Each pair of user and client id counts as one.
    public static let entityCountMax = 10_000
    /// The longest name, in UTF-8 bytes; the same limit as for the principals and client ids that it is matched with.
    public static let nameByteCountMax = 1_024

    public struct Change: Hashable, Sendable, Codable {
        /// The key as the client sent it. `QuotaKey` lists the known ones.
        public var key: String
        /// nil removes the quota. Removing one that is not set is not an error.
        public var limit: Double?

        public init(_ key: String, limit: Double?) {
            self.key = key
            self.limit = limit
        }
    }

    public struct Alteration: Hashable, Sendable, Codable {
        public var entity: QuotaEntity
        public var changes: [Change]

        public init(_ entity: QuotaEntity, _ changes: [Change]) {
            self.entity = entity
            self.changes = changes
        }
    }

    public var alterations: [Alteration]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(_ alterations: [Alteration], validateOnly: Bool = false) {
        self.alterations = alterations
        self.validateOnly = validateOnly
    }

    /// The results, in request order.
    public typealias Outcome = [Result<Done, AlterQuotaRefusal>]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let outcome = alterations.map { alteration in
            Result { () throws(AlterQuotaRefusal) in
                for record in try alteration.records(on: draft.image) { draft.add(record) }
                return Done()
            }
        }
        return Decision(outcome, records: validateOnly ? [] : draft.records)
    }
}

extension AlterClientQuotas.Alteration {
    fileprivate func records(on image: MetadataImage) throws(AlterQuotaRefusal) -> [MetadataRecord] {
        let entity = try checkedEntity(on: image)
        var seen: Set<QuotaKey> = []
        var records: [MetadataRecord] = []
        for change in changes {
            let key = try checked(change)
            guard seen.insert(key).inserted else { throw .duplicateKey(key) }
            guard image.quota(key, of: entity) != change.limit else { continue }
            records.append(.clientQuotaChanged(entity, key, limit: change.limit))
        }
        let isNew = !image.hasQuotas(entity) && changes.contains { $0.limit != nil }
        guard !isNew || image.quotaEntityCount < AlterClientQuotas.entityCountMax else {
            throw .tooManyEntities(countMax: AlterClientQuotas.entityCountMax)
        }
        return records
    }

    /// The entity with its address in canonical form. An entity that is already stored in another form keeps that form.
    private func checkedEntity(on image: MetadataImage) throws(AlterQuotaRefusal) -> QuotaEntity {
        let parts = [entity.user, entity.clientID, entity.address].compactMap { $0 }
        if let tenant = entity.tenant {
            guard parts.isEmpty else { throw .mixedEntity }
            guard TopicName.problem(of: tenant) == nil, !tenant.contains(".") else { throw .notATenant(tenant) }
            return entity
        }
        guard !parts.isEmpty else { throw .emptyEntity }
        for case .named(let name) in parts
        where name.isEmpty || name.utf8.count > AlterClientQuotas.nameByteCountMax { throw .emptyName }
        guard entity.address == nil || parts.count == 1 else { throw .mixedEntity }
        guard case .named(let text) = entity.address else { return entity }
        guard let address = NumericAddress.canonical(text) else { throw .notAnAddress(text) }
        return image.hasQuotas(entity) ? entity : QuotaEntity(address: .named(address))
    }

    private func checked(_ change: AlterClientQuotas.Change) throws(AlterQuotaRefusal) -> QuotaKey {
        guard let key = QuotaKey(rawValue: change.key) else { throw .unknownKey(change.key) }
        let keys: [QuotaKey] =
            if entity.tenant != nil {
                QuotaKey.ofTenants
            } else if entity.address != nil {
                [.connectionCreationRate]
            } else {
                QuotaKey.ofClients
            }
        guard keys.contains(key) else { throw .keyNotOfEntity(key) }
        guard let limit = change.limit else { return key }
        guard limit.isFinite, limit > 0, limit <= Double(Int64.max) else { throw .invalidLimit(key) }
        switch key {
        case .producerByteRate, .consumerByteRate, .connectionCreationRate, .storageBytes, .tieredBytes,
            .partitionCount:
            guard limit.rounded() == limit else { throw .invalidLimit(key) }
        case .requestPercentage, .controllerMutationRate: break
        }
        return key
    }
}
