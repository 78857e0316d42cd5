// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ArgumentParser
import Foundation
import PortalAPI
import Text

/// Which files, and for which cluster.
struct DeclaredOptions: ParsableArguments {
    @Option(
        name: [.customShort("f"), .long], parsing: .upToNextOption,
        help: ArgumentHelp("YAML files, folders of them, or - for standard input.", valueName: "file"),
        completion: .file())
    var file: [String]

    @Flag(
        help: "Also remove the listed tenants' grants, applications, members, webhooks and alerts that no file names.")
    var prune = false

    @Option(
        help: ArgumentHelp("The tenant of the KafkaTopic resources that have no label for it.", valueName: "tenant"))
    var owner: String?

    @OptionGroup var environment: EnvironmentOptions

    func validate() throws {
        if file.isEmpty { throw ValidationError("Name a file: -f FILE") }
    }

    /// What the files say beside what the portal has.
    func comparison(at portal: PortalSession, in context: CommandEnvironment) async throws -> Comparison {
        let reader = DeclaredFiles(in: context)
        let files = try reader.read(file)
        var declared = try DeclaredState(
            files.flatMap(\.documents), features: RunningTool.declaredFeatures, owner: owner)
        if prune { declared.damage = files.compactMap(\.damage) + reader.skipped(in: file) }
        return Comparison(
            declared: declared, known: try await portal.known(of: declared, in: environment.environment),
            now: Date().timestamp, prunes: prune)
    }
}

struct PlanCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "plan", abstract: "Shows the changes that apply would make for declarative files.",
        discussion: """
            The status is 0 when there is nothing to do, 3 when there are changes, 1 when they are impossible, 2 when a file is wrong.

            EXAMPLES:
              myelin plan -f payments.yaml
              myelin plan -f teams/ --output json
            """)

    @OptionGroup var declared: DeclaredOptions

    @Flag(help: "List also what the tenants have and no file names. It stays as it is.")
    var undeclared = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let comparison = try await declared.comparison(at: portal, in: context)
        let changes = try await portal.changes(of: comparison)
        var report = ChangeReport(changes: changes)
        if undeclared || declared.prune { report.noteUndeclared(in: comparison) }
        try context.show(report, as: common.output)
        comparison.warn(about: changes, in: context)
        if changes.contains(where: { $0.action != .wait }) { throw ChangesFound() }
    }
}

struct ApplyCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "apply", abstract: "Applies files that declare tenants, apps, topics, products and access.",
        discussion: """
            Without --prune, what the files do not name stays as it is. No topic is deleted or recreated, and none \
            gets fewer partitions. A change that destroys records asks first; without a terminal it needs --accept. \
            A file can also have Strimzi's KafkaTopic resources.

            EXAMPLES:
              myelin apply -f payments.yaml --dry-run
              myelin apply -f payments.yaml
              myelin apply -f teams/ --environment test
              myelin apply -f payments/ --prune
            """)

    @OptionGroup var declared: DeclaredOptions

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var losses: LossOptions

    @Flag(help: "Send the secrets of connectors and workers even if nothing else has changed.")
    var resendSecrets = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var comparison = try await declared.comparison(at: portal, in: context)
        comparison.secretsContext = context
        comparison.resendsSecrets = resendSecrets
        var report = ChangeReport(changes: try await portal.changes(of: comparison))
        if declared.prune { report.noteUndeclared(in: comparison) }
        comparison.warn(about: report.changes, in: context)
        guard !confirmation.validateOnly else { return try context.show(report, as: common.output) }
        let lost = report.changes.filter { $0.action != .wait }.compactMap(\.loss)
        try losses.requireAcceptance(of: lost.map { Admin.Flaw($0.name, $0.problem) }, in: context)
        try confirmRemovals(among: report.changes, of: comparison, in: context)
        for index in report.changes.indices {
            report.changes[index].acceptLoss()
            let change = try await portal.make(report.changes[index])
            report.changes[index] = change
            // Print each change as it is made, so that the user sees what was done if a later one fails.
            guard common.output == .table else { continue }
            // A reader that has left, such as head, must not end the run halfway.
            for line in change.lines(on: context.terminal) { try? context.console.print(line) }
            try? context.console.flush()
        }
        report.isApplied = true
        guard common.output == .table else { return try context.show(report, as: common.output) }
        for line in report.summary { try context.console.print(line) }
    }

    /// Asks before anything is changed, and names each item.
    private func confirmRemovals(among changes: [Change], of comparison: Comparison, in context: CommandEnvironment)
        throws
    {
        let removed = changes.filter { $0.action == .remove }.map(\.subject.printable)
        guard !removed.isEmpty else { return }
        let isDoubtful = !Pruning(comparison).doubts(about: changes).isEmpty
        guard context.terminal.isInteractive || !isDoubtful && confirmation.yes else {
            let remedy =
                isDoubtful
                ? "The files may be damaged, so --yes is not enough. Correct them, or confirm at a terminal."
                : "Add --yes to remove them, or --dry-run to see all changes."
            throw Failure.usage(
                "nothing was done, because these removals need a confirmation",
                advice: removed.map { "- \($0)" } + [remedy])
        }
        try context.confirm(
            ["This removes:"] + removed.map { "- \($0)" }, "Remove \(Wording.count(removed.count, "item"))?",
            unless: confirmation.yes && !isDoubtful)
    }
}

