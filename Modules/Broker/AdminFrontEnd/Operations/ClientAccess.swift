// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Primitives
internal import WireProtocol

/// A permission that a client needs before its request is handled.
struct AccessNeed: Hashable, Sendable {
    let operation: AccessOperation
    let kind: ResourceKind
    let name: String
    /// A permission on the cluster that is enough as well.
    let clusterAlternative: AccessOperation?
    /// Other permissions on the same resource that are enough as well.
    var alternatives: [AccessOperation] = []
    /// Whether guests need no permission, because the answer tells nothing about teams.
    private(set) var isOpenToGuests = false

    init(_ operation: AccessOperation, _ kind: ResourceKind, _ name: String, orCluster other: AccessOperation? = nil) {
        (self.operation, self.kind, self.name, clusterAlternative) = (operation, kind, name, other)
    }

    static func cluster(_ operation: AccessOperation) -> Self { Self(operation, .cluster, ResourcePattern.clusterName) }

    /// The permission to learn about the nodes, which the tools of guests expect.
    static func nodes(_ operation: AccessOperation) -> Self {
        var need = cluster(operation)
        need.isOpenToGuests = true
        return need
    }

    static func creation(ofTopic name: String) -> Self { Self(.create, .topic, name, orCluster: .create) }

    /// Settings of a topic or group belong to it, all others to the cluster, as in Kafka.
    static func settings(_ operation: AccessOperation, of target: ConfigTarget) -> Self {
        switch target.kind {
        case .topic: Self(operation, .topic, target.name)
        case .group: Self(operation, .group, target.name)
        case .broker where operation == .describeConfigs: .nodes(operation)
        case .broker, .brokerLogger, .clientMetrics, .unknown: .cluster(operation)
        }
    }
}

/// What the client of one request may do.
struct ClientAccess: Sendable {
    let client: ClientIdentity
    /// If nil, every client may do everything.
    let authorizer: Authorizer?

    func allows(_ need: AccessNeed) -> Bool { authorizer?.policy.isRehearsal == true || isGranted(need) }

    /// Whether the ACLs grant `need`, even if they are not enforced yet.
    func isGranted(_ need: AccessNeed) -> Bool {
        guard let authorizer, !authorizer.grants(client, need.operation, need.kind, need.name) else { return true }
        if need.isOpenToGuests, authorizer.isGuest(client) { return true }
        if need.alternatives.contains(where: { authorizer.grants(client, $0, need.kind, need.name) }) { return true }
        return need.clusterAlternative.map { isGranted(.cluster($0)) } ?? false
    }

    /// Removes the groups that a listing does not show to the client.
    func keepListed<Group>(_ groups: inout [Group], _ id: (Group) -> String) {
        if !allows(.cluster(.describe)) { keepDescribable(&groups, .group, id) }
    }

    /// Whether the client may lower a classification, and remove masks and edges of copies.
    var mayWeakenProtection: Bool { allows(.cluster(.alter)) }

    /// Whether the client is exempt from access rules.
    var isUnlimited: Bool { authorizer?.isSuper(client) ?? true }

    func mayDescribe(topic: String) -> Bool { authorizer == nil || allows(AccessNeed(.describe, .topic, topic)) }

    /// Removes the items that the client may not describe.
    func keepDescribable<Item>(_ items: inout [Item], _ kind: ResourceKind, _ name: (Item) -> String) {
        guard authorizer != nil else { return }
        items.removeAll { !allows(AccessNeed(.describe, kind, name($0))) }
    }

    func check(_ needs: [AccessNeed]) throws(RPCError) {
        guard let refused = needs.first(where: { !allows($0) }) else { return }
        throw RPCError(refusing: refused, to: client, isGuest: authorizer?.isGuest(client) == true)
    }
}

extension RPCError {
    /// The error for a missing permission. It does not reveal whether the resource exists.
    fileprivate init(refusing need: AccessNeed, to client: ClientIdentity, isGuest: Bool) {
        let resource = need.kind == .cluster ? "the cluster" : "\(need.kind.word) '\(need.name)'"
        let rule = AccessControlEntry(
            .allow, need.operation, on: ResourcePattern(need.kind, need.name), to: client.principal)
        self.init(
            kafka: need.kind.refusalCode, "\(client.principal) may not \(need.operation.word) \(resource)",
            remedy: isGuest ? Authorizer.adviceToGuests : "An administrator can allow it: \(rule.command)")
    }

    static func loggedOut(_ client: ClientIdentity) -> RPCError {
        RPCError(
            .unauthorized, "\(client.principal) can no longer log in",
            remedy: client.external == nil ? "Log in with a valid password." : "Its binding has changed. Log in again.")
    }
}
