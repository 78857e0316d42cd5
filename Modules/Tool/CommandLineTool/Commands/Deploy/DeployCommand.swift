// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Certificates
import ClusterSecurity
import Foundation
import Text
import Transport

struct DeployCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "deploy", abstract: "Prepares a secure cluster for a list of machines.",
        subcommands: [DeployInit.self])
}

struct DeployInit: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "init", abstract: "Writes settings and certificates for each host, and an Ansible inventory.",
        discussion: """
            The cluster has TLS, logins and ACLs from its first start. The tool gets a profile with the cluster's name \
            and the administrator's certificate. No machine is contacted.

            Run it again after changing the list, or to renew certificates that expire soon. The authority, the \
            cluster's id and the ids of nodes stay. The folder holds the authority's key: keep it secret, and back it up.

            A list of hosts:
              name: production
              bootstrap: kafka.example.org
              administrator: ann@example.org
              controllers: [m1.example.org, m2.example.org, m3.example.org]
              brokers: [m1.example.org, m2.example.org, m3.example.org]
              portals: [m1.example.org]

            EXAMPLES:
              myelin deploy init --hosts hosts.yaml --out production
              myelin deploy init --hosts hosts.yaml --out production --renew --days 90
              myelin deploy init --hosts standby.yaml --out standby --standby-of production
              myelin deploy init --hosts hosts.yaml --out production --replace-ca trust
            """)

    @Option(
        help: ArgumentHelp("YAML file with the hosts; - is standard input.", valueName: "file"), completion: .file())
    var hosts: String

    @Option(help: ArgumentHelp("Folder to create or update.", valueName: "folder"), completion: .directory)
    var out: String

    @Option(help: ArgumentHelp("Days of validity of new certificates.", valueName: "count"))
    var days = 365

    @Flag(help: "Renew all certificates, not only those that expire soon.")
    var renew = false

    @Flag(help: "Remove the nodes that are no longer listed, and revoke their certificates.")
    var remove = false

    @Option(
        help: ArgumentHelp(
            "Make a standby of the cluster in this folder, with its CA and bootstrap name.", valueName: "folder"),
        completion: .directory)
    var standbyOf: String?

    @Option(
        help: ArgumentHelp("Take one step of replacing the CA's key. Run the playbook after each.", valueName: "step"))
    var replaceCa: AuthorityReplacement.Step?

    @OptionGroup var outputOptions: OutputOptions

    func validate() throws {
        try checkDays(days)
        if out.isEmpty { throw ValidationError("--out is empty; the folder here is .") }
        if standbyOf == "" { throw ValidationError("--standby-of is empty") }
    }

    func run(in context: CommandEnvironment) async throws {
        let folder = DeploymentFolder(out)
        let primary = try PrimaryCluster.of(folder, at: standbyOf)
        let list: HostList
        do {
            list = try HostList(TextFile(hosts, in: context), isStandby: primary != nil)
        } catch let error as InputError { throw Failure(error) }
        try primary?.check(list)
        var identity = try folder.identity(named: list.name)
        identity.bootstrap = primary?.identity.bootstrap ?? list.bootstrap
        let removed = try identity.admit(list.entries)
        guard remove || removed.isEmpty else {
            throw Failure.usage(
                "the list lacks " + removed.map { "\($0.name) on \($0.host)" }.joined(separator: ", "),
                advice: ["If they have left the cluster, add --remove, which revokes their certificates."])
        }
        let deployment = Deployment(list, identity, standbyOf: primary)
        let profiles = try profiles(with: deployment, in: folder, context)

        // Nothing was written up to here. After a failure below, the next run completes the work.
        let now = Date()
        let replacement = try replaceCa.map {
            try AuthorityReplacement(folder: folder).take($0, for: list.name, at: now)
        }
        try AuthorityReplacement(folder: primary?.folder ?? folder).requireFinishedStep()
        if let primary {
            try folder.join(primary)
            identity.primary = folder.relativePath(to: primary.folder)
            identity.primaryId = primary.identity.clusterId
        }
        try folder.prepareAuthority(of: list.name, at: now)
        for member in removed {
            try folder.remove(member, at: now)
            if !identity.members.contains(where: { $0.host == member.host }) { try folder.removeMachine(member.host) }
        }
        try folder.save(identity)
        let administrator = CertificateHolder(name: Deployment.administrator, hosts: [], node: nil)
        let issued = try (deployment.nodes.map(deployment.holder) + [administrator]).filter {
            try folder.maybeIssue(to: $0, days: days, evenIfGood: renew)
        }
        try folder.write(deployment)
        try profiles.save(to: context.profilePath)

        for caution in list.cautions + (primary?.cautions(about: list) ?? []) { context.console.tell(caution) }
        if let replacement { context.console.tell(replacement) }
        if let standbyOf {
            context.console.tell("run the playbook for \(standbyOf) first, which creates the link's user")
        }
        for partner in replaceCa != nil || !removed.isEmpty ? try folder.partners() : [] {
            context.console.tell(
                "\(partner.path) has the same CA: run 'myelin deploy init' and the playbook for it too")
        }
        let report = DeploymentReport(
            identity: identity, folder: out, issued: issued.map(\.name), removed: removed,
            isCurrent: profiles.current == list.name)
        try context.show(report, as: outputOptions.output)
    }

    /// The user's profiles, with one for this cluster.
    private func profiles(
        with deployment: Deployment, in folder: DeploymentFolder, _ context: CommandEnvironment
    ) throws -> ProfileFile {
        var file = try ProfileFile.load(from: context.profilePath)
        let name = deployment.list.name
        var profile = Profile(
            name: name, cluster: deployment.addresses(.broker),
            login: Login(ca: folder.authorityPath, certificate: folder.administratorPath))
        if let known = file[name] {
            // With the same brokers, it is this cluster's profile from before the folder was moved.
            guard known.login.certificate == folder.administratorPath || known.cluster == profile.cluster else {
                throw Failure.usage(
                    "the profile '\(name)' is for another cluster, at \(known.cluster)",
                    advice: ["Give this cluster another name, or: myelin config profile remove \(name)"])
            }
            profile.token = known.token
        }
        if let portal = deployment.nodes(.portal).first {
            (profile.portal, profile.portalCA) = ("https://\(portal.portalAddress)", folder.authorityPath)
            if portal.entry.settings["myelin.portal.ssl.keystore.location"] != nil {
                // The operator's own certificate is for the public address, and the system is to trust it.
                profile.portal =
                    try portal.entry.settings["myelin.portal.address"].map(PortalSession.address) ?? profile.portal
                profile.portalCA = nil
            }
        }
        file.put(profile)
        file.current = file.current ?? name
        return file
    }
}

