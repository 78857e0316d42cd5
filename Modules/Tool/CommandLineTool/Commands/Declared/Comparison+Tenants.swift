// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Tenancy

extension Comparison {
    /// The change of the tenant itself, and those of its members but for `demotions`.
    func changes(of tenant: DeclaredState.Tenant) throws -> [Change] {
        let present = members(of: tenant)
        let members = tenant.members.filter { present[$0.name]?.role != $0.role && present[$0.name]?.role != .admin }
        let changes =
            try [change(of: tenant)].compactMap(\.self) + members.map { try change(of: $0, in: tenant, present) }
        if !changes.isEmpty { try check(.admin, in: tenant.name, at: tenant.place) }
        return changes
    }

    /// The changes that give administrators a lower role.
    func demotions(in tenant: DeclaredState.Tenant) throws -> [Change] {
        let present = members(of: tenant)
        let demoted = tenant.members.filter { present[$0.name]?.role == .admin && $0.role != .admin }
        guard let first = demoted.first else { return [] }
        try check(.admin, in: tenant.name, at: first.place)
        let roles = present.mapValues(\.role).merging(tenant.members.map { ($0.name, $0.role) }) { $1 }
        let admins = roles.filter { $0.value == .admin && present[$0.key]?.standing != .invited }.keys.sorted()
        guard !admins.isEmpty else {
            throw impossible(
                first.place, "tenant '\(tenant.name)' would have no administrator",
                advice: "Give another member the role admin. An invited address does not count yet.")
        }
        let isCertain = admins.contains { present[$0] != nil || Rehearsal.isGroup($0) }
        return try demoted.map { member in
            var change = try change(of: member, in: tenant, present)
            change.endsOwnRole = member.name == known.account.email
            if !isCertain { change.notes = ["fails unless \(admins.joined(separator: " or ")) has an account"] }
            return change
        }
    }

    private func change(of tenant: DeclaredState.Tenant) throws -> Change? {
        let facts = known.tenants[tenant.name]?.facts
        // The portal spells a cost centre as its list does.
        let isSameCentre = tenant.costCentre.map(CostCentre.id) == facts.map { CostCentre.id(of: $0.costCentre) }
        let wanted = [
            ("contact", tenant.contact, facts?.contact),
            ("costCentre", isSameCentre ? nil : tenant.costCentre, facts?.costCentre),
        ]
        let fields = wanted.compactMap { name, new, old in
            new.flatMap { $0 == old ?? "" ? nil : Change.Field(name, from: old, to: $0) }
        }
        guard facts == nil || !fields.isEmpty else { return nil }
        if facts == nil { try checkIsPerson(to: "create or change tenant '\(tenant.name)'", at: tenant.place) }
        func new(_ name: String) -> String? { fields.first { $0.name == name }.map { $0.new ?? "" } }
        let (costCentre, contact) = (new("costCentre"), new("contact"))
        let change = Change(
            action: facts == nil ? .create : .change, subject: "tenant \(tenant.name)", fields: fields,
            call: facts == nil
                ? PortalCall(
                    TenantEndpoints.createTenant,
                    body: NewTenant(name: tenant.name, costCentre: costCentre, contact: contact))
                : PortalCall(
                    TenantEndpoints.editTenant, tenant.name, body: TenantEdit(costCentre: costCentre, contact: contact)),
            place: tenant.place)
        if let violation = known.newTenants[tenant.name]?.violations.first { throw change.refusal(violation) }
        return try rehearsed(change) { rehearsal in
            if facts == nil { try rehearsal.createTenant(tenant.name) }
            try rehearsal.updateTenant(costCentre: costCentre, contact: contact)
        }
    }

    func checkIsPerson(to action: String, at place: String) throws {
        guard known.account.isTeamToken == true else { return }
        throw impossible(
            place, "a team's token cannot \(action)",
            advice: "Let an administrator make this change, or take it out of the pipeline's files.")
    }

    /// By name. A new tenant begins with the account as its administrator.
    private func members(of tenant: DeclaredState.Tenant) -> [String: MemberView] {
        let present = known.tenants[tenant.name]?.members ?? [MemberView(email: known.account.email, role: .admin)]
        return Dictionary(present.map { ($0.email, $0) }) { first, _ in first }
    }

    private func change(
        of member: DeclaredState.Member, in tenant: DeclaredState.Tenant, _ present: [String: MemberView]
    ) throws -> Change {
        try checkIsPerson(to: "give \(member.name) a role", at: member.place)
        let old = present[member.name]?.role
        let change = Change(
            action: old == nil ? .create : .change, subject: "member \(member.name) of \(tenant.name)",
            fields: [Change.Field("role", from: old?.rawValue, to: member.role.rawValue)],
            call: PortalCall(TenantEndpoints.setRole, tenant.name, member.name, body: RoleChange(role: member.role)),
            place: member.place)
        return try rehearsed(change) { try $0.admit(member.name, as: member.role) }
    }
}
