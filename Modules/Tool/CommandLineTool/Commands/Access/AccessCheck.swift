// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Primitives
import Text

struct AccessCheck: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "check", abstract: "Checks whether a user is authorized, and shows the ACL that decides.",
        discussion: """
            Takes the options of acl allow. ACLs for single hosts count only with --host. The status is 1 when \
            something is not allowed. With --user, --user-group names the groups in that user's token.

            EXAMPLES:
              myelin acl check --user billing --operation read --topic orders.eu
              myelin acl check --user billing --consume --topic orders.eu --group billing-1
              myelin acl check --user orders --produce --topic orders --output json
            """)

    @OptionGroup var rules: RuleOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        try rules.checkWhole()
        if let pattern = rules.resources.patterns.first(where: { $0.match == .prefixed }) {
            throw ValidationError("'\(pattern.name)*' is a pattern: name one \(pattern.kind.word)")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let groups = rules.subjects.user.isEmpty ? [] : rules.subjects.principals.filter { $0.kind == .group }
        let questions = rules.entries(.allow).filter { !groups.contains($0.principal) }
        // Alter on the cluster lets a rule for all topics open a secret topic.
        let cluster = ResourcePattern(.cluster, ResourcePattern.clusterName)
        // The unmirrored records of a secret topic are secret too.
        let origins = questions.compactMap { UnmirroredTopic.origin(of: $0.pattern.name) }
            .map { ResourcePattern(.topic, $0) }
        var authorizer = try await node.client.authorizer(
            knowingAnyOf: Set(questions.map(\.pattern) + origins + [cluster]).map { .covering($0) },
            rolesOf: Set(questions.map(\.principal)).filter { $0.kind == .user }.map(\.name))
        if !rules.subjects.userGroup.isEmpty, var known = authorizer {
            try await node.client.addRolesOfGroups(to: &known)
            authorizer = known
        }
        // During a rehearsal the user wants to know what the rules would decide.
        authorizer?.policy.isRehearsal = false
        let (policy, image) = (authorizer?.policy, authorizer?.image ?? SecurityImage())
        let checks = questions.map { entry in
            var client = ClientIdentity(entry.principal, host: entry.host, listener: "")
            if entry.principal.kind == .user { client.groups = groups }
            return AccessCheckReport.Check(
                question: entry,
                verdict: AccessVerdict(client, entry.operation, on: entry.pattern, policy, image))
        }
        try context.show(AccessCheckReport(checks: checks), as: common.output)
        guard checks.allSatisfy(\.verdict.isAllowed) else { throw UnhealthyResult() }
    }
}

struct AccessCheckReport: Report {
    struct Check {
        /// The rule that would allow what was asked.
        let question: AccessControlEntry
        let verdict: AccessVerdict
    }

    let checks: [Check]

    var document: JSONValue {
        [
            "checks": .array(
                checks.map { check in
                    [
                        "principal": .string("\(check.question.principal)"),
                        "operation": .string(check.question.operation.word),
                        "resourceType": .string(check.question.pattern.kind.word),
                        "resourceName": .string(check.question.pattern.name),
                        "isAllowed": .boolean(check.verdict.isAllowed),
                        "reason": .string(check.verdict.reason.rawValue),
                        "rules": .array(check.verdict.rules.map { Admin.AccessRule($0).document }),
                    ]
                })
        ]
    }

    func lines(on terminal: Terminal) -> [String] { checks.flatMap { $0.lines(on: terminal) } }
}

extension AccessCheckReport.Check {
    fileprivate func lines(on terminal: Terminal) -> [String] {
        let answer = verdict.isAllowed ? ("yes", TextStyle.good) : ("no", .bad)
        let may = "\(question.principal) \(verdict.isAllowed ? "may" : "may not")"
        let deed = "\(may) \(question.operation.word) \(question.pattern.shown)".printable
        return ["\(answer.1.applied(to: answer.0, on: terminal)): \(deed)"]
            + reasons.map { "  \($0)".printable }
    }

    private var reasons: [String] {
        switch verdict.reason {
        case .rules: AccessRuleGroup.groups(of: verdict.rules).map(\.sentence)
        case .noRule: ["no ACL allows it; this would: \(question.command)"]
        case .superUser: ["super.users names the user, or one of its groups or roles: ACLs do not apply"]
        case .openWithoutRules: ["no ACL matches it, and allow.everyone.if.no.acl.found is true"]
        case .unowned: ["no team owns it, so a guest needs no ACL"]
        case .notEnforced: ["the cluster does not enforce ACLs: authorizer.class.name is not set"]
        }
    }
}
