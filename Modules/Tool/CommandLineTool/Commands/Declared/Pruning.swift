// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Tenancy

/// Finds what `--prune` removes: the grants, identities, applications, members, webhooks and alert rules that the files
/// of a tenant no longer name.
///
/// Only the tenants in the list `tenants` are pruned, and only of what `myelin export` would write for them.
struct Pruning {
    private let comparison: Comparison
    private let declared: DeclaredState
    private let known: KnownState
    private let declaredAccess: Set<String>
    /// Includes the applications that only an entry of `access` names.
    private let declaredApplications: Set<String>

    init(_ comparison: Comparison) {
        self.comparison = comparison
        declared = comparison.declared
        known = comparison.known
        declaredAccess = Set(declared.access.map { "\($0)" })
        let applications = declared.applications.map(\.name) + declared.access.map(\.application)
        declaredApplications = Set(applications.map { "\($0)" })
    }

    /// The removals in order. Members come last, since the other removals may need their role.
    func removals(noting failures: inout Failures) -> [Change] {
        if declared.tenants.isEmpty {
            failures.add(
                Failure.usage(
                    "the files list no tenant, so --prune cannot tell what they are meant to cover",
                    advice: ["Check that the files are complete, and list the team under 'tenants'."]))
        }
        return [ofFeatures, grants, identities, applications, members].flatMap {
            failures.each(of: declared.tenants, $0).joined()
        }
    }

    /// A warning for each tenant whose applications or grants the files name without listing it.
    var uncoveredTenants: [String] {
        let named = declared.applications.map(\.name) + declared.access.map(\.application)
        return Set(named.map(\.tenant)).subtracting(declared.tenants.map(\.name)).sorted().map {
            "--prune removes no grant or application of \($0), because 'tenants' does not list it."
        }
    }

    /// In the reverse order of their creation.
    private func ofFeatures(of tenant: DeclaredState.Tenant) throws -> [Change] {
        try declared.features.reversed().flatMap { try $0.removals(of: tenant.name, at: tenant.place, in: comparison) }
    }

    /// The grants that the tenant holds. Open requests go too, or a later approval would grant what no file names.
    private func grants(of tenant: DeclaredState.Tenant) throws -> [Change] {
        let applications = declarableApplications(of: tenant)
        let surplus = (known.tenants[tenant.name]?.requests ?? [])
            .filter { $0.application.map(applications.contains) == true && $0.operation != nil }
            .filter { !declaredAccess.contains($0.subject) }
            .sorted { $0.subject < $1.subject }
        if !surplus.isEmpty { try comparison.check(.developer, in: tenant.name, at: tenant.place) }
        let body = Restriction(reason: "The files of \(tenant.name) do not declare it.", afterNotice: nil)
        return surplus.map {
            Change(
                action: .remove, subject: $0.subject, call: PortalCall(RequestEndpoints.revoke, $0.id, body: body),
                place: tenant.place, notes: $0.state == .open ? ["withdraws request \($0.id)"] : [])
        }
    }

    /// Those of the applications that stay under `applications`, with the open requests for more.
    private func identities(of tenant: DeclaredState.Tenant) throws -> [Change] {
        let named = Set(comparison.declaredIdentities)
        let surplus = declared.applications.filter { $0.name.tenant == tenant.name }
            .flatMap { known.tenants[tenant.name]?.applications["\($0.name)"]?.identities ?? [] }
            .filter { !named.contains($0.external.subject(of: $0.application)) }
        if !surplus.isEmpty { try comparison.check(.developer, in: tenant.name, at: tenant.place) }
        return surplus.map { identity in
            let subject = identity.external.subject(of: identity.application)
            if let request = identity.request {
                let withdrawal = PortalCall(
                    RequestEndpoints.revoke, request, body: Restriction(reason: nil, afterNotice: nil))
                return Change(
                    action: .remove, subject: subject, call: withdrawal, place: tenant.place,
                    notes: ["withdraws request \(request)"])
            }
            let end = PortalCall(
                IdentityEndpoints.end, identity.application, "\(identity.number ?? 0)",
                query: ["environment": known.environment])
            return Change(
                action: .remove, subject: subject, call: end, place: tenant.place,
                notes: ["its clients can no longer log in"])
        }
    }

    private func applications(of tenant: DeclaredState.Tenant) throws -> [Change] {
        let names = declarableApplications(of: tenant).subtracting(declaredApplications).sorted()
        if !names.isEmpty { try comparison.check(.admin, in: tenant.name, at: tenant.place) }
        return names.map {
            Change(
                action: .remove, subject: "application \($0)",
                call: PortalCall(ApplicationEndpoints.deleteApplication, $0, query: ["environment": known.environment]),
                place: tenant.place, notes: ["its clients can no longer log in"])
        }
    }

