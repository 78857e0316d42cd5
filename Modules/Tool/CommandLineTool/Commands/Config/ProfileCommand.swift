// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import Text

struct ProfileCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "profile", abstract: "Keeps names for clusters in ~/.config/myelin/config.yaml.",
        subcommands: [ProfileAdd.self, ProfileUse.self, ProfileList.self, ProfileRemove.self])
}

struct ProfileAdd: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "add", abstract: "Gives a cluster a name; the first one becomes the current profile.",
        discussion: """
            A profile that exists gets the new address; what is not named of its login stays. Files are named, not copied.

            EXAMPLES:
              myelin config profile add local 127.0.0.1:9190
              myelin config profile add production broker-1.example.com:9190 --use
              myelin config profile add shop b1:9190 --certificate certs/admin.pem
              myelin config profile add shop b1:9190 --login ann --store-password
            """)

    @Argument(help: "Name of the profile.")
    var name: String

    @Argument(help: "Addresses of nodes: host:port,host:port.")
    var address: String

    @Flag(help: "Make it the current profile.")
    var use = false

    @Flag(help: "Ask for the password and keep it in the profile. Without it the password is asked for each time.")
    var storePassword = false

    @Option(help: ArgumentHelp("File whose first line is the password.", valueName: "file"), completion: .file())
    var passwordFile: String?

    @Option(help: ArgumentHelp("How to log in; SCRAM-SHA-512 unless said.", valueName: "mechanism"))
    var mechanism: String?

    @OptionGroup var loginOptions: LoginOptions
    @OptionGroup var outputOptions: OutputOptions

    func validate() throws {
        if storePassword, passwordFile != nil {
            throw ValidationError("Give --store-password or --password-file, not both")
        }
        if name.isEmpty { throw ValidationError("A profile needs a name") }
        if let flaw = NodeAddress.flaw(in: address) {
            throw ValidationError(
                "'\(flaw)' is not a valid address: write host:port, for example \(NodeAddress.builtIn)")
        }
    }

    func run(in context: CommandEnvironment) async throws {
        var file = try ProfileFile.load(from: context.profilePath)
        var given = loginOptions.given
        // Store absolute paths, because later commands may run in other folders.
        func absolute(_ path: String) -> String { URL(filePath: path).path }
        given.ca = given.ca.map { $0 == Login.systemAuthorities ? $0 : absolute($0) }
        given.certificate = given.certificate.map(absolute)
        (given.passwordFile, given.mechanism) = (passwordFile.map(absolute), mechanism)
        if storePassword { given.password = try password(in: context) }
        var profile = file[name] ?? Profile(name: name, cluster: address)
        (profile.cluster, profile.login) = (address, given.completed(by: profile.login))
        profile.isPortalOnly = false
        // Report unusable files now instead of at the first command.
        _ = try profile.login.tls()
        file.put(profile)
        if use || file.current == nil { file.current = name }
        try file.save(to: context.profilePath)
        let isCurrent = file.current == name
        if use { warnOfVariable(context) }
        try context.show(
            Sentence(
                "profile \(name) is \(address)\(isCurrent ? ", and current" : "")",
                ["name": .string(name), "cluster": .string(address), "isCurrent": .boolean(isCurrent)]),
            as: outputOptions.output)
    }
}

extension ProfileAdd {
    fileprivate func password(in context: CommandEnvironment) throws -> String {
        if let password = try context.askSecret("Password of \(loginOptions.login ?? "the user")") {
            return password
        }
        throw Failure.usage("there is no terminal to ask for a password", advice: ["Name a file: --password-file FILE"])
    }
}

/// Warns if `MYELIN_CLUSTER` is set, because it overrides the profile and commands would go to the other cluster.
private func warnOfVariable(_ context: CommandEnvironment) {
    guard let cluster = context.environment["MYELIN_CLUSTER"], !cluster.isEmpty else { return }
    context.console.tell(
        "MYELIN_CLUSTER is set and comes before any profile: commands still go to \(cluster)",
        advice: ["Remove it: unset MYELIN_CLUSTER"])
}

struct ProfileUse: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "use", abstract: "Makes a profile the current one.",
        discussion: """
            EXAMPLES:
              myelin config profile use local
            """)

    @Argument(help: "Name of the profile.", completion: .profiles)
    var name: String

    @OptionGroup var outputOptions: OutputOptions

    func run(in context: CommandEnvironment) async throws {
        var file = try ProfileFile.load(from: context.profilePath)
        guard let profile = file[name] else { throw file.unknown(name) }
        file.current = name
        try file.save(to: context.profilePath)
        warnOfVariable(context)
        try context.show(
            Sentence(
                "current profile is \(name), \(profile.cluster)",
                ["name": .string(name), "cluster": .string(profile.cluster), "isCurrent": true]),
            as: outputOptions.output)
    }
}

struct ProfileList: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the profiles.",
        discussion: """
            EXAMPLES:
              myelin config profile list
            """)

    @OptionGroup var outputOptions: OutputOptions

    func run(in context: CommandEnvironment) async throws {
        let file = try ProfileFile.load(from: context.profilePath)
        try context.show(ProfileListReport(file: file), as: outputOptions.output)
    }
}

struct ProfileRemove: ParsableCommand, ToolCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Removes a profile. The cluster is not touched.",
        discussion: """
            EXAMPLES:
              myelin config profile remove local
            """, aliases: ["delete"])

    @Argument(help: "Name of the profile.", completion: .profiles)
    var name: String

    @OptionGroup var outputOptions: OutputOptions

    func run(in context: CommandEnvironment) async throws {
        var file = try ProfileFile.load(from: context.profilePath)
        guard file[name] != nil else { throw file.unknown(name) }
        file.remove(name)
        try file.save(to: context.profilePath)
        try context.show(
            Sentence("removed profile \(name)", ["name": .string(name), "removed": true]), as: outputOptions.output)
    }
}

struct ProfileListReport: Report {
    let file: ProfileFile

    var document: JSONValue {
        [
            "current": .optional(file.current),
            "profiles": .array(
                file.profiles.map {
                    [
                        "name": .string($0.name), "cluster": .string($0.cluster),
                        "isCurrent": .boolean($0.name == file.current), "user": .optional($0.login.user),
                        "ca": .optional($0.login.ca), "certificate": .optional($0.login.certificate),
                        "portal": .optional($0.portal),
                    ]
                }),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !file.profiles.isEmpty else {
            return ["no profiles; add one: myelin config profile add local 127.0.0.1:9190"]
        }
        let hasLogins = file.profiles.contains { $0.login != Login() }
        var table = Table(
            [.text("PROFILE"), .text("CLUSTER"), .text("CURRENT")] + (hasLogins ? [.text("LOGIN")] : []))
        for profile in file.profiles {
            table.add(
                [
                    Cell(profile.name), Cell(profile.namesCluster ? profile.cluster : profile.portal ?? "-"),
                    profile.name == file.current ? "yes" : "",
                ]
                    + (hasLogins ? [Cell("\(profile.login)")] : []))
        }
        return table.lines(on: terminal)
    }
}