extension Comparison {
    fileprivate func warn(about changes: [Change], in context: CommandEnvironment) {
        var warnings = unmatchedMasks + unappliedReplicas
        if prunes {
            let pruning = Pruning(self)
            warnings += pruning.uncoveredTenants + pruning.doubts(about: changes)
        }
        for warning in warnings { context.console.tell(warning) }
        if setsMasks { context.warnOfRenamings() }
    }
}

extension PortalSession {
    /// The changes to make, after checking each with the portal.
    ///
    /// - Throws: `Failures` if changes are impossible.
    func changes(of comparison: Comparison) async throws -> [Change] {
        let isAdministrator = comparison.known.account.isPlatformAdmin
        var failures = Failures()
        var changes = comparison.changes(noting: &failures)
        let checks = try await found(changes.indices) { [changes] index -> Result<TopicCheck, Failure>? in
            guard let check = changes[index].check else { return nil }
            do {
                return .success(try await call(check))
            } catch let failure as Failure { return .failure(changes[index].explained(failure)) }
        }
        for (index, result) in checks.sorted(by: { $0.key < $1.key }) {
            guard let check = failures.attempt({ try result.get() }) else { continue }
            let change = changes[index]
            for violation in check.violations where !violation.isNegotiable { failures.add(change.refusal(violation)) }
            if let cost = check.storageCost { changes[index].notes.append(cost.summary) }
            if let loss = check.recordsLost { changes[index].note(loss) }
            changes[index].notes += check.readersLose ?? []
            changes[index].notes += check.tablesLose ?? []
            if let warning = check.producerWarning { changes[index].notes.append(warning) }
            if let weakening = check.weakening { changes[index].awaitApproval(of: weakening, request: check.request) }
            guard !check.violations.isEmpty else { continue }
            let rules = check.violations.map { "'\($0.field)' \($0.rule)" }.joined(separator: "; ")
            changes[index].action = isAdministrator ? change.action : .ask
            changes[index].notes.append(
                "outside the guardrails: \(rules); \(isAdministrator ? "you" : "the administrators of the platform") decide"
            )
        }
        // One at a time, because each takes one of the portal's few turns for SQL.
        for (index, change) in changes.enumerated() {
            guard let queryCheck = change.queryCheck else { continue }
            do {
                let check = try await change.explaining { try await call(queryCheck) }
                changes[index].notes += check.warnings ?? []
                if let loss = check.loss { changes[index].note(loss) }
            } catch { failures.add(error) }
        }
        try failures.throwIfAny()
        for index in changes.indices {
            guard let topic = changes[index].takenTopic else { continue }
            let users = try await applications(losing: topic, in: comparison.known.environment)
            if !users.isEmpty {
                changes[index].notes.append("applications that lose it: \(users.joined(separator: ", "))")
            }
        }
        let open = changes.filter { [.ask, .wait].contains($0.action) && $0.asking == nil }
        // For each thing that this run does not make, the subject of the request that it waits for.
        var awaited = Dictionary(open.map { ($0.subject, $0.subject) }) { first, _ in first }
        return changes.map { change in
            guard let needed = change.prerequisites.compactMap({ awaited[$0] }).first else { return change }
            for result in change.results { awaited[result] = needed }
            return Change(
                action: .wait, subject: change.subject, calls: [], place: change.place,
                notes: ["waits until \(needed) is approved; then apply again"])
        }
    }

    /// - Returns: The change, which waits if the readers of a product get notice of it first.
    func make(_ change: Change) async throws -> Change {
        for call in change.calls {
            guard let proposal = try await change.explaining({ try await performOrPropose(call) }) else { continue }
            var waiting = change
            (waiting.action, waiting.notes) = (.wait, [proposal])
            return waiting
        }
        return change
    }
}

extension Change {
    /// - Parameter request: The open request for the change, if there is one.
    fileprivate mutating func awaitApproval(of weakening: WeakeningView, request: String?) {
        // A change of owner comes first, and is made in any case.
        calls = calls.dropLast() + (request == nil ? [asking].compactMap(\.self) : [])
        action = calls.isEmpty ? .wait : .ask
        notes += weakening.losses
        notes.append(request.map { "request \($0) is open" } ?? "less protection: a second person decides")
    }

    /// Runs `body`, and prefixes a failure with the location and subject of this change.
    fileprivate func explaining<Value>(_ body: () async throws -> Value) async throws -> Value {
        do {
            return try await body()
        } catch let failure as Failure {
            throw explained(failure)
        }
    }
}
