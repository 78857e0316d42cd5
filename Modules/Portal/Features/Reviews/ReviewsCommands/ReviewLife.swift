// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import PortalAPI
import ReviewsModel
import Text
import Transport

struct ReviewStart: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "start", abstract: "Starts a review of all access, and tells the owners.",
        discussion: """
            EXAMPLES:
              myelin review start --due 2027-12-31
            """)

    @Option(help: ArgumentHelp("When the owners should be done. The default is in 30 days.", valueName: "date"))
    var due: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = PortalCall(ReviewEndpoints.start, body: NewReview(due: nil))
        let started = try await portal.call(due.map { call.adding(unchecked: ["due": .string($0)]) } ?? call)
        try context.show(try await portal.review(started.id, after: .collecting), as: common.output)
    }
}

struct ReviewClose: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "close", abstract: "Ends the decisions, and waits for the report.",
        discussion: """
            EXAMPLES:
              myelin review close --yes
            """)

    @OptionGroup var review: ReviewOption
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let open = try await portal.verbatim(PortalCall(ReviewEndpoints.review, review.id))
        let left = open.counts.map { " Items that are not reviewed: \($0.notReviewed)." } ?? ""
        guard !confirmation.validateOnly else {
            return try context.show(Sentence("would close review \(open.id).\(left)", open.document), as: common.output)
        }
        try context.confirm(
            ["Review \(open.id) takes no more decisions.\(left)"], "Continue?", unless: confirmation.yes)
        try await portal.perform(PortalCall(ReviewEndpoints.close, open.id))
        try context.show(try await portal.review(open.id, after: .closing), as: common.output)
    }
}

struct ReviewReport: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "report", abstract: "Saves the report of a closed review as JSON or CSV.",
        discussion: """
            The audit log has the SHA-256 of exactly this file.

            EXAMPLES:
              myelin review report --to review.csv
              myelin review report --review 2027-12-01 --to review.json
            """)

    @Option(
        name: .customLong("to"),
        help: ArgumentHelp("The file to write: CSV if it ends in .csv, else JSON.", valueName: "file"),
        completion: .file())
    var path: String

    @OptionGroup var review: ReviewOption
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let format: ReportFormat = path.lowercased().hasSuffix(".csv") ? .csv : .json
        let closed = try await portal.call(PortalCall(ReviewEndpoints.review, review.id))
        let call = PortalCall(ReviewEndpoints.report, closed.id, query: ["format": format.rawValue])
        try WholeFile.write(Array(try await portal.success(of: call).body), to: path)
        let hash = (format == .csv ? closed.csvSHA256 : closed.jsonSHA256) ?? ""
        let document: JSONValue = ["review": .string(closed.id), "path": .string(path), "sha256": .string(hash)]
        let text = "saved the report of review \(closed.id) (\(closed.stateText)) in \(path), with SHA-256 \(hash)"
        try context.show(Sentence(text, document), as: common.output)
    }
}

extension PortalSession {
    private static let waitSeconds = 900

    /// Waits until the portal's job has taken a review out of a state.
    fileprivate func review(_ id: String, after state: AccessReview.State) async throws -> Verbatim<ReviewView> {
        for _ in 0..<Self.waitSeconds * 2 {
            let review = try await verbatim(PortalCall(ReviewEndpoints.review, id))
            if review.state != state { return review }
            try await Task.sleep(for: .milliseconds(500))
        }
        throw Failure(
            "review \(id) is still \(state.rawValue)",
            advice: ["The portal continues. Follow it: myelin review describe"])
    }
}
