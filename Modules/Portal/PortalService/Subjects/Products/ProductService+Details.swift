// SPDX-License-Identifier: Apache-2.0

package import Ledger
internal import Metering
internal import Primitives
package import Tenancy
internal import Usage

/// A product as its page shows it to one account.
package struct ProductDetails: Sendable {
    package var product: Product
    /// The account's role in the product's tenant.
    package var role: TenantRole?
    /// Whether the account may end the product or hand it on.
    package var answersForIt = false
    /// Nil if the owner has left.
    package var ownerName: String?
    package var contact = ""
    package var successor: Product?
    package var topics: [CatalogueEntry] = []
    package var gaps: [FactorGap] = []
    /// False if the cluster does not answer, so that the gaps are those of the last assessment.
    package var isCurrent = true
    /// The factors that publishing needs.
    package var gate: [Factor] = []
    /// Of all tenants, for the product's own members. Other accounts get those of their own tenants.
    package var readers: [ProductReader] = []
    /// The tenants that have read it in the last 30 days, sorted.
    package var readingTenants: [String] = []
    /// The open and the granted requests for it that the account may see, newest first.
    package var requests: [ApprovalRequest] = []
    /// The open requests for it, or for its only topic, that the account may see, newest first.
    package var waiting: [ApprovalRequest] = []
    /// Of those of its topics that have any.
    package var objectives: [TopicObjectives] = []
    /// Where its terms were broken at their last review.
    package var breaches: [TermDifference] = []
    /// Whether its readers have notice of a loss.
    package var hasAnnouncedLoss = false
    /// Whether any of its topics has a table.
    package var hasTables = false
    /// Holds `soleTopic`. It is an array, since a `TopicView` in turn has a `ProductDetails`.
    var soleTopics: [TopicView] = []

    package var mayEdit: Bool { role ?? .viewer >= .developer && product.state != .retired }
}

/// What a product has cost in the last 30 days, in minor units.
package struct ProductCost: Sendable {
    package var currency: Currency
    package var writtenByteCount: Int64
    /// What it would have cost to read those bytes once, on the default plan.
    package var ofReading: Int64
    /// The part of the 30 days in which it was observed.
    package var period: ObservedPeriod
    /// What all tenants pay for its topics. Nil unless the account is a member, or sees all costs.
    package var total: Int64?
}

extension ProductService {
    /// The factors are those of this moment, if the product's cluster answers.
    package func details(ofProduct name: String, for account: Account) async throws -> ProductDetails {
        let product = try await product(name, for: account)
        let sighting = product.state == .retired ? nil : try await look(at: product, for: account)
        return try await store.read { rows in
            var details = try rows.head(of: product, for: account)
            details.gate = try rows.products.gate().factors
            let facts = try? sighting?.facts.get()
            (details.gaps, details.isCurrent) = (try facts?.gaps ?? rows.products.gaps(of: product), facts != nil)
            guard let sighting else { return details }
            details.topics = try sighting.topics.map {
                let activity = sighting.traffic.map { [name = $0.name] in $0.activities[name] ?? TopicActivity() }
                return CatalogueEntry(topic: $0, activity: activity, isRetiring: try rows.retirements.isRetiring($0))
            }
            details.breaches = try rows.terms.breaches(of: name)
            details.hasAnnouncedLoss = try rows.terms.pending(for: name).contains {
                let losses = $0.losses(of: name)
                return try $0.dueAt != nil && !losses.isEmpty && rows.terms.shows(losses, of: product, to: account)
            }
            details.objectives = try sighting.topics.compactMap { try rows.objectives.declared(for: $0) }
            if product.topics.count == 1, let topic = try rows.products.topics(of: product).first {
                let view = try rows.view(of: topic.name, in: topic.environment, for: account)
                if view.asProduct?.product.name == name { details.soleTopics = [view] }
            }
            let own = try rows.parties(of: account)
            details.readers = sighting.readers.filter { details.role != nil || own.contains($0.tenant) }
            details.readingTenants = Set(sighting.readers.filter { $0.readAt != nil }.map(\.tenant)).sorted()
            let requests = try rows.products.liveRequests(for: product).filter {
                details.role != nil || own.contains($0.tenant)
            }
            details.requests = try rows.requests.newestFirst(requests, seenBy: account)
            return details
        }
    }

    /// From memory; nil until the usage has been read.
    package func cost(of details: ProductDetails, for account: Account) async throws -> ProductCost? {
        guard let usage = usageService.recentUsage else { return nil }
        let (product, tariff) = (details.product, try await ledgerService.tariff(of: clock.today.month))
        let written = product.topics.flatMap { usage.entries(ofTopic: $0, in: product.environment) }
            .filter { $0.owner == product.tenant }.clampedSum(\.written.byteCount)
        let rate = tariff.prices.plans.first?.rates.first { $0.meter == .bytesOut }
        let total = product.topics.clampedSum { usage.cost(ofTopic: $0, in: product.environment) }
        return ProductCost(
            currency: tariff.currency, writtenByteCount: written,
            ofReading: rate?.amount(of: Int128(written), in: tariff.month, tariff.currency) ?? 0,
            period: usage.period,
            total: details.role != nil || account.seesAllCosts ? total : nil)
    }
}