private struct DeploymentReport: Report {
    let identity: ClusterIdentity
    let folder: String
    /// The names of the new certificates.
    let issued: [String]
    let removed: [ClusterIdentity.Member]
    /// Whether the cluster's profile is the default one.
    let isCurrent: Bool

    var document: JSONValue {
        func nodes(_ members: [ClusterIdentity.Member]) -> JSONValue {
            .array(members.map { ["role": .string($0.role), "nodeId": .integer($0.id), "host": .string($0.host)] })
        }
        return [
            "name": .string(identity.name), "clusterId": .string(identity.clusterId), "nodes": nodes(identity.members),
            "removed": nodes(removed), "issued": .strings(issued),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        var table = Table([.text("NODE"), .text("HOST"), .text("CERTIFICATE")])
        for member in identity.members {
            table.add([Cell(member.name), Cell(member.host), Cell(issued.contains(member.name) ? "issued" : "kept")])
        }
        for member in removed { table.add([Cell(member.name), Cell(member.host), Cell("revoked", .warning)]) }
        let notes = [
            "", "The cluster's id is \(identity.clusterId). Keep \(folder) secret, and back it up.",
            "Next: ansible-playbook -i \(folder)/inventory.yaml /usr/share/myelin/ansible/site.yaml -e myelin_package=FILE",
        ]
        let profile = isCurrent ? [] : ["To make it the tool's default: myelin config profile use \(identity.name)"]
        return table.lines(on: terminal) + (notes + profile).map(\.printable)
    }
}
