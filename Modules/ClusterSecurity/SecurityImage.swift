// SPDX-License-Identifier: Apache-2.0

internal import HashTreeCollections

/// Access rules, roles and credentials as of one offset of the metadata log.
///
/// Like `MetadataImage`, it is a persistent value: a copy costs a few pointers. Only `replay` changes it.
public struct SecurityImage: Equatable, Sendable {
    /// The rules indexed by principal, for fast authorization. `subjects` indexes the same rules by resource.
    var rights: TreeDictionary<Principal, PatternTable<AccessRights>> = [:]
    private var subjects = PatternTable<TreeDictionary<Principal, AccessRights>>(empty: [:])
    private var credentials: TreeDictionary<String, TreeDictionary<SaslMechanism, ScramCredential>> = [:]
    private(set) var shapes = ScramShapes()
    /// The sorted role names of each member.
    private var roles: TreeDictionary<Principal, [String]> = [:]
    public private(set) var entryCount = 0
    /// Random bytes, the same on all brokers; empty while no user has a credential.
    public private(set) var decoySecret: [UInt8] = []

    /// An image without rules or credentials.
    public init() {}

    public var isEmpty: Bool { entryCount == 0 && credentials.isEmpty && roles.isEmpty }

    /// Applies one record. A record that changes nothing is ignored.
    public mutating func replay(_ record: SecurityRecord) {
        switch record {
        case .entryAdded(let entry) where !contains(entry): change(entry, by: 1) { $0.insert(entry) }
        case .entryRemoved(let entry) where contains(entry): change(entry, by: -1) { $0.remove(entry) }
        case .entryAdded, .entryRemoved: break
        case .scramCredentialChanged(let user, let mechanism, let credential):
            shapes.replace(credentials[user]?[mechanism], with: credential, mechanism)
            credentials[user, default: [:]][mechanism] = credential
            if credentials[user]?.isEmpty == true { credentials[user] = nil }
            if credentials.isEmpty { decoySecret = [] }
        case .decoySecretSet(let bytes): decoySecret = bytes
        case .roleGranted(let role, let member):
            var names = roles[member] ?? []
            guard !names.contains(role) else { return }
            names.insert(role, at: names.firstIndex { $0 > role } ?? names.count)
            roles[member] = names
        case .roleRevoked(let role, let member):
            let names = (roles[member] ?? []).filter { $0 != role }
            roles[member] = names.isEmpty ? nil : names
        }
    }

    private mutating func change(
        _ entry: AccessControlEntry, by count: Int, _ change: (inout AccessRights) -> Void
    ) {
        change(&rights[entry.principal, default: PatternTable(empty: AccessRights())][entry.pattern])
        let changed = rights[entry.principal]?[entry.pattern]
        subjects[entry.pattern][entry.principal] = changed?.isEmpty == false ? changed : nil
        if rights[entry.principal]?.isEmpty == true { rights[entry.principal] = nil }
        entryCount += count
    }

    // MARK: Questions

    public func contains(_ entry: AccessControlEntry) -> Bool {
        rights[entry.principal]?[entry.pattern].contains(entry) ?? false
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
    public func users() -> [String] { credentials.keys.sorted() }

    public func credential(of user: String, _ mechanism: SaslMechanism) -> ScramCredential? {
        credentials[user]?[mechanism]
    }

    /// The user's credentials, in the order in which `SaslMechanism` declares its cases.
    public func credentials(of user: String) -> [(mechanism: SaslMechanism, credential: ScramCredential)] {
        SaslMechanism.allCases.compactMap { mechanism in
            credential(of: user, mechanism).map { (mechanism, $0) }
        }
    }

    /// The roles of a user, sorted.
    public func roles(of member: Principal) -> [String] { roles[member] ?? [] }

    /// Each member with its roles, sorted by member.
    public func roleMembers() -> [(member: Principal, roles: [String])] {
        roles.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
    }

    /// The records that rebuild this image from an empty one: decoy secret, credentials, roles, rules.
    public func records() -> [SecurityRecord] {
        let logins = users().flatMap { user in
            credentials(of: user).map { SecurityRecord.scramCredentialChanged(user: user, $0.mechanism, $0.credential) }
        }
        let grants = roleMembers().flatMap { member, roles in
            roles.map { SecurityRecord.roleGranted($0, to: member) }
        }
        let secret = decoySecret.isEmpty ? [] : [SecurityRecord.decoySecretSet(decoySecret)]
        return secret + logins + grants + entries().map { .entryAdded($0) }
    }
}
