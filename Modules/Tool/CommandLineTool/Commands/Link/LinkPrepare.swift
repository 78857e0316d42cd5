// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import ClusterSecurity
import Text
import WireProtocol

struct LinkPrepare: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "prepare", abstract: "Prepares a primary or its standby for failover and failback.",
        discussion: """
            Creates the user myelin-link, which may read all topics and alter the cluster. With --source it also \
            creates a link for all topics. Run it on the primary, and then with --source on the standby, with the \
            same password. A user or link that exists stays as it is, so the playbook and the chart run it every time.

            EXAMPLES:
              myelin link prepare --password-file link-password
              myelin link prepare --password-file link-password --source m1:9093 --source-config /etc/myelin/link.properties
            """)

    static let user = "myelin-link"

    @Option(
        help: ArgumentHelp("File with the user's password; - is standard input.", valueName: "file"),
        completion: .file())
    var passwordFile: String

    @Option(help: ArgumentHelp("Kafka listeners of the primary: host:port,host:port.", valueName: "addresses"))
    var source: CommaList?

    @Option(
        help: ArgumentHelp("A client's properties with that login, on the brokers of both clusters.", valueName: "file")
    )
    var sourceConfig: BrokerPath?

    @Option(help: "The name of the link.")
    var name = "dr"

    @Flag(help: "Also mirror the portal's teams, keys and grants.")
    var portal = false

    @OptionGroup var common: CommonOptions

    func validate() throws {
        if (source == nil) != (sourceConfig == nil) {
            throw ValidationError("--source and --source-config go together")
        }
        if portal, source == nil { throw ValidationError("--portal needs --source") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let password = try context.readSecret(from: passwordFile)
        guard try await !node.client.accessPolicy().allowsWithoutEntries else {
            throw Failure(
                "the link's ACLs for all topics would lock out clients that rely on allow.everyone.if.no.acl.found",
                advice: ["Give every application its ACLs, and turn that setting off."])
        }
        // The ACLs come first: they make the user an administrator, whose keys no link exports.
        try await node.client.alterAccess(adding: Self.rules.map { Admin.AccessRule($0) })
        let known = try await node.client.user(named: Self.user)?.mechanisms ?? []
        // Setting a password again would close the link's connections.
        let lacking = SaslMechanism.scram.filter { !known.contains($0) }
        for mechanism in lacking { try await node.client.setPassword(password, of: Self.user, for: mechanism) }
        let report = PreparationReport(isUserNew: !lacking.isEmpty, newLink: try await createLink(with: node.client))
        try context.show(SuggestingReport(report, node.connection), as: common.output)
    }

    /// - Returns: Nil if no link is wanted, or if it exists. After a failover its source may be gone.
    private func createLink(with client: AdminClient) async throws -> LinkChangeReport? {
        guard let source, let sourceConfig,
            try await !client.call(Admin.linkStatus, .init()).links.contains(where: { $0.name == name })
        else { return nil }
        let change = try await client.call(
            Admin.linkCreate,
            .with {
                $0.name = name
                $0.source = source.items
                $0.propertiesPath = sourceConfig.absolute
                $0.topics = ["*"]
                $0.includesPortal = portal
            })
        return LinkChangeReport(change: change, verb: ("create", "created"), validateOnly: false)
    }

    /// - SeeAlso: docs/reference/cluster-linking.md, "Permissions at the source"
    private static var rules: [AccessControlEntry] {
        let grants: [(ResourcePattern, [AccessOperation])] = [
            (ResourcePattern(.topic, "*"), [.read, .describeConfigs]),
            (ResourcePattern(.group, "*"), [.describe, .describeConfigs]),
            (ResourcePattern(.cluster, ResourcePattern.clusterName), [.describe, .describeConfigs, .alter]),
        ]
        return grants.flatMap { pattern, operations in
            operations.map { AccessControlEntry(.allow, $0, on: pattern, to: .user(user)) }
        }
    }
}

private struct PreparationReport: Report {
    let isUserNew: Bool
    let newLink: LinkChangeReport?

    var document: JSONValue {
        [
            "user": .string(LinkPrepare.user), "changed": .boolean(isUserNew || newLink != nil),
            "newLink": newLink?.document ?? .null,
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        ["\(isUserNew ? "created" : "kept") user \(LinkPrepare.user)"] + (newLink?.lines(on: terminal) ?? [])
    }
}
