// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// What one account may see of a report that was computed for all.
public struct Onlooker: Sendable {
    /// The tenants that the account is a member of.
    public let tenants: Set<String>
    public let seesAllCosts: Bool
    private let isPlatformAdmin: Bool

    public init(_ account: Account, in rows: some Rows) throws {
        tenants = Set(try rows.all(Member.self, where: "account", is: account.email).map(\.tenant))
        (seesAllCosts, isPlatformAdmin) = (account.seesAllCosts, account.isPlatformAdmin)
    }

    public func seesCosts(of tenant: String) -> Bool { seesAllCosts || tenants.contains(tenant) }

    public func sees(_ product: AdoptionFacts.Product) -> Bool {
        !product.isDraft || isPlatformAdmin || tenants.contains(product.tenant)
    }

    public func sees(_ evidence: Evidence) -> Bool {
        evidence.parties?.contains(where: seesCosts(of:)) ?? true
    }
}
