// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

/// Creates the table that a query lacks, and waits until a new table is filled.
struct TablePreparation: ParsableArguments {
    private static let pollInterval = Duration.milliseconds(250)

    @Flag(help: "Creates the table of a topic that has none, without asking.")
    var createTable = false

    @Option(help: ArgumentHelp("How long to wait for a new table to be filled. Default: 2m.", valueName: "duration"))
    var wait: DurationArgument?

    /// Returns once the topic's table can be queried.
    ///
    /// - Parameter problem: The refusal of the query, which has named the topic.
    func prepareTable(
        of topic: String, in environment: EnvironmentOptions, after problem: ProblemDetails, at portal: PortalSession,
        in context: CommandEnvironment
    ) async throws {
        if problem.code == .notFound {
            guard createTable || context.terminal.isInteractive else {
                throw Failure(problem.detail, advice: ["Add --create-table to create it and run the query."])
            }
            try context.confirm(["The topic \(topic) has no table yet."], "Create it?", unless: createTable)
            try await portal.perform(
                PortalCall(LakeEndpoints.switchOn, topic, query: environment.query, body: TableWish.forQuery))
        }
        try await awaitFilling(
            of: PortalCall(LakeEndpoints.table, topic, query: environment.query), at: portal, context)
    }

    private func awaitFilling(
        of call: PortalCall<LakeTableView>, at portal: PortalSession, _ context: CommandEnvironment
    )
        async throws
    {
        var table = try await portal.call(call)
        let progress = Progress("filling table \(table.fullName)", on: context)
        defer { progress.finish() }
        while !table.isFilled {
            if let obstacle = table.obstacle { throw Failure("table '\(table.fullName)' cannot be read: \(obstacle)") }
            guard progress.elapsed < .milliseconds(wait?.milliseconds ?? 120_000) else {
                throw Failure(
                    "table '\(table.fullName)' is not filled yet: \(table.fillingText)",
                    advice: ["Wait longer with --wait 30m, or watch it: myelin table describe \(table.topic)"])
            }
            progress.update(table.filledShare, table.fillingText)
            try await Task.sleep(for: Self.pollInterval)
            table = try await portal.call(call)
        }
    }
}
