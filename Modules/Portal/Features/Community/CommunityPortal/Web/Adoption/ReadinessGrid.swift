// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalWeb
internal import Text

/// The three pillars side by side, each with its three categories. A category opens to show its checks.
struct ReadinessGrid: PageContent {
    static let template = Template("readiness", PackageResources.readiness_mustache)

    struct Column: Sendable {
        let pillar: String
        let categories: [Category]
    }

    struct Category: Sendable {
        let category, score: String
        let checks: [Check]
    }

    struct Check: Sendable {
        let statement: String
        let factsHref: PagePath
        /// The class that shows it, and its words for a screen reader.
        let verdict, spoken: String
        let tally, threshold: String
    }

    let observed: String
    let columns: [Column]

    static var examples: [ReadinessGrid] {
        let check = Check(
            statement: "Topics have an owner", factsHref: AdoptionPath.check("owned-topics"), verdict: "holds",
            spoken: "Holds",
            tally: "39 of 40", threshold: "needs 95 %")
        let category = Category(category: "Operating model", score: "100 %", checks: [check])
        return [
            ReadinessGrid(
                observed: "29 days observed", columns: [Column(pillar: "Ways of working", categories: [category])])
        ]
    }
}

extension ReadinessGrid {
    init(_ readiness: [ReadinessCategory], during period: ObservedPeriod) {
        observed = period.words
        columns = Pillar.allCases.map { pillar in
            let categories = readiness.filter { $0.pillar == pillar }.map { category in
                let (holding, judged) = (Int64(category.checks.holdingCount), Int64(category.checks.judgedCount))
                return Category(
                    category: category.name.asHeading,
                    score: judged == 0 ? "No facts yet" : period.show(Words.share(holding, of: judged)),
                    checks: category.checks.map(Check.init))
            }
            return Column(pillar: pillar.rawValue.asHeading, categories: categories)
        }
    }
}

extension ReadinessGrid.Check {
    fileprivate init(_ check: ReadinessCheck) {
        self.init(
            statement: check.title, factsHref: AdoptionPath.check(check.name),
            verdict: check.holds.map { $0 ? "holds" : "fails" } ?? "unknown", spoken: check.tag.word,
            tally: check.tally,
            threshold: check.percentMin == 100 ? "needs all" : "needs \(check.percentMin) %")
    }
}

extension ReadinessCheck {
    var tag: Tag { holds.map { $0 ? Tag("holds", .good) : Tag("does not hold", .warning) } ?? Tag("no facts") }

    /// `39 of 40`; empty without facts.
    var tally: String {
        evidence.isEmpty ? "" : "\(Wording.grouped(holdingCount)) of \(Wording.grouped(evidence.count))"
    }
}
