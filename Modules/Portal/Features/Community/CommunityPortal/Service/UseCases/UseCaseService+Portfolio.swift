// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Usage

// Every account may ask. The caller shows only what the onlooker may see.
extension UseCaseService {
    /// The use cases of all tenants from the last adoption report, or those of one tenant as they are now.
    func portfolio(of tenant: String?, for account: Account) async throws -> (Portfolio, Onlooker) {
        guard let tenant else {
            let (report, onlooker) = try await adoptionService.report(for: account)
            return (report.portfolio, onlooker)
        }
        let usage = try await usageService.recentUsage(ofTenant: tenant)
        let useCases = try await store.read { try $0.all(UseCase.self, where: "tenant", is: tenant) }
        let predecessors = useCases.flatMap { $0.predecessors(at: usage.days.upperBound.start) }
        var formerUsage: [String: RecentUsage] = [:]
        for (team, users) in Dictionary(grouping: predecessors, by: { String($0.prefix { $0 != "." }) }) {
            let usage = try await usageService.recentUsage(ofTenant: team)
            for user in users { formerUsage[user] = usage }
        }
        return try await store.read { [formerUsage] rows in
            let reads = Set(useCases.flatMap(\.applications) + predecessors)
                .flatMap { (formerUsage[$0] ?? usage).entries(ofApplication: $0) }.filter { $0.readOn != nil }
            let products = Set(try reads.flatMap { try rows.products.list(ofTopic: $0.topic, in: $0.environment) })
            return (
                Portfolio(
                    useCases, usage: usage, formerUsage: formerUsage, products: products.map(AdoptionFacts.Product.init)
                ),
                try Onlooker(account, in: rows)
            )
        }
    }

    func useCase(
        _ name: String, for account: Account
    ) async throws -> (useCase: ObservedUseCase, portfolio: Portfolio, onlooker: Onlooker) {
        let tenant = try await store.read { try $0.useCases.useCase(name).tenant }
        let (portfolio, onlooker) = try await portfolio(of: tenant, for: account)
        guard let useCase = portfolio.all.first(where: { $0.declared.name == name }) else {
            throw TenancyRefusal.notFound("use case", name: name)
        }
        return (useCase, portfolio, onlooker)
    }
}
