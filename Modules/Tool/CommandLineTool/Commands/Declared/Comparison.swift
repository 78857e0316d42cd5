// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Primitives
package import Tenancy

/// Compares what files declare with what the portal has.
package struct Comparison {
    let declared: DeclaredState
    package let known: KnownState
    let now: Timestamp
    /// Has the variables and files with secrets. A plan has none, so that it can run where the secrets are not.
    package var secretsContext: CommandEnvironment?
    package var resendsSecrets = false
    /// Whether to remove what the files do not name.
    var prunes = false

    /// The changes in dependency order. Administrators step down last, since the other changes may need their role.
    ///
    /// - Parameter failures: Gets the file and line of each declaration that cannot be applied.
    func changes(noting failures: inout Failures) -> [Change] {
        var all: [Change] = []
        all += failures.each(of: declared.tenants, changes(of:)).joined()
        all += failures.each(of: declared.applications.filter { $0.sender == nil }, change(of:))
        all += failures.each(of: declared.applications, identityChanges).joined()
        failures.attempt(checkIdentitiesAreDistinct)
        all += failures.each(of: declared.topics, change(of:))
        failures.attempt(checkPartitionQuotas)
        all += failures.attempt(schemaChanges) ?? []
        all += failures.each(of: declared.applications, change(ofSender:))
        all += failures.each(of: declared.products, changes(of:)).joined()
        all += featureChanges(at: .afterProducts, noting: &failures)
        for step in [tableChanges, accessChanges, repairs] { all += failures.attempt(step) ?? [] }
        all += featureChanges(at: .afterAccess, noting: &failures)
        all += failures.each(of: declared.derivedTopics) { [all] in try change(of: $0, after: all) }
        var endings = prunes ? Pruning(self).removals(noting: &failures) : []
        endings += failures.each(of: declared.tenants, demotions).joined()
        return all.afterTheirPrerequisites() + endings.filter { !$0.endsOwnRole } + endings.filter(\.endsOwnRole)
    }

    private func featureChanges(at stage: DeclaredStage, noting failures: inout Failures) -> [Change] {
        declared.features.filter { type(of: $0).stage == stage }.flatMap { $0.changes(in: self, noting: &failures) }
    }

    package func impossible(_ place: String, _ message: String, advice: String...) -> Failure {
        Failure("\(place): \(message)", advice: advice)
    }

    /// The account's role once the declared tenants exist; nil if it has none.
    func role(in tenant: String) -> TenantRole? {
        // The portal makes the account that adds a tenant its administrator.
        if known.account.isPlatformAdmin || known.newTenants[tenant] != nil { return .admin }
        return known.account.tenants.first { $0.tenant == tenant }?.role
    }

    /// Throws if the account lacks the `needed` role, so that the user learns of it before anything changes.
    package func check(_ needed: TenantRole, in tenant: String, at place: String) throws {
        guard known.tenants[tenant] != nil || known.newTenants[tenant] != nil else {
            throw impossible(
                place, "there is no tenant '\(tenant)' that you belong to",
                advice: "Ask its administrators, or declare a new one under tenants.")
        }
        let role = role(in: tenant) ?? .viewer
        guard role >= needed else {
            throw impossible(place, "this needs the role '\(needed)' in tenant '\(tenant)', where yours is '\(role)'")
        }
    }

    /// The full names of the applications that a tenant has in any cluster, or gets from the files.
    package func applicationNames(of tenant: String) -> [String] {
        let planned = declared.applications.map(\.name) + declared.derivedTopics.map(\.name)
        return (known.tenants[tenant]?.applicationNames ?? []) + planned.filter { $0.tenant == tenant }.map { "\($0)" }
    }

    /// Returns `change` if the portal's own code takes its names and values.
    package func rehearsed(_ change: Change, _ decide: (Rehearsal) throws -> Void) throws -> Change {
        do {
            try decide(Rehearsal(at: now))
            return change
        } catch TenancyRefusal.invalid(let field, let rule, let validValue) {
            throw change.refusal(ViolationView(field: field, rule: rule, validValue: validValue, isNegotiable: false))
        }
    }

    /// What the tenants have that the files do not declare.
    func undeclared() -> [String] {
        var named = Set<String>(declared.access.map { "\($0)" })
        for tenant in declared.tenants { named.formUnion(tenant.members.map { "member \($0.name) of \(tenant.name)" }) }
        named.formUnion(declared.applications.map { "application \($0.name)" })
        named.formUnion(declaredIdentities)
        named.formUnion(declared.topics.map { "topic \($0.name)" })
        named.formUnion(declared.products.map { "product \($0.name)" })
        named.formUnion(declared.features.flatMap(\.items).map(\.subject))
        named.formUnion(declared.derivedTopics.flatMap { [$0.subject, "topic \($0.name)"] })
        let implied = Set(known.tenants.values.flatMap(\.impliedApplications))
        var present: [String] = []
        for (name, tenant) in known.tenants.sorted(by: { $0.key < $1.key }) {
            present += tenant.members.map { "member \($0.email) of \(name)" }
            present += Set(tenant.applications.keys).subtracting(implied).sorted().map { "application \($0)" }
            present += tenant.applications.values.flatMap { $0.identities ?? [] }.filter { $0.request == nil }
                .map { $0.external.subject(of: $0.application) }.sorted()
            present += tenant.declarableTopics.map { "topic \($0)" }
            present += tenant.subjects(at: .afterAccess)
            present += tenant.derivedTopics.map { "derived topic \($0.topic)" }
        }
        let offers = known.tenants.values.flatMap { tenant in
            tenant.products.map { "product \($0.name)" } + tenant.subjects(at: .afterProducts)
        }
        let access = known.requests.values.filter {
            $0.state == .approved && $0.application.map(implied.contains) == false
        }.map(\.subject)
        return (present + offers.sorted() + access.sorted()).filter { !named.contains($0) }
    }
}
