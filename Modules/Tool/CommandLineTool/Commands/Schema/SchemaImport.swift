// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

struct SchemaImport: ParsableCommand, RegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Copies the schemas of another registry with their ids.",
        discussion: """
            Keeps ids, versions, soft deletes, references, configs, modes and wrapped keys. The source is the address \
            of a registry, or a file: of schema export, the answer of GET /schemas, or the keys and values of the \
            topic _schemas. Where an id or a version is taken by another schema or key, nothing is changed. Repeat \
            the command to continue after an interruption, or to fetch what is new. It asks before it deletes a \
            version or replaces a config or a mode.

            EXAMPLES:
              myelin schema import http://registry:8081 --dry-run
              myelin schema import schemas.json
              myelin schema import schemas.json --registry http://registry:8081
            """)

    @Argument(help: "Address of a registry, or a file; - is standard input.", completion: .file())
    var source: String

    @Option(
        help: ArgumentHelp(
            "User of the source. The password comes from MYELIN_SOURCE_PASSWORD, or is asked for; a token from MYELIN_SOURCE_TOKEN.",
            valueName: "user"))
    var sourceUser: String?

    @Option(
        help: ArgumentHelp("PEM file of the CAs to trust for the source.", valueName: "file"),
        completion: .file())
    var sourceCa: String?

    @Flag(help: "Leave out the source's modes, for example because it was made read-only for the move.")
    var withoutModes = false

    @Flag(help: "Leave out the wrapped keys. Encrypted fields cannot be read without them.")
    var withoutKeys = false

    @Flag(help: "Import only the wrapped keys, as after a failover. A conflict does not hold up the other keys.")
    var onlyKeys = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if withoutKeys, onlyKeys { throw ValidationError("Give only one of --without-keys and --only-keys.") }
    }

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        var dump = try await read(in: context)
        if withoutModes { dump.modes = [:] }
        let keys = withoutKeys ? KeySet() : dump.keys
        if !withoutKeys { warnOfMissingKeys(in: dump, in: context) }
        if onlyKeys { dump = RegistryDump() }
        func makePlan() async throws -> ImportPlan {
            ImportPlan(from: dump, to: try await registry.dump(including: dump.subjects, in: context))
        }
        let plan = try await makePlan()
        var merge = try await registry.client.import(keys, validateOnly: true)
        var isApplied = plan.conflicts.isEmpty && (merge.conflicts.isEmpty || onlyKeys) && !confirmation.validateOnly
        if isApplied {
            let losses = plan.losses
            try context.confirm(losses, "Continue?", unless: confirmation.yes || losses.isEmpty)
            // A producer that finds its schema before its key would make another key.
            merge = try await registry.client.import(keys)
            isApplied = merge.conflicts.isEmpty
        }
        if isApplied, plan.stepCount > 0 {
            try await perform(plan, at: registry, in: context)
            try verify(await makePlan())
        }
        try context.show(ImportReport(plan: plan, keys: merge, isApplied: isApplied), as: common.output)
        guard plan.conflicts.isEmpty else {
            throw Failure(
                "\(Wording.count(plan.conflicts.count, "version")) cannot be imported; nothing was changed")
        }
        guard merge.conflicts.isEmpty else {
            throw Failure(
                "\(Wording.count(merge.conflicts.count, "key")) cannot be imported; no schema was changed")
        }
    }

    /// A dump of `_schemas` has no keys, and neither has a subject that no producer has used yet.
    private func warnOfMissingKeys(in dump: RegistryDump, in context: CommandEnvironment) {
        let missing = Set(dump.keyNeeds.filter { !$0.isInherited }.map(\.series.subject)).subtracting(
            dump.keys.deks.map(\.subject)
        ).sorted()
        guard let first = missing.first else { return }
        context.console.tell(
            "the source has no key for \(Wording.count(missing.count, "subject")) with encrypted fields, such as '\(first)'"
                .printable,
            advice: ["If records use such a subject, import from the registry's address before any producer starts."])
    }

    private func read(in context: CommandEnvironment) async throws -> RegistryDump {
        if source.contains("://") {
            let session = try RegistrySession(source, as: .source, user: sourceUser, ca: sourceCa, in: context)
            return try await session.dump(withKeys: !withoutKeys, in: context)
        }
        let file = try TextFile(source, in: context)
        do {
            let isYAML = file.text.drop { $0.isWhitespace || $0 == "-" }.hasPrefix("schemas:")
            guard isYAML, let node = try file.yaml() else {
                return try RegistryDump(parsing: file.text)
            }
            return try RegistryDump(JSONValue(yaml: node))
        } catch let error where !(error is InputError) {
            throw Failure.usage("\(file.name) is not a valid dump of a registry: \(reason(error))")
        }
    }

    private func perform(_ plan: ImportPlan, at registry: RegistrySession, in context: CommandEnvironment) async throws
    {
        let progress = Progress("importing", on: context)
        defer { progress.finish() }
        var doneCount = 0
        do {
            try await registry.client.perform(plan) {
                doneCount += 1
                progress.update(Double(doneCount) / Double(plan.stepCount), Wording.count(Int64(doneCount), "change"))
            }
        } catch {
            progress.finish()
            context.console.tell(
                "the import stopped after \(doneCount) of \(Wording.count(Int64(plan.stepCount), "change"))",
                advice: ["Run the same command again to continue."])
            throw error
        }
    }

    /// A registry may answer a registration with a version that it has, in place of the one that was sent.
    private func verify(_ rest: ImportPlan) throws {
        let flaws =
            rest.conflicts.map { "\($0.key.subject):\($0.key.number): \($0.reason)" }
            + rest.additions.map { "\($0.name) is missing" }
        guard flaws.isEmpty else {
            throw Failure("the registry has not stored all versions as they were sent", advice: Array(flaws.prefix(20)))
        }
    }
}