    /// Leaves out the applications of connectors and derived topics, which come and go with those.
    private func declarableApplications(of tenant: DeclaredState.Tenant) -> Set<String> {
        guard let present = known.tenants[tenant.name] else { return [] }
        return Set(present.applications.filter { $0.value.state != .removing }.keys)
            .subtracting(present.impliedApplications)
    }

    /// A tenant without the field `members` keeps them all, because a pipeline's token cannot manage members.
    private func members(of tenant: DeclaredState.Tenant) throws -> [Change] {
        guard tenant.listsMembers, let present = known.tenants[tenant.name]?.members else { return [] }
        let named = Set(tenant.members.map(\.name) + [Account.nodeAddress])
        let leavers = present.map(\.email).filter { !named.contains($0) }
        guard let first = leavers.first else { return [] }
        try comparison.checkIsPerson(to: "remove member \(first)", at: tenant.place)
        try comparison.check(.admin, in: tenant.name, at: tenant.place)
        let invited = Set(present.filter { $0.standing == .invited }.map(\.email))
        guard tenant.members.contains(where: { $0.role == .admin && !invited.contains($0.name) }) else {
            throw comparison.impossible(
                tenant.place, "tenant '\(tenant.name)' would have no administrator",
                advice: "List one under 'members'. An invited address does not count yet.")
        }
        return leavers.map {
            var change = Change(
                action: .remove, subject: "member \($0) of \(tenant.name)",
                call: PortalCall(TenantEndpoints.removeMember, tenant.name, $0), place: tenant.place)
            change.endsOwnRole = $0 == known.account.email || Rehearsal.isGroup($0)
            return change
        }
    }

    // MARK: Signs of damaged files

    /// Up to this many removals from one tenant pass for an ordinary edit, if the files still name something of it.
    private static let ordinaryRemovalCountMax = 3

    /// Why the removals may come from a damaged file and not from an edit. `--yes` does not confirm such removals.
    func doubts(about changes: [Change]) -> [String] {
        let removals = changes.filter { $0.action == .remove }
        guard !removals.isEmpty else { return [] }
        return declared.damage + misspellings(in: changes) + excesses
    }

    private func misspellings(in changes: [Change]) -> [String] {
        let removed = Dictionary(grouping: changes.filter { $0.action == .remove }.map(\.subject), by: \.count)
        return changes.filter { [.create, .ask].contains($0.action) }.compactMap { change in
            let candidates = (-2...2).flatMap { removed[change.subject.count + $0] ?? [] }
            return candidates.first { Self.areAlike($0, change.subject) }
                .map { "'\(change.subject)' may be a misspelling of '\($0)'." }
        }
    }

    /// Whether the two texts differ only in one stretch of at most two characters.
    private static func areAlike(_ left: String, _ right: String) -> Bool {
        let head = zip(left, right).prefix { $0 == $1 }.count
        let tail = zip(left.dropFirst(head).reversed(), right.dropFirst(head).reversed()).prefix { $0 == $1 }.count
        return max(left.count, right.count) - head - tail <= 2
    }

    private var excesses: [String] {
        let kept = Dictionary(
            grouping: declared.applications.map(\.name) + declared.access.map(\.application), by: \.tenant)
        let withTopics = Set(declared.topics.map(\.owner))
        return declared.tenants.compactMap { tenant in
            let lostCount = [grants, applications].compactMap { try? $0(tenant) }.joined().count
            let (featureCount, isNamed) = (
                (try? ofFeatures(of: tenant))?.count ?? 0,
                declared.features.flatMap(\.items).contains { $0.tenant == tenant.name }
            )
            if featureCount > Self.ordinaryRemovalCountMax, !isNamed {
                return "The files name none of the alert rules and webhooks of \(tenant.name)."
            }
            let keptCount = kept[tenant.name]?.count ?? 0
            let lacksTopics =
                known.tenants[tenant.name]?.declarableTopics.isEmpty == false && !withTopics.contains(tenant.name)
            if lostCount > 0, lacksTopics { return "The files name none of the topics of \(tenant.name)." }
            let allowedCount = keptCount > 0 || withTopics.contains(tenant.name) ? Self.ordinaryRemovalCountMax : 1
            guard lostCount > max(allowedCount, keptCount) else { return nil }
            return "Tenant \(tenant.name) would lose more grants and applications than it keeps."
        }
    }
}
