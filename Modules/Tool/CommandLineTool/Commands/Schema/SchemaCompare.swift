// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import Primitives
import RegistryClient
import SchemaRegistry

/// `schema diff`; the name `SchemaDiff` belongs to its result.
struct SchemaCompare: ParsableCommand, TeamRegistryCommand {
    static let configuration = CommandConfiguration(
        commandName: "diff", abstract: "Shows how two schemas differ.",
        discussion: """
            Each is a file or a version of a subject. A subject alone stands for its last change. White space and comments \
            do not count.

            EXAMPLES:
              myelin schema diff orders-value
              myelin schema diff orders-value:1 orders-value:3
              myelin schema diff orders-value order.avsc
              myelin schema diff released/order.proto order.proto
            """)

    @Argument(help: "The old schema: a file, or subject[:version].", completion: .subjects)
    var old: String

    @Argument(help: "The new one.", completion: .file())
    var new: String?

    @OptionGroup var fileOptions: SchemaFileOptions
    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    func run(in context: CommandEnvironment) async throws {
        func show(_ old: NamedSchema, _ new: NamedSchema) throws {
            try context.show(DiffReport(from: old, to: new), as: common.output)
        }
        if Self.isFile(old) {
            guard let new else { throw Failure.usage("name a second schema to compare \(old) with") }
            if Self.isFile(new) { return try show(file(old, in: context), file(new, in: context)) }
        }
        try await askRegistry(in: context) { registry in
            func read(_ operand: String) async throws -> NamedSchema {
                if Self.isFile(operand) { return try file(operand, in: context) }
                let version = try await Self.version(operand, at: registry)
                return NamedSchema(name: version.name, schema: try await registry.parse(version))
            }
            if let new { return try await show(read(old), read(new)) }
            let version = try await Self.version(old, at: registry)
            let numbers = try await registry.client.versionNumbers(of: version.subject)
            guard let before = numbers.filter({ $0 < version.number }).max() else {
                throw Failure("there is no version before \(version.name)")
            }
            try await show(read("\(version.subject):\(before)"), read(version.name))
        }
    }

    /// A subject that looks like a file is written with its version: `money.proto:latest`.
    private static func isFile(_ operand: String) -> Bool {
        var isFolder: ObjCBool = false
        let exists = FileManager.default.fileExists(atPath: operand, isDirectory: &isFolder) && !isFolder.boolValue
        return exists || operand == "-" || SchemaFile.format(ofEnding: operand) != nil
    }

    private func file(_ path: String, in context: CommandEnvironment) throws -> NamedSchema {
        let file = try SchemaFile(path, format: fileOptions.type?.value, in: context)
        return NamedSchema(name: file.name, schema: try file.parse(with: fileOptions, isNew: false, in: context))
    }

    private static func version(_ operand: String, at registry: RegistrySession) async throws -> SchemaVersion {
        guard let name = VersionName(argument: operand) else {
            throw Failure.usage("'\(operand)' is not a valid subject or version")
        }
        return try await registry.version(name, includingDeleted: name.key.number > 0)
    }
}