extension ImportPlan {
    /// What the import takes away from the registry, in sentences.
    fileprivate var losses: [String] {
        let existing = Set(target.versions.map(\.key))
        let losses = [
            ("soft-delete", deletions.filter(existing.contains).map { "\($0.subject):\($0.number)" }),
            ("change the config of", configs.keys.filter { target.configs[$0] != nil }.sorted().map(\.title)),
            (
                "change the mode of",
                modes.keys.filter { (target.modes[$0] ?? .import) != .import }.sorted().map(\.title)
            ),
        ]
        return losses.filter { !$1.isEmpty }.map { verb, names in
            let more = names.count > 10 ? " and \(names.count - 10) more" : ""
            return "The import will \(verb) \(names.prefix(10).joined(separator: ", "))\(more).".printable
        }
    }
}

private struct ImportReport: Report {
    let plan: ImportPlan
    let keys: KeyMerge
    let isApplied: Bool

    var document: JSONValue {
        let schemas: JSONValue = [
            "addedVersionCount": .integer(plan.additions.count), "presentVersionCount": .integer(plan.presentCount),
            "deletedVersionCount": .integer(plan.deletions.count), "configCount": .integer(plan.configs.count),
            "modeCount": .integer(plan.modes.count),
            "conflicts": .array(
                plan.conflicts.map {
                    [
                        "subject": .string($0.key.subject.rawValue), "version": .integer($0.key.number),
                        "reason": .string($0.reason),
                    ]
                }),
            "imported": .boolean(isApplied),
        ]
        guard !keys.entries.isEmpty else { return schemas }
        return schemas.adding(["keyCount": .integer(keys.changeCount), "keys": keys.json])
    }

    func lines(on terminal: Terminal) -> [String] {
        guard plan.conflicts.isEmpty, keys.conflicts.isEmpty else {
            return plan.conflicts.map { "\($0.key.subject):\($0.key.number): \($0.reason)".printable }
                + keys.conflicts.map { "\($0.name): \($0.conflict ?? "")".printable }
        }
        var counts = [
            (plan.additions.count, "version"), (plan.deletions.count, "soft delete"), (plan.configs.count, "config"),
            (plan.modes.count, "mode"),
        ].map { Wording.count(Int64($0), $1) }
        if keys.changeCount > 0 { counts.append(Wording.count(Int64(keys.changeCount), "key")) }
        let summary =
            "\(isApplied ? "imported" : "would import") \(counts.joined(separator: ", ")); "
            + "the registry had \(Wording.count(Int64(plan.presentCount), "version")) already"
        // The mode of a context decides whether producers can register at all.
        let modes = plan.modes.filter(\.key.isContext).sorted { $0.key < $1.key }.map {
            "\($0.key.title) \(isApplied ? "is now" : "would be") in mode \($0.value.rawValue), as in the source"
        }
        return ([summary] + (isApplied ? [] : plan.losses) + modes).map(\.printable)
    }
}
