// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import MyelinClient
import Primitives
import RegistryClient
import SchemaRegistry
import Text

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

    func validate() throws {
        if message != nil, schema == nil { throw ValidationError("--message needs --schema") }
        if keyMessage != nil, keySchema == nil { throw ValidationError("--key-message needs --key-schema") }
    }

    func encoder(
        from options: RegistryOptions, _ node: NodeSession, in context: CommandEnvironment
    ) async throws -> RecordEncoder {
        var encoder = RecordEncoder()
        guard schema != nil || keySchema != nil else { return encoder }
        let registry = try options.session(node, in: context)
        do {
            if let keySchema { encoder.key = try await .init(keySchema, message: keyMessage, from: registry) }
            if let schema { encoder.value = try await .init(schema, message: message, from: registry) }
        } catch {
            throw registry.explained(error)
        }
        return encoder
    }
}

/// Turns keys and values that are JSON into what Confluent's deserializers read.
struct RecordEncoder: Sendable {
    struct Part: Sendable {
        let version: SchemaVersion
        let schema: ParsedSchema
        let messageIndexes: [Int]
    }

    var key: Part?
    var value: Part?

    var isEmpty: Bool { key == nil && value == nil }

    /// The records up to the first one that does not fit its schema, and what is wrong with that one.
    ///
    /// - Parameter noun: What records were made of: `line` or `value`.
    func encode(_ records: [LineRecord], noun: String) -> (records: [LineRecord], flaw: Failure?) {
        guard !isEmpty else { return (records, nil) }
        var encoded: [LineRecord] = []
        for line in records {
            var record = line.record
            do throws(Failure) {
                if let key, let text = record.key {
                    record.key = try key.encode(text, called: "the key of \(noun) \(line.line)")
                }
                if let value, let text = record.value {
                    record.value = try value.encode(text, called: "\(noun) \(line.line)")
                }
            } catch {
                return (encoded, error)
            }
            encoded.append(LineRecord(line: line.line, record: record))
        }
        return (encoded, nil)
    }
}

extension RecordEncoder.Part {
    fileprivate init(_ name: VersionName, message: String?, from registry: RegistrySession) async throws {
        version = try await registry.version(name)
        schema = try await registry.parse(version)
        guard case .protobuf(let file) = schema else {
            guard message == nil else { throw Failure.usage("\(version.name) is not Protobuf, so it has no messages") }
            messageIndexes = []
            return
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
        messageIndexes = chosen[0].indexes
    }

    fileprivate func encode(_ text: SharedBytes, called name: String) throws(Failure) -> SharedBytes {
        let json: JSONValue
        do { json = try JSONValue(parsing: text.array) } catch {
            throw Failure(
                "\(name) is not valid JSON: \(error.path.replacing("line 1, ", with: "")): \(error.message)",
                advice: ["Write each record in one line, and a text between double quotes."])
        }
        do {
            return SharedBytes(SchemaTag.id(version.id).bytes + (try schema.payload(of: json, message: messageIndexes)))
        } catch {
            throw Failure("\(name) does not fit \(version.name): \(error)")
        }
    }
}
