// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Text
import WireProtocol

struct TierClaim: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "claim", abstract: "Makes this cluster the owner of its object store and its lake.",
        discussion: """
            For a cluster that replaces the store's owner, such as one that is restored from a backup. Never run it on \
            a copy for tests. It watches the store for one lease, and is refused while the owner runs. It also ends \
            the pause of deletions after a restart on other machines. Says what follows and asks; without a terminal \
            it needs --yes. A cluster that was rebuilt on empty disks needs 'myelin cluster restore' instead.

            If the cluster has tables, its lake workers claim the lake in the same way, and 'myelin doctor tables' \
            shows the outcome.

            EXAMPLES:
              myelin tier claim --dry-run
              myelin tier claim --yes
              myelin tier claim --only lake
            """)

    enum Place: String, CaseIterable, ExpressibleByArgument {
        case store, lake
    }

    private static let lakeWarning =
        "The lake workers take the lake, and delete files there. On a copy or a clone with the original's "
        + "myelin.lake.url, that destroys the original's tables."

    @Option(help: ArgumentHelp("Claims only one of the two.", valueName: "place"))
    var only: Place?

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let places = try await places(of: node)
        var claim =
            places.contains(.store)
            ? try await node.client.call(Admin.tierClaim, .with { $0.validateOnly = true }) : .init()
        let isOwner = claim.former.standing == .owner && claim.former.graceEnd == nil
        let claimsStore = !confirmation.validateOnly && places.contains(.store) && !isOwner
        let claimsLake = !confirmation.validateOnly && places.contains(.lake)
        let lakeWarnings = places.contains(.lake) ? [Self.lakeWarning] : []
        if claimsStore || claimsLake {
            let deed = claimsStore ? ["This makes the cluster the owner of its object store."] : []
            let question = claimsStore ? "Claim the store\(claimsLake ? " and the lake" : "")?" : "Claim the lake?"
            try context.confirm(deed + claim.warnings + lakeWarnings, question, unless: confirmation.yes)
        }
        if claimsStore { claim = try await node.client.call(Admin.tierClaim, .init()) }
        if claimsLake { _ = try await node.client.call(Admin.lakeClaim, .init()) }
        let warnings = claim.warnings + lakeWarnings
        if !(claimsStore || claimsLake) || confirmation.yes {
            for warning in warnings { context.console.tell(warning) }
        }
        let document: JSONValue = [
            "claimed": .boolean(claimsStore), "former": claim.former.document, "warnings": .strings(warnings),
            "lakeRequested": .boolean(claimsLake),
        ]
        let clauses = places.map { place in
            switch place {
            case .store where isOwner: "this cluster may write to the object store already"
            case .store: "\(claimsStore ? "claimed" : "would claim") the object store"
            case .lake where claimsLake:
                "asked the lake workers to claim the lake; 'myelin doctor tables' shows the outcome"
            case .lake: "would ask the lake workers to claim the lake"
            }
        }
        try context.show(Sentence(clauses.joined(separator: "; "), document), as: common.output)
    }

    private func places(of node: NodeSession) async throws -> [Place] {
        if let only { return [only] }
        let found = try await node.client.call(Admin.lakeClaim, .with { $0.validateOnly = true })
        return !found.hasTables ? [.store] : found.hasStore ? [.store, .lake] : [.lake]
    }
}

extension Admin.StoreOwner {
    var document: JSONValue {
        ["standing": .string("\(standing)"), "clusterId": clusterID.isEmpty ? .null : .string(clusterID)]
    }

    /// For `tier status`; nil if there is nothing to say.
    var remark: String? {
        switch standing {
        case .owner where graceEnd != nil:
            "deletions pause, because this cluster may be a clone of the store's owner; see 'myelin doctor'"
        case .unknown, .owner, .unguarded: nil
        case .waiting: "waiting for the store's lease; uploads pause until then"
        case .reader where hasSameID:
            "read-only: another copy of this cluster's data folders, or an earlier life, owns the store; see 'myelin doctor'"
        case .reader:
            "read-only: another cluster\(clusterID.isEmpty ? "" : " (id \(clusterID))") owns the store; see 'myelin doctor'"
        }
    }
}
