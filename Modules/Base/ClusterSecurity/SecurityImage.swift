// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections
public import Primitives

/// Access rules, roles, credentials, safeguards and revocations as of one offset of the metadata log.
///
/// Like `MetadataImage`, it is a persistent value: a copy costs a few pointers. Only `replay` changes it.
public struct SecurityImage: Equatable, Sendable {
    /// The role of users whose keys are given to other companies or put into web pages. Their right to write a topic
    /// does not include registering its schemas.
    public static let sendersRole = "myelin-senders"
    /// It has no rules, and marks the applications that have no other role: see `isPortalApplication`.
    public static let applicationsRole = "myelin-applications"

    /// The rules indexed by principal, for fast authorization. `subjects` indexes the same rules by resource.
    var rights: PersistentDictionary<Principal, PatternTable<AccessRights>> = [:]
    private(set) var subjects = PatternTable<PersistentDictionary<Principal, AccessRights>>(empty: [:])
    /// The keys of `rights` and of `subjects`.
    private(set) var sortedPrincipals = PersistentSortedSet<Principal>()
    private(set) var sortedPatterns = PersistentSortedSet<ResourcePattern>()
    /// The users that have credentials, identities or roles, and the groups that have roles.
    private var sortedUsers = PersistentSortedSet<Principal>()
    private(set) var ruledGroups = RuledGroups()
    /// By `Principal.groupPrefix`.
    public private(set) var groupProviders: [String: GroupProvider] = [:]
    /// The topic of each bound rule.
    private var bindings: PersistentDictionary<AccessControlEntry, TopicID> = [:]
    public private(set) var expiries = AccessExpiries()
    private var confirmations: PersistentDictionary<AccessControlEntry, ConfirmedMasks> = [:]
    /// One or two for each user and mechanism, oldest first.
    private var credentials: PersistentDictionary<Principal, PersistentDictionary<SaslMechanism, [ScramCredential]>> =
        [:]
    public private(set) var identities = IdentityBindings()
    private(set) var shapes = ScramShapes()
    /// The sorted roles of each member.
    private var roles: PersistentDictionary<Principal, [Principal]> = [:]
    public private(set) var entryCount = 0
    private var maskedEntryCount = 0
    /// The number of rules that make each topic secret.
    private var markedTopics: PersistentDictionary<String, Int> = [:]
    /// Random bytes, the same on all brokers; empty while no user has a credential.
    public private(set) var decoySecret: [UInt8] = []
    /// None is empty.
    private var floors: [ClientIdentity.NodeRole: SecurityFloor] = [:]
    private var revocations: [CertificateID: RevokedCertificate] = [:]

    /// An image without rules or credentials.
    public init() {}

    public var isEmpty: Bool { entryCount == 0 && credentials.isEmpty && identities.isEmpty && roles.isEmpty }

    /// Applies one record. A record that changes nothing is ignored.
    public mutating func replay(_ record: SecurityRecord) {
        switch record {
        case .entryAdded(let entry) where !contains(entry): change(entry, by: 1) { $0.insert(entry) }
        case .entryRemoved(let entry) where contains(entry):
            change(entry, by: -1) { $0.remove(entry) }
            bindings[entry] = nil
            expiries[entry] = nil
            confirmations[entry] = nil
        case .entryAdded, .entryRemoved: break
        case .entryBound(let entry, let topic):
            replay(.entryAdded(entry))
            bindings[entry] = topic
        case .entriesUnbound: bindings = [:]
        case .entryExpirySet(let entry, let expiry): if contains(entry) { expiries[entry] = expiry }
        case .entryMasksConfirmed(let entry, let masks): if contains(entry) { confirmations[entry] = masks }
        case .entryExpiriesCleared: (expiries, confirmations) = (AccessExpiries(), [:])
        case .scramCredentialChanged(let user, let mechanism, let credential):
            setCredentials(credential.map { [$0] }, of: .user(user), mechanism)
        case .scramCredentialAdded(let user, let mechanism, let credential):
            setCredentials(credentials(of: user, mechanism).prefix(1) + [credential], of: .user(user), mechanism)
        case .decoySecretSet(let bytes): decoySecret = bytes
        case .roleGranted(let role, let member):
            guard !isMember(member, of: role) else { return }
            roles[member] = (roles[member, default: []] + [.role(role)]).sorted()
            index(member)
        case .roleRevoked(let role, let member):
            let left = roles[member, default: []].filter { $0 != .role(role) }
            roles[member] = left.isEmpty ? nil : left
            index(member)
        case .floorSet(let floor, let role): floors[role] = floor.isEmpty ? nil : floor
        case .certificateRevoked(let certificate):
            if !hasRevoked(certificate.id) { revocations[certificate.id] = certificate }
        case .identityBound(let identity, let user): bind(identity, to: .user(user))
        case .identityUnbound(let identity): bind(identity, to: nil)
        case .groupProviderSet(let provider, let prefix): groupProviders[prefix] = provider
        }
    }

