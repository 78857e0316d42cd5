// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Primitives
import Tenancy

// Applications, and what they may do.
extension Comparison {
    func change(of application: DeclaredState.Application) throws -> Change? {
        let (name, place, program) = (application.name, application.place, application.program)
        guard let found = try found(name, at: place) else {
            try check(.developer, in: name.tenant, at: place)
            var change = Change(
                action: .create, subject: "application \(name)",
                fields: program.map { [Change.Field("program", from: nil, to: $0.rawValue)] } ?? [],
                call: PortalCall.create(
                    name, in: known.environment, as: program, identity: application.identities.first?.wish),
                place: place,
                notes: application.identities.isEmpty ? ["gets its key by: myelin app rotate \(name)"] : [])
            change.batch = "applications"
            return try rehearsed(change) {
                try $0.createApplication(name.name, of: name.tenant, as: program ?? .client)
            }
        }
        if program != nil, found.sendsTo != nil { throw unchangeable(application) }
        let old = found.program
        guard let program, program != old else { return nil }
        try check(.developer, in: name.tenant, at: place)
        return Change(
            action: .change, subject: "application \(name)",
            fields: [Change.Field("program", from: old.rawValue, to: program.rawValue)],
            call: PortalCall(
                ApplicationEndpoints.changeApplication, "\(name)", query: ["environment": known.environment],
                body: ApplicationChange(program: program)), place: place)
    }

    func accessChanges() throws -> [Change] {
        let applications = Set(declared.applications.map { "\($0.name)" })
        let owners = Dictionary(uniqueKeysWithValues: declared.topics.map { ($0.name, $0.owner) })
        return try declared.access.attemptEach { access in
            let asked = known.requests["\(access)"]
            let granted = asked?.state == .approved ? asked : nil
            if access.hasEnded(at: now) || granted.map(access.isMet) == true { return nil }
            if let asked, asked.state == .open { return Change(waitingFor: asked, at: access.place) }
            let access = access.keepingWhatItOmits(of: granted)
            try check(.developer, in: access.application.tenant, at: access.place)
            guard
                try found(access.application, at: access.place) != nil || applications.contains("\(access.application)")
            else { throw impossible(access.place, "there is no application '\(access.application)'") }
            if let product = access.product { return try request(for: access, toProduct: product) }
            let topic = known.topics[access.topic]
            let deriver = declared.derived(named: access.topic)?.name.tenant
            guard let owner = owners[access.topic] ?? topic?.tenant ?? deriver, topic?.state != .removing else {
                throw impossible(access.place, "there is no topic '\(access.topic)'")
            }
            return try request(for: access, of: owner)
        }
    }

    /// A change for each named application whose access rules in the cluster are not those that the portal wants.
    func repairs() throws -> [Change] {
        let named =
            declared.applications.map { ($0.name, $0.place) } + declared.access.map { ($0.application, $0.place) }
        var seen: Set<String> = []
        return try named.compactMap { name, place in
            guard seen.insert("\(name)").inserted, let rules = known.rules["\(name)"],
                !rules.missing.isEmpty || !rules.surplus.isEmpty
            else { return nil }
            try check(.developer, in: name.tenant, at: place)
            return Change(
                action: .change, subject: "access rules of \(name)",
                call: PortalCall(
                    TenantEndpoints.repairAccessRules, name.tenant, query: ["environment": known.environment]),
                place: place, notes: rules.missing.map { "add: \($0)" } + rules.surplus.map { "remove: \($0)" })
        }
    }

    func found(_ name: ApplicationName, at place: String) throws -> ApplicationView? {
        let found = known.tenants[name.tenant]?.applications["\(name)"]
        guard found?.state != .removing else { throw impossible(place, "application '\(name)' is being deleted") }
        return found
    }

    /// Says whether a read is to be masked, if the file chooses that or the masks end a full grant.
    func fields(of access: DeclaredState.Access) -> [Change.Field] {
        let old = known.requests["\(access)"]?.masked
        let topics = access.product.flatMap { known.products[$0]?.topics } ?? [access.topic]
        let hasMasks = topics.contains { name in
            (declared.topics.first { $0.name == name }?.maskedFields ?? known.topics[name]?.maskedFields)?.isEmpty
                == false
        }
        guard access.operation == .read, let new = access.isMasked ?? (hasMasks ? true : nil), new != old else {
            return []
        }
        return [Change.Field("masked", from: old.map { "\($0)" }, to: "\(new)")]
    }

    /// - Parameter owner: The tenant of the topic; empty if it has none.
    private func request(for access: DeclaredState.Access, of owner: String) throws -> Change {
        guard owner != access.application.tenant else {
            throw impossible(
                access.place,
                "\(access.application) needs no access to '\(access.topic)': both are of tenant '\(owner)'")
        }
        let decides = role(in: owner) == .admin
        var change = Change(
            action: decides ? .create : .ask, subject: "\(access)", fields: fields(of: access),
            call: PortalCall.access(
                of: "\(access.application)", to: access.topic, access.operation, isMasked: access.isMasked,
                purpose: access.purpose,
                expires: access.expires, in: known.environment), place: access.place,
            notes: decides ? [] : ["the administrators of \(owner.isEmpty ? "the platform" : owner) decide"])
        if known.topics[access.topic] == nil { change.prerequisites = ["topic \(access.topic)"] }
        return try rehearsed(change) { try $0.requestAccess(access.operation, purpose: access.purpose) }
    }
}

extension DeclaredState.Access {
    fileprivate func isMet(by granted: RequestView) -> Bool {
        !outlasts(granted.expires) && (isMasked == nil || isMasked == granted.masked ?? false)
    }

    /// So a change of `masked` does not ask for access without an end.
    fileprivate func keepingWhatItOmits(of granted: RequestView?) -> Self {
        var access = self
        access.expires = expires ?? granted?.expires?.text
        return access
    }

    /// Whether the file names a later end than a grant has. A file without an end extends nothing.
    private func outlasts(_ granted: Moment?) -> Bool {
        guard let granted, let declared = expires.flatMap({ Moment($0) }) else { return false }
        return declared.timestamp > granted.timestamp
    }
}
