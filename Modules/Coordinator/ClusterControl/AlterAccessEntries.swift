// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Metadata
public import Primitives
internal import Settings

/// Adds access rules and removes those that match filters (Kafka's CreateAcls and DeleteAcls).
public struct AlterAccessEntries: ControllerCommand {
    public static var name: String { "AlterAccessEntries" }
    /// The maximum number of rules in the cluster.
    public static let entryCountMax = 500_000
    /// The rules that one request may change, as in Kafka. That many fit one log entry and are decided quickly.
    public static let changeCountMax = 10_000
    /// Each filter without a name and a principal goes through all rules, so a request gets a few such passes.
    private static let examinedCountMax = 4 * entryCountMax

    public var added: [AccessControlEntry]
    /// For each added rule, the topic to bind it to, if any. nil binds none.
    public var topicIDs: [TopicID?]?
    /// For each added rule, its end or none. If the list is nil, a rule that exists keeps its end, because Kafka's
    /// clients cannot see it.
    public var expiries: [AccessExpiry?]?
    /// Likewise, the masks that each added rule is confirmed for. Only a full read that could expire has any.
    public var confirmedMasks: [ConfirmedMasks?]?
    public var removed: [AccessFilter]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(
        adding added: [AccessControlEntry] = [], boundTo topicIDs: [TopicID?]? = nil,
        until expiries: [AccessExpiry?]? = nil, confirmedFor confirmedMasks: [ConfirmedMasks?]? = nil,
        removing removed: [AccessFilter] = [], validateOnly: Bool = false
    ) {
        self.added = added
        self.topicIDs = topicIDs
        self.expiries = expiries
        self.confirmedMasks = confirmedMasks
        self.removed = removed
        self.validateOnly = validateOnly
    }

    /// The results, in request order.
    public struct Outcome: Hashable, Sendable, Codable {
        public var added: [Result<Done, AccessRefusal>]
        /// The rules that each filter matched.
        public var removed: [Result<[AccessControlEntry], AccessRefusal>]
    }

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        var draft = Draft(state)
        let added = added.enumerated().map { place, entry in
            Result { () throws(AccessRefusal) in
                let expiry = expiries.map { $0.dropFirst(place).first ?? nil } ?? draft.image.security.expiries[entry]
                let masks =
                    confirmedMasks.map { $0.dropFirst(place).first ?? nil }
                    ?? draft.image.security.confirmedMasks(of: entry)
                try draft.add(
                    entry, boundTo: topicIDs?.dropFirst(place).first ?? nil, until: expiry, confirmedFor: masks,
                    at: state.time)
                return Done()
            }
        }
        let present = draft.image.security
        var examinedCount = 0
        let removed = removed.map { filter in
            Result { () throws(AccessRefusal) in
                guard examinedCount <= Self.examinedCountMax else { throw .tooManyFilters }
                let wider = AccessFilter(name: filter.name, match: .covering, principal: filter.principal)
                let examined = present.entries(wider)
                examinedCount += examined.count
                let picked = examined.filter(filter.picks)
                // An earlier filter may already have removed some of them.
                try draft.change(picked.filter(draft.image.security.contains).map { .entryRemoved($0) })
                return picked
            }
        }
        let outcome = Outcome(added: added, removed: removed)
        return validateOnly ? Decision(outcome) : Decision(outcome, draft)
    }
}

extension Draft {
    /// A rule that is already bound stays so, because Kafka's clients cannot see the binding and would undo it.
    fileprivate mutating func add(
        _ entry: AccessControlEntry, boundTo topic: TopicID?, until expiry: AccessExpiry?,
        confirmedFor masks: ConfirmedMasks?, at now: Timestamp
    ) throws(AccessRefusal) {
        try entry.check(on: image)
        if let topic { try entry.check(binding: topic, on: image) }
        guard expiry == nil || entry.canExpire else { throw .cannotExpire }
        guard masks == nil || entry.canExpire && entry.operation == .read else { throw .cannotExpire }
        var changes: [SecurityRecord] = []
        if let topic {
            if image.security.topicID(of: entry) != topic { changes.append(.entryBound(entry, to: topic)) }
        } else if !image.security.contains(entry) {
            changes.append(.entryAdded(entry))
        }
        if image.supports(.accessExpiry), image.security.expiries[entry] != expiry {
            changes.append(.entryExpirySet(entry, expiry))
        }
        if image.supports(.accessExpiry), image.security.confirmedMasks(of: entry) != masks {
            changes.append(.entryMasksConfirmed(entry, masks))
        }
        try change(changes)
        if let end = image.security.expiries[entry]?.time, end <= now { expire(entry) }
        guard masks != nil else { return }
        // The sender may not have heard of the topic's latest mask.
        let protection = image.protection(of: entry.pattern.name)
        for record in image.security.records(masking: entry, under: protection) { add(record) }
    }

