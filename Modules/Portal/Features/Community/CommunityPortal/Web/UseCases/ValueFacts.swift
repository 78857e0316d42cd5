// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalWeb
internal import Tenancy
internal import Text

/// The sums of a portfolio, as *Use cases* and *Adoption* both show them.
struct ValueFacts {
    let portfolio: Portfolio
    let onlooker: Onlooker

    var value: Fact {
        sum("Confirmed value a year", of: portfolio.running, "running use case", AdoptionPath.figure(.value))
    }

    var ideas: Fact { sum("In ideas", of: portfolio.ideas, "idea", UseCasePath.list.with("show", "ideas")) }

    var withoutTraffic: Fact {
        let silent = portfolio.running.filter { !$0.hasTraffic }
        guard !silent.isEmpty else {
            return Fact(fact: "Without traffic", figure: "None", meaning: "no running use case lacks traffic")
        }
        var fact = sum("Without traffic", of: silent, "running use case", UseCasePath.list.with("show", "silent"))
        fact.isWarning = true
        return fact
    }

    /// Nil if the onlooker sees the cost of no running use case.
    var cost: Fact? {
        let priced = portfolio.running.filter { onlooker.seesCosts(of: $0.declared.tenant) }
        guard !priced.isEmpty else { return nil }
        let youngCount = Int64(priced.count(where: \.period.isTooEarly))
        return Fact(
            priced.count == portfolio.running.count ? "Annual cost" : "Your teams’ annual cost",
            priced.costPerYear.map(portfolio.currency.roundWords), during: priced.period,
            remark: youngCount > 0 ? "too early for \(Wording.count(youngCount, "use case"))" : nil,
            href: UseCasePath.list)
    }

    private func sum(_ label: String, of useCases: [ObservedUseCase], _ noun: String, _ href: PagePath) -> Fact {
        let openCount = useCases.unconfirmedCount
        return Fact(
            fact: label, figure: portfolio.currency.roundWords(useCases.confirmedValue),
            meaning: "of \(Wording.count(Int64(useCases.count - openCount), noun))"
                + (openCount > 0 ? "; without \(openCount) unconfirmed" : ""), detailsHref: href)
    }
}
