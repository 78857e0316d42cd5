// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
package import CommandLineTool
import PortalAPI
package import ReviewsModel

/// The top-level commands of this feature. `MyelinCommand` lists them among those of the core.
package let reviewCommands: [any ParsableCommand.Type] = [ReviewCommand.self]

struct ReviewCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "review", abstract: "Runs access reviews, in which owners keep or revoke access by its last use.",
        discussion: """
            EXAMPLES:
              myelin review start --due 2027-12-31
              myelin review items --status not-reviewed
              myelin review revoke 5d41402abc4b2a76
            """,
        subcommands: [
            ReviewStart.self, ReviewList.self, ReviewDescribe.self, ReviewProgress.self, ReviewItems.self,
            ReviewKeep.self, ReviewRevoke.self, ReviewClose.self, ReviewReport.self,
        ])
}

struct ReviewOption: ParsableArguments {
    @Option(name: .customLong("review"), help: "The review, as 'review list' shows it.")
    var id = AccessReview.latest
}

struct ReviewList: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the access reviews, newest first.",
        discussion: """
            EXAMPLES:
              myelin review list
            """)
    static let endpoint = ReviewEndpoints.reviews
    static let format = ListFormat<ReviewView>(
        "reviews", whenEmpty: "no access reviews; start one: myelin review start",
        columns: ["REVIEW", "STATE", "DUE", "ITEMS", "NOT REVIEWED"]
    ) {
        [
            $0.id, $0.stateText, $0.dueAt.day, $0.counts.map { "\($0.total)" } ?? "-",
            $0.counts.map { "\($0.notReviewed)" } ?? "-",
        ]
    }

    @OptionGroup var common: CommonPortalOptions
}

struct ReviewDescribe: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe", abstract: "Shows a review's progress, its gaps, and the clusters' super users.",
        discussion: """
            EXAMPLES:
              myelin review describe
            """, aliases: ["show"])
    static let endpoint = ReviewEndpoints.review

    @OptionGroup var review: ReviewOption
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(review.id) }
}

struct ReviewProgress: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "progress", abstract: "Shows how far each tenant is.",
        discussion: """
            EXAMPLES:
              myelin review progress
            """)
    static let endpoint = ReviewEndpoints.teams
    static let format = ListFormat<ReviewTeamView>(
        "tenants", whenEmpty: "no tenant that you administer has items",
        columns: ["TENANT", "NOT REVIEWED", "UNUSED", "KEPT", "REVOKED", "PENDING", "ENDED ELSEWHERE"]
    ) { team in
        let counts = team.counts
        let figures = [
            counts.notReviewed, counts.unused, counts.kept, counts.revoked, counts.revocationPending,
            counts.endedElsewhere,
        ]
        return [team.tenant] + figures.map { "\($0)" }
    }

    @OptionGroup var review: ReviewOption
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(review.id) }
}

struct ReviewItems: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "items", abstract: "Lists the access to review with its last use, the unused first.",
        discussion: """
            EXAMPLES:
              myelin review items --tenant payments --status not-reviewed
            """)
    static let endpoint = ReviewEndpoints.items
    static let format = ListFormat<ReviewEntry>("items", whenEmpty: "no items")

    @Option(help: "Only those that this tenant decides on, or _platform.", completion: .tenants)
    var tenant: String?

    @Option(help: "Only those of this status: not-reviewed, kept, revoked, revocation-pending or ended-elsewhere.")
    var status: String?

    @OptionGroup var review: ReviewOption
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(review.id, query: ["tenant": tenant, "status": status]) }
}

extension ReviewEntry: TableRow {
    package static var columns: [Column] {
        [.number("ITEM")]
            + ["KIND", "HOLDER", "RIGHT", "TARGET", "USE", "LAST USED", "STATUS", "NOTE"].map(Column.text)
    }

    package var cells: [Cell] {
        [
            Cell(id), Cell(kind.rawValue), Cell(holder), Cell(right),
            Cell(environment.map { "\(target) in \($0)" } ?? target),
            Cell(use.rawValue, use == .unused ? .warning : .plain),
            Cell(lastUsedAt?.day ?? "-"), Cell(status.rawValue), Cell(note, isOfDisabledAccount ? .warning : .plain),
        ]
    }

    /// What the other columns leave open: whose account is disabled, what an identity is, and why a use is unknown.
    private var note: String {
        let parts = [kind == .grant ? nil : purpose, use == .unknown ? useNote : nil].compactMap(\.self)
        return parts.isEmpty ? "-" : parts.joined(separator: ". ")
    }
}

extension ReviewView: Tabular {
    var stateText: String { state.rawValue + (clusters?.contains { !$0.gaps.isEmpty } == true ? ", incomplete" : "") }

    package func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("review", Cell(id))
        facts.add("state", Cell(stateText))
        facts.add("started", "\(startedAt.text) by \(startedBy ?? "the schedule")")
        facts.add("due", Cell(dueAt.text))
        if let closedAt { facts.add("closed", "\(closedAt.text) by \(closedBy ?? "the schedule")") }
        if let counts {
            for status in ReviewEntry.Status.allCases {
                facts.add(status.rawValue.replacing("-", with: " "), "\(counts[status])")
            }
        }
        for cluster in clusters ?? [] {
            if !cluster.superUsers.isEmpty {
                facts.add("super users", "\(cluster.environment): \(cluster.superUsers.joined(separator: ", "))")
            }
            for gap in cluster.gaps { facts.add("gap", Cell("\(cluster.environment): \(gap)", .warning)) }
            for text in cluster.warnings { facts.add("warning", Cell("\(cluster.environment): \(text)", .warning)) }
        }
        if let jsonSHA256 { facts.add("SHA-256 of JSON", Cell(jsonSHA256)) }
        if let csvSHA256 { facts.add("SHA-256 of CSV", Cell(csvSHA256)) }
        return facts.lines(on: terminal)
    }
}

extension Moment {
    fileprivate var day: String { String(text.prefix(10)) }
}