    fileprivate mutating func change(_ changes: [SecurityRecord]) throws(AccessRefusal) {
        guard records.count + changes.count <= AlterAccessEntries.changeCountMax else {
            throw .tooManyChanges(countMax: AlterAccessEntries.changeCountMax)
        }
        for change in changes { add(.security(change)) }
    }
}

/// Why access rules, roles or credentials were not changed.
public enum AccessRefusal: Error, Hashable, Sendable, Codable {
    /// A resource name must have between 1 and `byteCountMax` bytes.
    case invalidResourceName(byteCountMax: Int)
    /// A rule for the cluster must use the one fixed cluster name.
    case notTheCluster(String)
    /// The operation does not apply to this kind of resource.
    case operationNotOfKind(AccessOperation, ResourceKind)
    /// Hosts must be numeric addresses, because a name may later resolve to another machine.
    case notAnAddress(String)
    /// The name of the user or role is invalid, or a rule would read it as something else.
    case invalidName(String)
    case tooManyEntries(countMax: Int)
    /// One request changes too many rules.
    case tooManyChanges(countMax: Int)
    case tooManyUsers(countMax: Int)
    /// The filters of one request have gone through too many rules.
    case tooManyFilters
    /// The number of iterations is out of range.
    case invalidIterations(Int32)
    case notScram(SaslMechanism)
    /// The salt or keys have the wrong length for the mechanism.
    case malformedCredential
    case unknownCredential(user: String)
    /// The request changes one credential twice.
    case duplicateUser(String)
    /// Only a rule for one topic can be bound.
    case notOneTopic
    /// No topic has both the rule's name and the id.
    case otherTopic(name: String, TopicID)
    case invalidLabel(byteCountMax: Int)
    case unknownLabel(String, user: String)
    /// The user has two credentials for the mechanism already.
    case tooManyCredentials(user: String)
    /// A second credential does not have the salt and iteration count of the first.
    case otherSalt(user: String)
    /// The role is one that the portal keeps, and it would not see a group among the members.
    case roleTakesNoGroups(String)
    /// Only a rule that allows one user something on one topic can have an end.
    case cannotExpire
}

extension AccessControlEntry {
    /// Longest name of a resource, principal or host, in UTF-8 bytes.
    static let nameByteCountMax = 1_024

    fileprivate func check(on image: MetadataImage) throws(AccessRefusal) {
        try checkForm()
        guard image.security.entryCount < AlterAccessEntries.entryCountMax else {
            throw .tooManyEntries(countMax: AlterAccessEntries.entryCountMax)
        }
    }

    /// Refuses a rule that no cluster takes.
    package func checkForm() throws(AccessRefusal) {
        guard (1...Self.nameByteCountMax).contains(pattern.name.utf8.count) else {
            throw .invalidResourceName(byteCountMax: Self.nameByteCountMax)
        }
        if pattern.kind == .cluster, pattern != .cluster { throw .notTheCluster(pattern.name) }
        guard operation == .all || pattern.kind.ruleOperations.contains(operation) else {
            throw .operationNotOfKind(operation, pattern.kind)
        }
        if principal != .everybody, principal != .anonymous { try principal.checkName() }
        guard host == Self.everyHost || NumericAddress.canonical(host) != nil else { throw .notAnAddress(host) }
    }

    fileprivate func check(binding topic: TopicID, on image: MetadataImage) throws(AccessRefusal) {
        guard pattern.kind == .topic, pattern.match == .literal else { throw .notOneTopic }
        guard image.topic(named: pattern.name)?.id == topic else { throw .otherTopic(name: pattern.name, topic) }
    }
}
