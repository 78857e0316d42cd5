// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct PolicyTest: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "test", abstract: "Checks existing topics, or a planned one, against the policies.",
        discussion: """
            With --file also policies count that are not in force yet. The status is 1 when a rule is broken.

            EXAMPLES:
              myelin policy test
              myelin policy test --file policies.yaml
              myelin policy test payments.orders --partitions 50 --set retention.ms=30d
            """)

    @Argument(help: "Name of a topic that is planned; without it, all that exist.")
    var topic: String?

    @Option(name: .shortAndLong, help: ArgumentHelp("Its partitions.", valueName: "count"))
    var partitions: Int32?

    @Option(name: .shortAndLong, help: ArgumentHelp("Replicas of each partition.", valueName: "count"))
    var replicationFactor: Int16?

    @Option(
        name: [.customShort("s"), .long],
        help: ArgumentHelp("Setting that differs from the default.", valueName: "key=value"))
    var set: [Assignment] = []

    @Option(
        name: [.customShort("f"), .long], help: "YAML file with policies, each in place of the one of its name.",
        completion: .file())
    var file: String?

    @OptionGroup var common: CommonOptions

    func validate() throws {
        if topic == nil, partitions != nil || replicationFactor != nil || !set.isEmpty {
            throw ValidationError("Name the topic that is planned")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let planned = try file.map { try PolicyFile.load(from: $0, in: context) } ?? []
        let topic = topic.map { name in
            Admin.NewTopic.with {
                ($0.name, $0.partitionCount, $0.replicationFactor) = (name, partitions ?? 0, replicationFactor ?? 0)
                $0.configs = set.map(\.setting)
            }
        }
        let answer = try await node.client.testPolicies(planned, on: topic)
        try context.show(PolicyTestReport(answer: answer), as: common.output)
        if answer.violationCount > 0 { throw UnhealthyResult() }
    }
}

private struct PolicyTestReport: Report {
    let answer: Admin.PolicyTestResponse

    var document: JSONValue {
        ["violationCount": .integer(answer.violationCount), "violations": .fields(of: answer.violations)]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard answer.violationCount > 0 else { return ["no policy is broken"] }
        let more = Int(answer.violationCount) - answer.violations.count
        return answer.violations.map(\.message.printable)
            + (more > 0 ? ["and \(Wording.grouped(Int64(more))) more"] : [])
    }
}
