// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Synchronization
import Text

struct SchemaExport: ParsableCommand, RegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Prints all that the registry holds, for schema import.",
        discussion: """
            Versions with their ids, soft-deleted ones too, the configs and modes of subjects and contexts, and the \
            wrapped keys of encrypted fields. The document is JSON unless --output says yaml.

            EXAMPLES:
              myelin schema export > schemas.json
              myelin schema export --registry http://registry:8081 > schemas.json
            """)

    @Flag(help: "Leave out the wrapped keys. Encrypted fields cannot be read without them.")
    var withoutKeys = false

    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var common: CommonOptions

    func run(_ registry: RegistrySession, in context: CommandEnvironment) async throws {
        let document = try await registry.dump(withKeys: !withoutKeys, in: context).json
        try context.show(Sentence("", document), as: common.output == .yaml ? .yaml : .json)
    }
}

extension RegistrySession {
    /// Reads the whole registry, and shows how far it has come.
    func dump(including more: Set<SubjectName> = [], withKeys: Bool = false, in context: CommandEnvironment)
        async throws -> RegistryDump
    {
        let progress = Progress("reading \(url ?? "the registry")", on: context)
        defer { progress.finish() }
        let readCount = Atomic(0)
        do {
            var dump = try await client.dump(including: more) { count in
                let done = readCount.add(1, ordering: .relaxed).newValue
                progress.update(Double(done) / Double(count), Wording.count(Int64(done), "subject"))
            }
            if withKeys { dump.keys = try await keys(for: dump.keyNeeds) }
            return dump
        } catch {
            throw explained(error)
        }
    }

    private func keys(for needs: Set<KeyNeed>) async throws -> KeySet {
        let dump = try await client.keyDump(for: needs)
        guard let subject = dump.withheld.first else { return dump.keys }
        throw Failure(
            "you may not get the keys of \(Wording.count(dump.withheld.count, "subject")), such as '\(subject)'"
                .printable,
            advice: ["Log in as a user who may read their topics, or leave all keys out: --without-keys"])
    }
}