    /// Removes the rules that are bound to a topic. It is part of replaying the topic's removal.
    package mutating func removeEntries(boundTo topic: TopicID, named name: String) {
        guard hasBoundEntries else { return }
        for entry in entries(AccessFilter(kind: .topic, name: name, match: .literal)) where bindings[entry] == topic {
            replay(.entryRemoved(entry))
        }
    }

    private mutating func setCredentials(_ new: [ScramCredential]?, of user: Principal, _ mechanism: SaslMechanism) {
        shapes.replace(credentials[user]?[mechanism]?.first, with: new?.first, mechanism)
        credentials[user, default: [:]][mechanism] = new
        if credentials[user]?.isEmpty == true { credentials[user] = nil }
        if credentials.isEmpty { decoySecret = [] }
        index(user)
    }

    private mutating func bind(_ identity: ExternalIdentity, to user: Principal?) {
        let former = identities.user(of: identity)
        identities.set(identity, to: user)
        if let former { index(former) }
        if let user { index(user) }
    }

    private mutating func index(_ user: Principal) {
        indexIfGroup(user)
        let canLogIn = credentials[user] != nil || !identities.identities(of: user).isEmpty
        sortedUsers.set(user, isMember: canLogIn || roles[user] != nil)
    }

    private mutating func indexIfGroup(_ principal: Principal) {
        guard principal.kind == .group else { return }
        ruledGroups.set(principal, isMember: rights[principal] != nil || roles[principal] != nil)
    }

    private mutating func change(
        _ entry: AccessControlEntry, by count: Int, _ change: (inout AccessRights) -> Void
    ) {
        let (hadPrincipal, hadPattern) = (rights[entry.principal] != nil, !subjects[entry.pattern].isEmpty)
        change(&rights[entry.principal, default: PatternTable(empty: AccessRights())][entry.pattern])
        let changed = rights[entry.principal]?[entry.pattern]
        subjects[entry.pattern][entry.principal] = changed?.isEmpty == false ? changed : nil
        if rights[entry.principal]?.isEmpty == true { rights[entry.principal] = nil }
        if !hadPrincipal || rights[entry.principal] == nil {
            sortedPrincipals.set(entry.principal, isMember: count > 0)
        }
        if !hadPattern || subjects[entry.pattern].isEmpty { sortedPatterns.set(entry.pattern, isMember: count > 0) }
        indexIfGroup(entry.principal)
        entryCount += count
        if entry.operation == .readMasked { maskedEntryCount += count }
        for topic in entry.secretTopics {
            let markCount = (markedTopics[topic] ?? 0) + count
            markedTopics[topic] = markCount > 0 ? markCount : nil
        }
    }

    // MARK: Questions

    public func contains(_ entry: AccessControlEntry) -> Bool {
        rights[entry.principal]?[entry.pattern].contains(entry) ?? false
    }

    /// The topic that a rule is bound to; nil if the rule applies to every topic that will ever have the name.
    public func topicID(of entry: AccessControlEntry) -> TopicID? { bindings[entry] }

    public var hasBoundEntries: Bool { !bindings.isEmpty }

    /// Nil if the rule lasts whatever masks its topic gets.
    public func confirmedMasks(of entry: AccessControlEntry) -> ConfirmedMasks? { confirmations[entry] }

    /// Whether a time or a mask would end any rule.
    public var hasEndingEntries: Bool { !expiries.isEmpty || !confirmations.isEmpty }

    /// Whether any rule names the operation `readMasked`.
    public var hasMaskedEntries: Bool { maskedEntryCount > 0 }

    /// Whether the resource gives access to passwords, so that a wildcard does not open it. See `SecretTopic`.
    public func isSecret(_ kind: ResourceKind, _ name: String) -> Bool {
        if kind == .group { return name.utf8.starts(with: SecretTopic.workerGroupPrefix.utf8) }
        return kind == .topic && (SecretTopic.isBuiltIn(name) || !markedTopics.isEmpty && markedTopics[name] != nil)
    }

