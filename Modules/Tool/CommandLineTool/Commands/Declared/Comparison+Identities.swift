// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import PortalAPI
import Tenancy
import Text

// The external identities of applications.
extension Comparison {
    func identityChanges(of application: DeclaredState.Application) throws -> [Change] {
        let (name, found) = (application.name, try found(application.name, at: application.place))
        let checked = try application.identities.attemptEach { (declared: $0, new: try self.checked($0)) }
        return try checked.enumerated().compactMap { index, identity in
            let (new, place) = (identity.new, identity.declared.place)
            let subject = new.external.subject(of: "\(name)")
            let present = found?.identities?.first { $0.external == new.external }
            if let request = present?.request {
                return Change(
                    action: .wait, subject: subject, calls: [], place: place, notes: ["request \(request) is open"])
            }
            // A file never lifts a suspension, not even for a platform administrator.
            if let trouble = present?.trouble {
                return Change(action: .wait, subject: subject, calls: [], place: place, notes: [trouble])
            }
            if let present, new.tokenURL == nil || new.tokenURL == present.tokenUrl { return nil }
            try check(.developer, in: name.tenant, at: place)
            let add = PortalCall(
                IdentityEndpoints.add, "\(name)", query: ["environment": known.environment],
                body: identity.declared.wish)
            let isAllowed = present != nil || bindsAtOnce(new.external, for: name.tenant)
            var change = Change(
                action: present != nil ? .change : isAllowed ? .create : .ask, subject: subject,
                // A new application is created with its first identity, so that it never has a key.
                calls: found == nil && index == 0 ? [] : [add], place: place,
                notes: isAllowed ? [] : ["the administrators of the platform decide"])
            change.fields = new.tokenURL.map { [Change.Field("tokenUrl", from: present?.tokenUrl, to: $0)] } ?? []
            change.prerequisites = ["application \(name)"]
            return change
        }
    }

    /// Refuses an identity that the files give to two applications, or twice to one.
    func checkIdentitiesAreDistinct() throws {
        var places: [ExternalIdentity: String] = [:]
        for identity in declared.applications.flatMap(\.identities) {
            guard let external = try? checked(identity).external,
                let other = places.updateValue(identity.place, forKey: external)
            else { continue }
            throw impossible(identity.place, "the \(external) is declared already, in \(other)")
        }
    }

    /// The subjects of the identities that the files declare.
    var declaredIdentities: [String] {
        declared.applications.flatMap { application in
            application.identities.compactMap { try? checked($0).external.subject(of: "\(application.name)") }
        }
    }

    private func checked(_ identity: DeclaredState.Identity) throws -> NewIdentity {
        do throws(TenancyRefusal) {
            return try identity.wish.checked(against: known.loginOptions)
        } catch {
            switch error {
            case .invalid(let field, let rule, _): throw impossible(identity.place, "'\(field)' \(rule)")
            case .conflict(_, let message): throw impossible(identity.place, message)
            case .notFound, .alreadyExists, .forbidden: throw error
            }
        }
    }

    private func bindsAtOnce(_ identity: ExternalIdentity, for tenant: String) -> Bool {
        known.account.isPlatformAdmin
            || known.delegations[tenant, default: []].contains {
                $0.environment == known.environment
                    && ExternalIdentity($0.kind, issuer: $0.issuer, subject: $0.prefix).isPrefix(of: identity)
            }
    }
}

extension ExternalIdentity {
    /// The subject of the change that binds it.
    func subject(of application: String) -> String { "identity of \(application): \(self)" }
}

extension DeclaredState {
    struct Identity {
        let wish: IdentityWish
        let place: String

        init(_ value: FileValue) throws {
            let kind = "an identity"
            let fields = try value.fields(kind, ["kind", "issuer", "subject", "tokenUrl", "purpose"])
            wish = IdentityWish(
                kind: try fields["kind"]?.word("kind"), issuer: try fields["issuer"]?.text("issuer"),
                subject: try value.required("subject", of: kind, in: fields),
                tokenUrl: try fields["tokenUrl"]?.text("tokenUrl"), purpose: try fields["purpose"]?.text("purpose"))
            place = value.place
        }
    }
}

extension PortalSession {
    /// Adds what only the comparison of identities needs.
    func addLogins(for declared: DeclaredState, to known: inout KnownState) async throws {
        let tenants = declared.applications.filter { !$0.identities.isEmpty }.map(\.name.tenant)
        guard !tenants.isEmpty else { return }
        known.loginOptions = try await call(
            PortalCall(IdentityEndpoints.loginOptions, query: ["environment": known.environment]))
        let existing = tenants.filter { known.tenants[$0] != nil }
        known.delegations = try await found(existing) { try await list(IdentityEndpoints.delegations, $0) }
    }
}
