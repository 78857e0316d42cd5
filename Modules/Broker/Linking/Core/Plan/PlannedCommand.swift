// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import WireProtocol

/// A promotion or failback as the operator has typed it, with the losses that it accepts.
package struct PlannedCommand: Sendable {
    /// The losses that an error or the warnings spell out.
    private static let toldCountMax = 5
    /// The tool's own default.
    private static let timeoutMillisecondsDefault: Int64 = 300_000

    private var accepted: [String]
    /// Without `--accept`; empty if the operator has typed the command at the other cluster.
    private let words: [String]

    package init(_ request: Admin.LinkTakeOverRequest) {
        accepted = request.accepted
        words =
            Self.words("promote", request.link, request.topics, request.wayBack, request.timeoutMilliseconds)
            + (request.reverse ? ["--reverse"] : []) + (request.producersAreStopped ? ["--producers-stopped"] : [])
    }

    package init(_ request: Admin.LinkFailbackRequest) {
        accepted = request.accepted
        words =
            request.localOnly
            ? [] : Self.words("failback", request.link, request.topics, request.wayBack, request.timeoutMilliseconds)
    }

    /// The command without the accepted names that none of the plans has, so that it does not suggest them again.
    package func fitted(to plans: [LinkPlan]) -> Self {
        var command = self
        let strangers = Set(plans.reduce(accepted) { $1.strangers(among: $0) })
        command.accepted.removeAll(where: strangers.contains)
        return command
    }

    /// The same for a plan that has come in a response, which does not show every name that it has.
    func fitted(to verdict: Admin.Verdict) -> Self {
        guard verdict.checks.allSatisfy({ $0.omittedCount == 0 }) else { return self }
        var command = self
        let known = Set(verdict.checks.flatMap(\.flaws).map(\.name))
        command.accepted.removeAll { !known.contains($0) && !$0.hasPrefix("unknown:") && !$0.hasPrefix("set:") }
        return command
    }

    /// - Throws: If the plan has a loss that is not accepted.
    package func require(_ plan: LinkPlan) throws(RPCError) {
        try require(plan.unaccepted(after: accepted), plan.flaws(besides: accepted))
    }

    /// The same for a plan that has come in a response.
    func require(_ unaccepted: [String], in verdict: Admin.Verdict) throws(RPCError) {
        let flaws = verdict.checks.flatMap { check in
            (check.result == .unknown ? [Admin.Flaw("unknown:\(check.name)", check.evidence)] : []) + check.flaws
        }
        try require(unaccepted, flaws.filter { !accepted.contains($0.name) })
    }

    private func require(_ unaccepted: [String], _ flaws: [Admin.Flaw]) throws(RPCError) {
        guard !unaccepted.isEmpty else { return }
        let told = flaws.prefix(Self.toldCountMax).map { "\($0.name) (\($0.problem))" }
        let more = flaws.count > told.count ? "; and more, which --dry-run lists" : ""
        let remedy = flaws.first { !$0.remedy.isEmpty }.map { $0.remedy + " " } ?? ""
        throw RPCError(
            .refused, "the plan has losses that are not accepted: \(told.joined(separator: "; "))\(more)",
            remedy:
                "\(remedy)To continue in spite of them\(words.isEmpty ? ", add" : ""): \(line(accepting: unaccepted))")
    }

    /// Adds the plan to a response. A promotion that also reverses the link passes on only the warnings.
    package func state(_ plan: LinkPlan, in response: inout Admin.LinkSwitchResponse) {
        response.verdict.checks += plan.verdict.checks
        response.verdict.leftOut += plan.verdict.leftOut
        response.unaccepted += plan.unaccepted(after: accepted)
        response.warnings += plan.flaws().prefix(Self.toldCountMax).map(\.problem).distinct
    }

    /// The warnings about accepted names that none of the plans has.
    func warnings(aboutStrangersTo plans: [LinkPlan]) -> [String] {
        plans.reduce(accepted) { $1.strangers(among: $0) }.prefix(Self.toldCountMax).map {
            "the plan has no loss '\($0)', so that name accepts nothing"
        }
    }

    /// The command line that also accepts `unaccepted`; empty if there are none.
    package func line(accepting unaccepted: [String]) -> String {
        guard !unaccepted.isEmpty else { return "" }
        let flags = (words.isEmpty ? unaccepted : accepted + unaccepted).distinct.flatMap { ["--accept", $0] }
        return (words + flags + (words.isEmpty ? [] : ["--yes"])).map(Self.quoted).joined(separator: " ")
    }

    private static func words(
        _ verb: String, _ link: String, _ topics: [String], _ wayBack: Admin.WayBack, _ milliseconds: Int64
    ) -> [String] {
        let isDefault = milliseconds <= 0 || milliseconds == timeoutMillisecondsDefault
        let options = [
            ("--topics", topics.joined(separator: ",")), ("--back-source", wayBack.addresses.joined(separator: ",")),
            ("--back-config", wayBack.config), ("--timeout", isDefault ? "" : "\(max(1, milliseconds / 1_000))s"),
        ]
        return ["myelin", "link", verb, link] + options.filter { !$1.isEmpty }.flatMap { [$0, $1] }
    }

    /// As one word of a shell.
    private static func quoted(_ word: String) -> String {
        guard !word.allSatisfy({ $0.isLetter || $0.isNumber || ".:,-_/=@".contains($0) }) else { return word }
        return "'" + word.map { $0 == "'" ? "'\\''" : String($0) }.joined() + "'"
    }
}
