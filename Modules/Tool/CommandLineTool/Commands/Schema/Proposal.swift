// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Primitives
import RegistryClient
import SchemaRegistry
import Text

/// What is registered together with a schema's text.
struct ContractOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("JSON or YAML with tags, properties and sensitive.", valueName: "file"), completion: .file())
    var metadata: String?

    @Option(
        help: ArgumentHelp("JSON or YAML with domainRules, migrationRules and encodingRules.", valueName: "file"),
        completion: .file())
    var rules: String?

    @Flag(help: "Ignore differences of order that mean nothing.")
    var normalize = false
}

/// A file as the next version of a subject.
struct Proposal {
    let subject: SubjectName
    let file: SchemaFile
    let definition: SchemaDefinition
    let schema: ParsedSchema
    let normalizes: Bool

    init(
        _ path: String, for subject: SubjectName, _ options: SchemaFileOptions, _ contract: ContractOptions,
        at registry: RegistrySession, in context: CommandEnvironment
    ) async throws {
        let (file, unresolved) = try Self.readFiles(path, options, contract, in: context)
        var definition = unresolved
        for reference in options.reference {
            definition.references.append(try await Self.resolve(reference, in: subject.context, at: registry))
        }
        schema = try await Self.parse(definition, of: file, in: subject.context, at: registry)
        file.warn(of: schema, on: context.console)
        (self.subject, self.file, self.definition, normalizes) = (subject, file, definition, contract.normalize)
    }

    /// Swift 6.3's optimizer crashes when this stands inside an asynchronous function.
    @inline(never)
    private static func readFiles(
        _ path: String, _ options: SchemaFileOptions, _ contract: ContractOptions, in context: CommandEnvironment
    ) throws -> (SchemaFile, SchemaDefinition) {
        guard options.include.isEmpty else {
            throw Failure.usage(
                "a registry takes no files for what a schema imports, so --include does not help",
                advice: ["Register each of them, then name it: --reference NAME=SUBJECT:VERSION"])
        }
        let file = try SchemaFile(path, format: options.type?.value, in: context)
        var definition = SchemaDefinition(file.format, file.text)
        if let path = contract.metadata {
            let members = ["tags", "properties", "sensitive"]
            definition.metadata = try read(path, members, in: context, SchemaMetadata.init)
        }
        if let path = contract.rules {
            let members = ["domainRules", "migrationRules", "encodingRules", "enableAt"]
            definition.ruleSet = try read(path, members, in: context, RuleSet.init)
        }
        return (file, definition)
    }

    private static func parse(
        _ definition: SchemaDefinition, of file: SchemaFile, in context: ContextName, at registry: RegistrySession
    ) async throws -> ParsedSchema {
        do {
            return try await registry.client.parse(definition, in: context)
        } catch let flaw as ParseError {
            let missing = Set(file.format.referenceNames(in: file.text)).subtracting(definition.references.map(\.name))
            throw file.invalid(flaw, missing: missing.min(), remedy: "SUBJECT:VERSION")
        }
    }

    /// The registry gives the verdict, as it knows all that counts. The reasons are worked out here, for a readable
    /// form.
    ///
    /// - Parameters:
    ///   - number: Compares with this version only.
    ///   - level: In place of the subject's own. The registry cannot be asked about another level.
    func check(
        against number: Int32? = nil, level: CompatibilityLevel? = nil, at registry: RegistrySession
    ) async throws -> CompatibilityReport {
        let used = if let level { level } else { try await registry.client.config(of: subject).level ?? .backward }
        let numbers = if let number { [number] } else { try await registry.client.versionNumbers(of: subject).sorted() }
        var earlier: [NamedSchema] = []
        for number in numbers.suffix(used.isTransitive ? .max : 1) {
            let version = try await registry.version(VersionName(subject, number))
            earlier.append(NamedSchema(name: version.name, schema: try await registry.parse(version)))
        }
        var report = CompatibilityReport(NamedSchema(name: file.name, schema: schema), after: earlier, level: used)
        guard level == nil else { return report }
        let verdict = try await registry.client.check(definition, in: subject, against: number, normalizing: normalizes)
        report.yield(to: verdict)
        return report
    }

    /// Says nothing without the portal, since a registry knows no applications, tables or derived topics.
    func warnOfBreakages(at registry: RegistrySession, on console: Console) async throws {
        for breakage in try await registry.portal?.breakages(of: definition, in: subject) ?? [] {
            console.tell("warning: \(file.name) \(breakage)")
        }
    }

    private static func resolve(
        _ reference: Assignment, in context: ContextName, at registry: RegistrySession
    ) async throws -> SchemaReference {
        guard let name = VersionName(argument: reference.value) else {
            throw Failure.usage(
                "'\(reference.value)' is not a valid reference", advice: ["Write NAME=SUBJECT:VERSION."])
        }
        let version = try await registry.version(
            VersionName(SubjectName(name.subject.rawValue, in: context), name.number))
        return SchemaReference(name: reference.key, subject: name.subject.rawValue, version: version.number)
    }

    /// The registry ignores members that it does not know, so a slip in a name would go unnoticed there.
    private static func read<Value>(
        _ path: String, _ members: [String], in context: CommandEnvironment,
        _ make: (JSONValue) throws(ParseError) -> Value
    ) throws -> Value {
        let file = try TextFile(path, in: context)
        do {
            let json =
                try (try? JSONValue(parsing: file.text)) ?? file.yaml().map(JSONValue.init(yaml:))
            if case .object(let found)? = json, let stranger = found.first(where: { !members.contains($0.name) }) {
                throw ParseError("'\(stranger.name)' is none of \(members.joined(separator: ", ")).")
            }
            return try make(json ?? .null)
        } catch let error where !(error is InputError) {
            throw Failure.usage("\(file.name) cannot be read: \(reason(error))")
        }
    }
}