    /// Whether a portal has granted a masked read of the topic. Only a portal binds rules.
    public func hasMaskedPortalGrant(on topic: String) -> Bool {
        hasMaskedEntries
            && entries(AccessFilter(kind: .topic, name: topic, match: .literal, operation: .readMasked))
                .contains { bindings[$0] != nil }
    }

    /// Whether the user is an application of a portal. A derived topic's application has bound rules, and no role.
    /// A link's copies of rules are not bound, so on a standby such an application has `applicationsRole`.
    public func isPortalApplication(_ user: Principal) -> Bool {
        roles[user]?.contains {
            $0.teamOfRole != nil || $0.name == Self.sendersRole || $0.name == Self.applicationsRole
        } == true
            || hasBoundEntries && user != .anonymous
                && entries(AccessFilter(principal: user)).contains { bindings[$0] != nil }
    }

    /// Whether any rule, for any principal, covers a resource.
    func hasEntries(covering name: String, _ kind: ResourceKind) -> Bool {
        subjects.contains(covering: name, kind) { _ in true }
    }

    /// The access rules that a filter picks, sorted.
    ///
    /// - Complexity: O(n log n), where n is the number of rules for the resource or principal that the filter names, or
    ///   of all rules if it names neither.
    public func entries(_ filter: AccessFilter = AccessFilter()) -> [AccessControlEntry] {
        entries(filter, about: patterns(filter)[...])
    }

    /// The rules for `patterns` that the filter picks, in the order of the patterns.
    public func entries(_ filter: AccessFilter, about patterns: ArraySlice<ResourcePattern>) -> [AccessControlEntry] {
        var entries: [AccessControlEntry] = []
        for pattern in patterns {
            let subjects = subjects[pattern]
            for principal in filter.principal.map({ [$0] }) ?? subjects.keys.sorted() {
                guard let rights = subjects[principal] else { continue }
                entries += rights.entries(pattern, principal).filter(filter.picks)
            }
        }
        return entries
    }

    /// A sorted superset of the patterns of the rules that a filter picks.
    public func patterns(_ filter: AccessFilter) -> [ResourcePattern] {
        let patterns: [ResourcePattern]
        if let name = filter.name {
            // This suffices for every kind of match, because a pattern with exactly this name also covers it.
            let kinds = filter.kind.map { [$0] } ?? ResourceKind.allCases
            patterns = kinds.flatMap { subjects.patterns(covering: name, $0) }
        } else if let principal = filter.principal {
            patterns = rights[principal]?.patterns ?? []
        } else {
            patterns = subjects.patterns
        }
        return patterns.sorted()
    }

    /// How many users can log in with SCRAM.
    public var userCount: Int { credentials.count }

    /// Users who can log in with SCRAM, sorted.
    public func users() -> [String] { credentials.keys.sorted().map(\.name) }

    /// The users who can log in or have a role, sorted. They are found only as the caller takes them.
    ///
    /// - Parameter prefixes: Unless it is empty, only the names that begin with one of these are included.
    public func knownUsers(after name: String? = nil, withPrefixes prefixes: [String] = []) -> AnySequence<Principal> {
        known(.user, after: name, withPrefixes: prefixes)
    }

    /// As `knownUsers`, or the groups that have a role.
    public func known(
        _ kind: Principal.Kind, after name: String? = nil, withPrefixes prefixes: [String] = []
    ) -> AnySequence<Principal> {
        let last = name.map { Principal(kind, $0) }
        let beginnings = (prefixes.isEmpty ? [""] : prefixes).map { Principal(kind, $0).description }
        let members = sortedUsers.elements(from: last, withPrefixes: beginnings, name: \.description)
        return AnySequence(members.lazy.drop { $0 == last })
    }

    /// Whether any rule or role names a group.
    public var hasGroups: Bool { !ruledGroups.isEmpty }

    /// The groups that rules or roles name, sorted.
    public var groups: [Principal] { ruledGroups.all.sorted() }

    /// The `Principal.groupPrefix` of each of `groups`, sorted and without repetitions.
    public var groupPrefixes: [String] { ruledGroups.counts.keys.sorted() }

    /// The user's credentials for a mechanism, oldest first.
    public func credentials(of user: String, _ mechanism: SaslMechanism) -> [ScramCredential] {
        credentials[.user(user)]?[mechanism] ?? []
    }

