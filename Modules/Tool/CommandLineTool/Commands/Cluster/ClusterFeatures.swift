// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct ClusterFeatures: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "features", abstract: "Shows, upgrades or downgrades feature levels.",
        discussion: """
            A level is finalized for the whole cluster when every node supports it; 'myelin cluster upgrade \
            --finalize' raises all of them. Lowering one is refused where it would lose what is stored. \
            The lowest level of myelin.metadata is 14.

            EXAMPLES:
              myelin cluster features
              myelin cluster features --set myelin.metadata=14 --allow-downgrade --dry-run
            """)

    @Option(
        name: [.customShort("s"), .long], help: ArgumentHelp("The new level of a feature.", valueName: "name=level"))
    var set: [Assignment] = []

    @Flag(help: "Levels may be lowered.")
    var allowDowngrade = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        for assignment in set where Int32(assignment.value) == nil {
            throw ValidationError("'\(assignment.value)' is not a valid level of \(assignment.key)")
        }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let updates = set.map { assignment in
            Admin.FeatureUpdate.with { ($0.name, $0.level) = (assignment.key, Int32(assignment.value) ?? 0) }
        }
        guard !updates.isEmpty else {
            let features = try await node.client.clusterInfo().features
            return try context.show(FeatureListReport(features: features), as: common.output)
        }
        var features = try await node.client.updateFeatures(
            updates, allowsDowngrade: allowDowngrade, validateOnly: true)
        let list = set.map { "\($0.key) to level \($0.value)" }.joined(separator: ", ")
        if confirmation.validateOnly {
            context.console.note("would set \(list)".printable)
        } else {
            try context.confirm(
                ["This sets \(list), for every node of the cluster."], "Change the levels?", unless: confirmation.yes)
            features = try await node.client.updateFeatures(
                updates, allowsDowngrade: allowDowngrade)
        }
        try context.show(FeatureListReport(features: features), as: common.output)
    }
}

struct FeatureListReport: Report {
    let features: [Admin.FeatureInfo]

    var document: JSONValue { ["features": .fields(of: features)] }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("FEATURE"), .number("LEVEL"), .number("MIN"), .number("MAX")])
        for feature in features {
            table.add([
                Cell(feature.name), "\(feature.finalizedLevel)", "\(feature.supportedLevelMin)",
                "\(feature.supportedLevelMax)",
            ])
        }
        return table.lines(on: terminal)
    }
}
