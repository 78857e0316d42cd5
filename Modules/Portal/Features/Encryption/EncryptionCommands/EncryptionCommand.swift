// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser
package import CommandLineTool
package import EncryptionModel
import PortalAPI
import SchemaRegistry
import Text

/// The top-level commands of this feature. `MyelinCommand` lists them among those of the core.
package let encryptionCommands: [any ParsableCommand.Type] = [EncryptionCommand.self]

struct EncryptionCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "encryption", abstract: "Manages a tenant's keys, and the fields that producers encrypt.",
        discussion: """
            EXAMPLES:
              myelin encryption keys shop
              myelin encryption set shop.payments card --key shop__cards
            """,
        subcommands: [EncryptionKeys.self, EncryptionRegisterKey.self, EncryptionShow.self, EncryptionSet.self])
}

struct EncryptionKeys: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "keys", abstract: "Lists a tenant's key encryption keys.",
        discussion: """
            EXAMPLES:
              myelin encryption keys shop
            """)
    static let endpoint = EncryptionEndpoints.keys
    static let format = ListFormat<TeamKey>(
        "keys", whenEmpty: "no keys; register one: myelin encryption register-key --help",
        columns: ["KEY", "KMS", "KEY ID", "USED BY"]
    ) { [$0.name, $0.kmsType, $0.kmsKeyId, $0.subjects.isEmpty ? "-" : $0.subjects.joined(separator: ", ")] }

    @OptionGroup var tenant: TenantArgument
    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(tenant.name, query: environment.query) }
}

struct EncryptionRegisterKey: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "register-key", abstract: "Registers a key of a tenant's KMS.",
        discussion: """
            EXAMPLES:
              myelin encryption register-key shop__cards --kms hcvault \\
                --key-id https://vault:8200/transit/keys/cards
            """)

    @Argument(help: "Name of the key, as TENANT__NAME.")
    var name: String

    @Option(help: ArgumentHelp("hcvault, aws-kms, azure-kms or gcp-kms.", valueName: "type"))
    var kms: String

    @Option(help: ArgumentHelp("The key's address, ARN or resource name in the KMS.", valueName: "id"))
    var keyId: String

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard let type = KMSType(rawValue: kms) else {
            throw Failure.usage("--kms has to be one of \(KMSType.allCases.map(\.rawValue).joined(separator: ", "))")
        }
        guard type.takes(keyId) else { throw Failure.usage("--key-id has to look like \(type.exampleKeyID)") }
        let tenant = try await portal.tenant(KEKName(name).team)
        let body = NewTeamKey(name: name, kmsType: type, kmsKeyId: keyId)
        let key = try await portal.verbatim(
            PortalCall(EncryptionEndpoints.registerKey, tenant, query: environment.query, body: body))
        try context.show(Sentence("registered the key \(key.name)", key.document), as: common.output)
    }
}

struct EncryptionShow: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows which fields of a topic are encrypted, and which can be.",
        discussion: """
            EXAMPLES:
              myelin encryption show shop.payments
            """, aliases: ["describe"])
    static let endpoint = EncryptionEndpoints.encryption

    @Argument(help: "Name of the topic.")
    var topic: String

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(topic, query: environment.query) }
}

struct EncryptionSet: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "set", abstract: "Registers a version of a topic's schema that encrypts exactly these fields.",
        discussion: """
            An option that is left out stays as it is. Without fields, they stay as they are too.

            EXAMPLES:
              myelin encryption set shop.payments card --key shop__cards
              myelin encryption set shop.payments card --rollout-until 2027-12-31
            """)

    @Argument(help: "Name of the topic.")
    var topic: String

    @Argument(help: "All fields to encrypt, as 'encryption show' names them.")
    var fields: [String] = []

    @Flag(help: "Encrypt no field any more.")
    var none = false

    @Option(help: ArgumentHelp("A key of the topic's tenant.", valueName: "name"))
    var key: String?

    @Flag(inversion: .prefixedNo, help: "Give equal values equal ciphertext.")
    var deterministic: Bool?

    @Option(help: ArgumentHelp("When producers make a new data key; 0 for never.", valueName: "days"))
    var rotationDays: Int?

    @Option(help: ArgumentHelp("Brokers accept clear text until then; a past date ends that.", valueName: "date"))
    var rolloutUntil: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        guard fields.isEmpty || !none else { throw Failure.usage("--none cannot be combined with fields") }
        let end = rolloutUntil.flatMap { Moment($0) }
        guard rolloutUntil == nil || end != nil else {
            throw Failure.usage("--rollout-until \(TypedTime.Refusal.notADate)")
        }
        let query = environment.query
        var wish = EncryptionChoice(
            fields: fields, key: key, deterministic: deterministic, rotationDays: rotationDays,
            rolloutUntil: end)
        if fields.isEmpty, !none {
            wish.fields = try await portal.call(PortalCall(EncryptionEndpoints.encryption, topic, query: query))
                .choice.fields
            guard !wish.fields.isEmpty else { throw Failure.usage("name the fields to encrypt, or give --none") }
        }
        let check = try await portal.call(PortalCall(EncryptionEndpoints.check, topic, query: query, body: wish))
        let change = PortalChange(
            verb: ("set", "set"), object: "the encryption of \(topic)", consequences: check.consequences,
            call: PortalCall(EncryptionEndpoints.encrypt, topic, query: query, body: wish),
            fields: [
                "topic": .string(topic), "fields": .strings(wish.fields), "consequences": .strings(check.consequences),
            ])
        try await change.perform(confirmation, at: portal, as: common.output, in: context)
        // The fields replace the former ones, so even a change that asks nothing says what it has ended.
        guard confirmation.yes, !confirmation.validateOnly, common.output == .table else { return }
        for line in check.consequences { try context.console.print(line.printable) }
    }
}

extension TopicEncryption: Tabular {
    package func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("schema version", "\(version)")
        if let key = choice.key {
            facts.add("key", Cell(key))
            facts.add("algorithm", Cell(choice.deterministic == true ? "deterministic" : "randomized"))
            facts.add("rotation", Cell(choice.rotationDays.flatMap { $0 > 0 ? "every \($0) days" : nil } ?? "none"))
        }
        if fields.contains(where: \.isEncrypted) {
            let rollout = choice.rolloutUntil.map { "accepted until \(TimeText.format($0.timestamp))" }
            facts.add("clear text", Cell(rollout ?? "refused"))
        }
        for field in fields {
            let state = (field.isEncrypted ? "encrypted" : "clear") + (field.obstacle.map { " (\($0))" } ?? "")
            facts.add("field", Cell("\(([field.name] + field.alsoAt).joined(separator: ", ")): \(state)"))
        }
        return facts.lines(on: terminal)
    }
}
