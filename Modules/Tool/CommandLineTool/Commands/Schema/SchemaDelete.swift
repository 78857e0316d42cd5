// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

struct SchemaDelete: ParsableCommand, RegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes a subject, or one version of it.",
        discussion: """
            A soft delete hides versions; consumers still get the schemas by their ids. After --permanent they do not, \
            unless another subject has the same schema.

            EXAMPLES:
              myelin schema delete orders-value:1 --dry-run
              myelin schema delete orders-value --permanent
            """, aliases: ["remove"])

    @Argument(help: ArgumentHelp("Without a version: all of the subject.", valueName: "subject[:version]"))
    var name: VersionName

    @Flag(help: "Delete permanently, also what is soft-deleted already.")
    var permanent = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var common: CommonOptions

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        let (client, subject) = (registry.client, name.subject)
        let versions = chosen(from: try await client.versions(of: subject, includingDeleted: permanent))
        guard let last = versions.last else { throw try await registry.missing(name) }
        try await check(versions, at: registry)
        let what =
            name.number == nil ? "subject \(subject) with \(Wording.count(versions.count, "version"))" : last.name
        let verb = permanent ? "permanently delete" : "soft-delete"
        if !confirmation.validateOnly {
            let ids = Wording.form(for: versions.count, "id") + " " + versions.map(\.id).listed
            let effect = permanent ? "may become unreadable" : "stay readable"
            try context.confirm(
                ["This will \(verb) \(what). Records with the schema \(ids) \(effect)."], "Continue?",
                unless: confirmation.yes)
            let number = name.number.map { _ in last.number }
            if versions.contains(where: { !$0.isDeleted }) { try await client.delete(subject, version: number) }
            if permanent { try await client.delete(subject, version: number, permanently: true) }
        }
        let document: JSONValue = [
            "subject": .string(subject.rawValue), "versions": .array(versions.map { .integer($0.number) }),
            "isPermanent": .boolean(permanent), "deleted": .boolean(!confirmation.validateOnly),
        ]
        try context.show(
            Sentence("\(confirmation.validateOnly ? "would \(verb)" : "\(verb)d") \(what)", document),
            as: common.output)
    }

    private func chosen(from versions: [SchemaVersion]) -> [SchemaVersion] {
        switch name.number {
        case nil: versions
        case SchemaVersion.latest?: versions.filter { !$0.isDeleted }.suffix(1)
        case let number?: versions.filter { $0.number == number }
        }
    }

    /// Finds what the registry would refuse before anybody is asked.
    private func check(_ versions: [SchemaVersion], at registry: RegistrySession) async throws {
        let mode = try await registry.client.mode(of: name.subject)
        guard !mode.isReadOnly else { throw Failure("\(name.subject.title) is in mode \(mode.rawValue)") }
        for version in versions {
            let referrers = Set(try await registry.client.referrers(of: version.key)).subtracting(versions.map(\.id))
            guard let referrer = referrers.min() else { continue }
            throw Failure(
                "\(version.name) cannot be deleted while the schema with id \(referrer) refers to it",
                advice: ["What uses what: \(registry.command("list --versions"))"])
        }
    }
}
