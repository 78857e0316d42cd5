// SPDX-License-Identifier: Apache-2.0

import Foundation
import Primitives
import Text
import Yams

/// A value in a YAML file, with its location.
///
/// Scalars are kept exactly as written, because a topic may be called `yes` or `0123`.
package struct FileValue {
    private let file: String
    private let node: Node
    /// `file:line`, as editors and pipelines link it.
    package let place: String

    /// - Parameter name: The value's key, which may be on an earlier line.
    init(_ node: Node, in file: String, after name: Node? = nil) {
        self.node = node
        self.file = file
        place = ((name ?? node).mark).map { "\(file):\($0.line)" } ?? file
    }

    package func wrong(_ message: String, advice: String...) -> Failure {
        .usage("\(place): \(message)", advice: advice)
    }

    /// Whether the value is empty or `null`.
    package var isNull: Bool {
        guard case .scalar(let scalar) = node, scalar.style == .plain || scalar.style == .any else { return false }
        return ["", "~", "null"].contains(scalar.string.lowercased())
    }

    var isText: Bool {
        if case .scalar = node { return !isNull }
        return false
    }

    package var isMapping: Bool { node.mapping != nil }

    /// The value as a YAML document of its own.
    func yaml() throws -> String { try Yams.serialize(node: node, allowUnicode: true) }

    /// The scalar as one line of text.
    ///
    /// - Parameter name: The value's name, for the error if it is not a scalar.
    package func text(_ name: String) throws -> String {
        guard case .scalar(let scalar) = node, isText else { throw wrong("'\(name)' has to be a text") }
        return scalar.string.trimmingSpaces.split(whereSeparator: \.isNewline).joined(separator: " ")
    }

    /// The scalar with all its lines.
    package func lines(_ name: String) throws -> String {
        guard case .scalar(let scalar) = node, isText else {
            throw wrong("'\(name)' has to be a text", advice: "Write '\(name): |', and indent the text below it.")
        }
        return scalar.string
    }

    /// The scalar as the path of a file, which is relative to the YAML file's folder.
    func path(_ name: String) throws -> String {
        let path = try text(name).replacing("\\", with: "/")
        let folder = parentFolder(of: file)
        return path.hasPrefix("/") || folder.isEmpty ? path : "\(folder)/\(path)"
    }

    /// The items of a list. Null counts as an empty list, and a scalar as a list of one.
    package func list(_ name: String) throws -> [FileValue] {
        switch node {
        case .sequence(let sequence): return sequence.map { FileValue($0, in: file) }
        case _ where isNull: return []
        case .scalar: return [self]
        default: throw wrong("'\(name)' has to be a list: begin each of its members with a hyphen")
        }
    }

    /// The keys and values of a mapping as written.
    package func pairs(_ name: String) throws -> [(key: String, value: FileValue)] {
        if isNull { return [] }
        guard case .mapping(let mapping) = node else {
            throw wrong("'\(name)' has to have lines of the form name: value")
        }
        return try mapping.map { key, value in
            (try FileValue(key, in: file).text("a name"), FileValue(value, in: file, after: key))
        }
    }

    /// The values of known fields. Their names may be written in other letter cases, and with hyphens: `cost-centre`.
    package func fields(_ name: String, _ known: [String]) throws -> [String: FileValue] {
        var failures = Failures()
        let fields = try fields(name, known, noting: &failures)
        if let first = failures.all.first { throw first }
        return fields
    }

    /// Like `fields`, but continues after a field that is unknown or repeated.
    package func fields(_ name: String, _ known: [String], noting failures: inout Failures) throws -> [String:
        FileValue]
    {
        var fields: [String: FileValue] = [:]
        for (key, value) in try pairs(name) {
            guard let field = known.first(where: { $0.plainLetters == key.plainLetters }) else {
                let nearest = Spelling.nearest(to: key, among: known)
                failures.add(
                    value.wrong(
                        "'\(key)' is not a field of \(name)" + (nearest.map { "; did you mean '\($0)'?" } ?? ""),
                        advice: "There are \(known.joined(separator: ", "))."))
                continue
            }
            if fields.updateValue(value, forKey: field) != nil {
                failures.add(value.wrong("'\(field)' stands here twice"))
            }
        }
        return fields
    }
}

extension String {
    fileprivate var plainLetters: String { lowercased().filter { $0.isLetter || $0.isNumber } }
}
