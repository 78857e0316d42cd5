// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import SchemaRegistry
import Text
import ToolRecords

/// A schema as somebody saved it.
struct SchemaFile {
    let name: String
    let text: String
    let format: SchemaFormat

    /// The format is `stated`, or the one that the text is plainly in, or that of the file's ending.
    ///
    /// - Parameter path: `-` is standard input.
    init(_ path: String, format stated: SchemaFormat?, in context: CommandEnvironment) throws {
        let file = try TextFile(path, in: context)
        (name, text) = (file.name, file.text)
        guard !text.allSatisfy(\.isWhitespace) else { throw Failure.usage("\(name) is empty") }
        if Self.isEnvelope(text) {
            throw Failure.usage(
                "\(name) is a request or an answer of a registry, with the schema inside",
                advice: ["Take the schema out: jq -r .schema \(path.quoted)"])
        }
        guard let format = stated ?? SchemaFormat(recognizing: text) ?? Self.format(ofEnding: path) else {
            throw Failure.usage(
                "neither its text nor its ending tells the format of \(name)",
                advice: ["Name it: --type avro, --type json or --type protobuf"])
        }
        self.format = format
    }

    /// Whether a text has its schema inside. It is also a valid JSON Schema that allows everything, which nobody means.
    static func isEnvelope(_ text: String) -> Bool {
        guard let json = try? JSONValue(parsing: text) else { return false }
        return json["schema"]?.stringValue != nil && json["type"] == nil
    }

    static func format(ofEnding path: String) -> SchemaFormat? {
        switch (path as NSString).pathExtension.lowercased() {
        case "avsc", "avro": .avro
        case "json": .json
        case "proto": .protobuf
        default: nil
        }
    }

    /// Reads the schema with the files that it refers to, without a registry.
    ///
    /// - Parameter isNew: Whether it is held to all rules, as a schema that is about to be registered.
    func parse(with options: SchemaFileOptions, isNew: Bool, in context: CommandEnvironment) throws -> ParsedSchema {
        var source = SchemaSource(text, isNew: isNew)
        let folder = parentFolder(of: name)
        var pending = [(text: text, folder: folder)]
        var missing: Set<String> = []
        while let next = pending.popLast(), source.references.count <= SchemaLimits().referenceCountMax {
            for reference in format.referenceNames(in: next.text) where source.references[reference] == nil {
                let stated = options.reference.last { $0.key == reference }?.value
                guard let path = stated ?? find(reference, in: [next.folder, folder] + options.include) else {
                    missing.insert(reference)
                    continue
                }
                let text = try TextFile(path, in: context).text
                source.references[reference] = text
                pending.append((text, parentFolder(of: path)))
            }
        }
        do {
            let schema = try ParsedSchema(format, source)
            if isNew { warn(of: schema, on: context.console) }
            return schema
        } catch {
            throw invalid(error, missing: missing.min(), remedy: "FILE, or the folder that has it: --include FOLDER")
        }
    }

    /// Says what the schema asks for, and validation does not or cannot check.
    func warn(of schema: ParsedSchema, on console: Console) {
        for warning in schema.warnings { console.tell("\(name): \(warning)") }
    }

    /// - Parameters:
    ///   - missing: A name that the schema refers to, and for which no text was given.
    ///   - remedy: What stands behind the equals sign of `--reference`.
    func invalid(_ flaw: ParseError, missing: String?, remedy: String) -> Failure {
        var advice = missing.map { ["If '\($0)' is another schema, name it: --reference \($0.quoted)=\(remedy)"] } ?? []
        if let other = SchemaFormat(recognizing: text), other != format {
            advice = ["It looks like \(other.title): --type \(other.rawValue.lowercased())"]
        }
        return .usage("\(name) is not valid \(format.title): \(flaw)", advice: advice)
    }

    /// An Avro type is in a file with its full or its short name; the other formats name their files.
    private func find(_ reference: String, in folders: [String]) -> String? {
        let names = format == .avro ? [reference, String(reference.split(separator: ".").last ?? "")] : [reference]
        return names.lazy.flatMap { name in
            folders.map { ($0 as NSString).appendingPathComponent(name + (format == .avro ? ".avsc" : "")) }
        }.first { FileManager.default.fileExists(atPath: $0) }
    }
}

/// How schema files are read.
struct SchemaFileOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("The format, where neither the text nor the file's ending tells it.", valueName: "format"))
    var type: RegistryWord<SchemaFormat>?

    @Option(
        help: ArgumentHelp(
            "A schema that this one uses by name: name=subject:version, or name=file where files are compared. Can be repeated.",
            valueName: "name=schema"))
    var reference: [Assignment] = []

    @Option(
        name: [.customShort("I"), .long],
        help: ArgumentHelp(
            "Where files are compared: a folder with what they import, beside their own. Can be repeated.",
            valueName: "folder"), completion: .directory)
    var include: [String] = []
}
