// SPDX-License-Identifier: Apache-2.0

import RegistryClient
import SchemaRegistry
import Text

/// A schema with the name of its file or version.
struct NamedSchema {
    let name: String
    let schema: ParsedSchema
}

/// How two schemas differ, as a unified diff.
struct DiffReport: Report {
    private let old: String
    private let new: String
    private let hunks: [SchemaDiff.Hunk]

    init(from old: NamedSchema, to new: NamedSchema) {
        (self.old, self.new) = (old.name, new.name)
        hunks = SchemaDiff(from: old.schema.readableText, to: new.schema.readableText).hunks()
    }

    var document: JSONValue {
        [
            "old": .string(old), "new": .string(new), "hasChanges": .boolean(!hunks.isEmpty),
            "lines": .strings(hunks.flatMap { [$0.header] + $0.lines.map(\.markedText) }),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        guard !hunks.isEmpty else { return ["\(old) and \(new) have the same schema".printable] }
        var lines: [(String, TextStyle)] = [("--- \(old)", .bold), ("+++ \(new)", .bold)]
        for hunk in hunks {
            lines.append((hunk.header, .dim))
            lines += hunk.lines.map { line in
                switch line {
                case .same: (line.markedText, .plain)
                case .removed: (line.markedText, .bad)
                case .added: (line.markedText, .good)
                }
            }
        }
        return lines.map { $1.applied(to: $0.printable, on: terminal) }
    }
}

/// Whether a schema may follow earlier ones, and why not.
struct CompatibilityReport: Report {
    private struct Reason {
        let reader: String
        let writer: String
        let incompatibility: Incompatibility
    }

    private let name: String
    private let level: CompatibilityLevel
    private let compared: [String]
    private var reasons: [Reason] = []
    /// What the registry says, where it refuses for reasons that the schemas' texts do not show.
    private var messages: [String] = []
    /// From the latest schema that objects, else from the latest one.
    private let diff: DiffReport?
    private(set) var isCompatible: Bool

    /// - Parameter earlier: From the oldest to the latest.
    init(_ new: NamedSchema, after earlier: [NamedSchema], level: CompatibilityLevel) {
        let earlier = earlier.suffix(level.isTransitive ? .max : 1)
        var objector: NamedSchema?
        for old in earlier.reversed() {
            for (reader, writer) in (level.readsEarlier ? [(new, old)] : [])
                + (level.isReadByEarlier ? [(old, new)] : [])
            {
                reasons += reader.schema.incompatibilities(readingDataOf: writer.schema).map {
                    Reason(reader: reader.name, writer: writer.name, incompatibility: $0)
                }
            }
            if objector == nil, !reasons.isEmpty { objector = old }
        }
        (name, self.level, compared, isCompatible) = (new.name, level, earlier.map(\.name), reasons.isEmpty)
        diff = (objector ?? earlier.last).map { DiffReport(from: $0, to: new) }
    }

    /// Takes the registry's verdict in place of its own.
    mutating func yield(to verdict: RegistryClient.Verdict) {
        isCompatible = verdict.isCompatible
        if isCompatible { reasons = [] } else if reasons.isEmpty { messages = verdict.messages }
    }

    var document: JSONValue {
        [
            "schema": .string(name), "level": .string(level.rawValue), "isCompatible": .boolean(isCompatible),
            "comparedWith": .strings(compared),
            "reasons": .array(
                reasons.map {
                    [
                        "reader": .string($0.reader), "writer": .string($0.writer),
                        "kind": .string($0.incompatibility.kind),
                        "path": .string($0.incompatibility.path), "message": .string($0.incompatibility.message),
                    ]
                }),
            "registryMessages": .strings(messages), "diff": diff?.document ?? .null,
        ]
    }

    /// The verdict comes last, where the reader of a pipeline's log looks first.
    func lines(on terminal: Terminal) -> [String] {
        let verdict = (isCompatible ? TextStyle.good : .bad).applied(to: sentence.printable, on: terminal)
        return (diff.map { $0.lines(on: terminal) + [""] } ?? []) + explanation.map(\.printable) + [verdict]
    }

    var sentence: String {
        guard let latest = compared.last else {
            return isCompatible
                ? "\(name) is valid; there is no earlier schema to compare it with" : "\(name) is refused"
        }
        let others = compared.count > 1 ? " and \(Wording.count(Int64(compared.count - 1), "earlier schema"))" : ""
        return "\(name) is \(isCompatible ? "" : "not ")compatible with \(latest)\(others) at level \(level.rawValue)"
    }

    /// The reasons, under a heading for each reader and writer.
    var explanation: [String] {
        var (lines, heading) = (messages, "")
        for reason in reasons {
            let own = "\(reason.reader) cannot read what \(reason.writer) wrote:"
            if own != heading { lines.append(own) }
            heading = own
            let found = reason.incompatibility
            lines.append("  \(found.path.isEmpty ? "/" : found.path): \(found.message) (\(found.kind))")
        }
        return lines
    }
}
