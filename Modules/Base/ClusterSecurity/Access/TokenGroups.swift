// SPDX-License-Identifier: Apache-2.0

internal import PersistentCollections

extension Principal {
    /// A source lists each deny rule of a role that has groups to a cluster link a second time, with this prefix and
    /// the role's name as its principal. The link, also one of 0.6.0, learns from it that groups must follow before
    /// it copies the allow rules that the deny may restrict.
    public static let groupsInRolePrefix = "GroupsInRole:"

    /// An issuer's name has no colon, so the first separator in a group's name ends it.
    private static let issuerSeparator = "::"

    /// The principal of an issuer's group: `Group:ISSUER::NAME`. The first issuer's groups are plain `Group:NAME`, as
    /// in Confluent and Redpanda, unless the name has the separator and could pass for another issuer's.
    public static func group(_ name: String, of issuer: String, isFirst: Bool) -> Principal {
        let plain = Principal.group(name)
        return isFirst && plain.issuerOfGroup == nil ? plain : .group(issuer + issuerSeparator + name)
    }

    /// These stand in for the groups of a token that does not list them all. Such a client gets the deny rules of all
    /// its issuer's groups, and the allow rules of none.
    public static func unknownGroups(of issuer: String, isFirst: Bool) -> [Principal] {
        (isFirst ? [.group("*")] : []) + [.group(issuer + issuerSeparator + "*")]
    }

    /// Whether it is one of `unknownGroups`, which no rule or role can name.
    public var isUnknownGroups: Bool {
        kind == .group && name.utf8.last == UInt8(ascii: "*") && name == groupPrefix + "*"
    }

    /// Whether a token of this issuer can name the group.
    public func isGroup(of issuer: String, isFirst: Bool) -> Bool {
        let own = String(decoding: name.utf8.dropFirst(groupPrefix.utf8.count), as: UTF8.self)
        return self == .group(own, of: issuer, isFirst: isFirst)
    }

    /// The issuer that a group's name begins with; nil for a plain name, which is the first issuer's.
    public var issuerOfGroup: String? {
        Array(name.utf8).firstRange(of: Array(Self.issuerSeparator.utf8)).map {
            String(decoding: name.utf8.prefix($0.lowerBound), as: UTF8.self)
        }
    }

    /// `issuerOfGroup` with its separator; empty for a plain name.
    public var groupPrefix: String { issuerOfGroup.map { $0 + Self.issuerSeparator } ?? "" }
}

/// The groups that have rules or roles.
struct RuledGroups: Equatable, Sendable {
    private var members: PersistentDictionary<Principal, Bool> = [:]
    /// Tells this set from any other within the process, also after a snapshot has replaced the image.
    private(set) var fingerprint = 0
    /// The number of groups with each `Principal.groupPrefix`. None is 0.
    private(set) var counts: [String: Int] = [:]

    var all: [Principal] { Array(members.keys) }
    var isEmpty: Bool { members.isEmpty }

    func contains(_ group: Principal) -> Bool { members[group] != nil }

    mutating func set(_ group: Principal, isMember: Bool) {
        guard contains(group) != isMember else { return }
        members[group] = isMember ? true : nil
        fingerprint ^= group.hashValue
        let prefix = group.groupPrefix
        counts[prefix, default: 0] += isMember ? 1 : -1
        if counts[prefix] == 0 { counts[prefix] = nil }
    }
}

/// The few of a client's groups that can decide a request. A token may name hundreds.
struct GroupSelection: Hashable, Sendable {
    let groups: [Principal]
    /// The `RuledGroups.fingerprint` of the image that they were selected for.
    var fingerprint = 0
}

extension ClientIdentity {
    /// The client's groups, without those that `Authorizer.selectGroups` has left out. A broker that acts for another
    /// broker's client sets them.
    public var groups: [Principal] {
        get { selectedGroups?.groups ?? external?.groups ?? [] }
        set { selectedGroups = newValue.isEmpty ? nil : GroupSelection(groups: newValue) }
    }
}

extension Authorizer {
    /// Caches in `client` which of its groups can decide a request. A cache that the image has outdated is ignored.
    public func selectGroups(of client: inout ClientIdentity) {
        guard client.external?.groups.isEmpty == false else { return }
        client.selectedGroups = GroupSelection(groups: groups(of: client), fingerprint: image.ruledGroups.fingerprint)
    }

    /// The client's groups that can decide a request.
    func groups(of client: ClientIdentity) -> [Principal] {
        guard let login = client.external else { return client.selectedGroups?.groups ?? [] }
        if let cached = client.selectedGroups, cached.fingerprint == image.ruledGroups.fingerprint {
            return cached.groups
        }
        return login.groups.filter {
            $0.isUnknownGroups ? image.hasGroups : image.ruledGroups.contains($0) || policy.superUsers.contains($0)
        }
    }
}