    /// The user's oldest credential for a mechanism.
    public func credential(of user: String, _ mechanism: SaslMechanism) -> ScramCredential? {
        credentials(of: user, mechanism).first
    }

    /// The user's oldest credential for each mechanism, in the order in which `SaslMechanism` declares its cases.
    public func credentials(of user: String) -> [(mechanism: SaslMechanism, credential: ScramCredential)] {
        SaslMechanism.allCases.compactMap { mechanism in
            credential(of: user, mechanism).map { (mechanism, $0) }
        }
    }

    /// Whether the client's password has been replaced or removed since its login, or its external identity would no
    /// longer log in as the same user.
    public func hasEnded(loginOf client: ClientIdentity) -> Bool {
        if let login = client.external {
            return identities.first(among: login.candidates)?.user != login.binding
                || login.binding == nil && refusal(ofUnbound: login, as: client.principal) != nil
        }
        guard let id = client.credential else { return false }
        return credentials[client.principal]?.values.joined().contains { $0.id == id } != true
    }

    /// Why an identity without a binding may not log in under its own name; nil if it may.
    func refusal(ofUnbound login: ExternalLogin, as user: Principal) -> SaslRefusal? {
        // Certificates that are told apart by their URI names often share one subject.
        if identities.hasURI(among: login.candidates) { return .boundToOtherCA }
        return !login.candidates.isEmpty && isPortalApplication(user) ? .reservedName : nil
    }

    /// The roles of a user, sorted.
    public func roles(of member: Principal) -> [String] { roles[member]?.map(\.name) ?? [] }

    public func isMember(_ member: Principal, of role: String) -> Bool { roles[member]?.contains(.role(role)) ?? false }

    /// Each member with its roles, sorted by member.
    public func roleMembers() -> [(member: Principal, roles: [String])] {
        roles.keys.sorted().map { ($0, roles(of: $0)) }
    }

    /// The principals that have rules or roles, in no order.
    package var principals: Set<Principal> { Set(rights.keys).union(roles.keys) }

    /// Whether a principal has other rules or roles here than in another image.
    package func hasOtherAccess(of principal: Principal, than other: SecurityImage) -> Bool {
        rights[principal] != other.rights[principal] || roles[principal] != other.roles[principal]
    }

    /// What the cluster remembers of the security settings of a role's nodes.
    public func floor(of role: ClientIdentity.NodeRole) -> SecurityFloor { floors[role] ?? SecurityFloor() }

    public var requiresSafeguards: Bool { floors.values.contains { !$0.required.isEmpty } }

    public var revocationCount: Int { revocations.count }

    public func hasRevoked(_ certificate: CertificateID) -> Bool { revocations[certificate] != nil }

    /// Sorted by issuer and serial number.
    public func revokedCertificates() -> [RevokedCertificate] { revocations.values.sorted { $0.id < $1.id } }

    /// The records that rebuild this image from an empty one: decoy secret, credentials, roles, rules, floors,
    /// revocations, identities, the providers of groups.
    public func records() -> [SecurityRecord] {
        let logins = users().flatMap { user in
            SaslMechanism.scram.flatMap { SecurityRecord.setting(credentials(of: user, $0), of: user, $0) }
        }
        let grants = roleMembers().flatMap { member, roles in
            roles.map { SecurityRecord.roleGranted($0, to: member) }
        }
        let rules = entries().flatMap { entry -> [SecurityRecord] in
            let added = bindings[entry].map { SecurityRecord.entryBound(entry, to: $0) } ?? .entryAdded(entry)
            let expiry = expiries[entry].map { SecurityRecord.entryExpirySet(entry, $0) }
            let masks = confirmations[entry].map { SecurityRecord.entryMasksConfirmed(entry, $0) }
            return [added, expiry, masks].compactMap(\.self)
        }
        let secret = decoySecret.isEmpty ? [] : [SecurityRecord.decoySecretSet(decoySecret)]
        let remembered = ClientIdentity.NodeRole.allCases.compactMap { role in
            floors[role].map { SecurityRecord.floorSet($0, of: role) }
        }
        let revoked = revokedCertificates().map(SecurityRecord.certificateRevoked)
        let bound = identities.all().map { SecurityRecord.identityBound($0, user: $1.name) }
        let providers = groupProviders.keys.sorted().map {
            SecurityRecord.groupProviderSet(groupProviders[$0], prefix: $0)
        }
        return Array([secret, logins, grants, rules, remembered, revoked, bound, providers].joined())
    }
}
