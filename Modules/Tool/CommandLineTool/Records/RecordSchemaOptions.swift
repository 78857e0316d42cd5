// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import RegistryClient
import SchemaRegistry
import ToolRecords

/// By which schemas `topic produce` writes keys and values.
struct RecordSchemaOptions: ParsableArguments {
    @Option(help: ArgumentHelp("Values are JSON, to be stored by this schema.", valueName: "subject[:version]"))
    var schema: VersionName?

    @Option(help: ArgumentHelp("The same for keys.", valueName: "subject[:version]"))
    var keySchema: VersionName?

    @Option(help: ArgumentHelp("The Protobuf message of values. Default: the schema's first.", valueName: "name"))
    var message: String?

    @Option(help: ArgumentHelp("The same for keys.", valueName: "name"))
    var keyMessage: String?

    @Flag(help: "Avro is in its JSON encoding and nothing else: all fields are there, and decimals are bytes.")
    var avroJson = false

    @Flag(help: "A string for an Avro decimal is a number, such as \"12.50\".")
    var quotedDecimals = false

    func validate() throws {
        if avroJson, quotedDecimals { throw ValidationError("Give --avro-json or --quoted-decimals, not both") }
        if message != nil, schema == nil { throw ValidationError("--message needs --schema") }
        if keyMessage != nil, keySchema == nil { throw ValidationError("--key-message needs --key-schema") }
    }

    /// - Parameter topic: Without `--schema`, values get the schema of this topic if it has one.
    func encoder(
        from options: RegistryOptions, defaultingTo topic: String?, _ cluster: some ClusterSession,
        in context: CommandEnvironment
    ) async throws -> RecordEncoder {
        var encoder = RecordEncoder()
        guard schema != nil || keySchema != nil || topic != nil else { return encoder }
        encoder.isAvroJSON = avroJson
        if quotedDecimals { encoder.decimalStrings = .numbers }
        let registry = try cluster.registry(options, in: context)
        var schema = schema
        if schema == nil, let topic { schema = try await Self.valueSchema(of: topic, in: registry, context.console) }
        do {
            if let keySchema { encoder.key = try await .init(keySchema, message: keyMessage, from: registry) }
            if let schema { encoder.value = try await .init(schema, message: message, from: registry) }
        } catch {
            throw registry.explained(error)
        }
        return encoder
    }

    private static func valueSchema(of topic: String, in registry: RegistrySession, _ console: Console) async throws
        -> VersionName?
    {
        let subject = RecordPart.value.subject(of: topic)
        do {
            guard let number = try await registry.client.versionNumbers(of: subject).max() else { return nil }
            console.tell("the rows are stored in the topic's schema, \(subject.rawValue):\(number)")
            return VersionName(subject, number)
        } catch {
            guard let failure = registry.explained(error) as? Failure else { throw error }
            throw Failure(
                "the topic's schema cannot be looked up: \(failure.message)",
                advice: failure.advice + ["To store plain JSON: --no-schema"])
        }
    }
}

extension RecordEncoder.Part {
    fileprivate init(_ name: VersionName, message: String?, from registry: RegistrySession) async throws {
        let version = try await registry.version(name)
        let schema = try await registry.parse(version)
        let indexes = try Self.indexes(of: message, in: schema, version)
        self.init(schema, id: version.id, name: version.name, messageIndexes: indexes)
        ciphertext = try EncryptedFields(of: schema, version.definition)?.ciphertext.get()
    }

    private static func indexes(of message: String?, in schema: ParsedSchema, _ version: SchemaVersion) throws -> [Int]
    {
        guard case .protobuf(let file) = schema else {
            guard message == nil else { throw Failure.usage("\(version.name) is not Protobuf, so it has no messages") }
            return []
        }
        let messages = file.messages
        let named = message.map { name in
            let exact = messages.filter { $0.name == name }
            return exact.isEmpty ? messages.filter { $0.name.hasSuffix(".\(name)") } : exact
        }
        let chosen = named ?? Array(messages.prefix(1))
        guard chosen.count == 1 else {
            throw Failure.usage(
                "\(version.name) has \(chosen.isEmpty ? "no message" : "several messages")"
                    + (message.map { " named '\($0)'" } ?? ""),
                advice: messages.isEmpty ? [] : ["It has: \(messages.map(\.name).joined(separator: ", "))"])
        }
        return chosen[0].indexes
    }
}
