// SPDX-License-Identifier: Apache-2.0

import Foundation

/// Writes `fields` for each message of our own RPC, from the numbers beside its properties. `Message` has the syntax.
///
/// It reads lines, not Swift, and so relies on the layout of `swift format`.
enum FieldsEmitter {
    struct Refusal: Error, CustomStringConvertible {
        let description: String
    }

    /// The folder of each module with messages, and what its generated file imports.
    static let modules = [
        "Modules/Protocol/WireProtocol": ["Primitives"],
        "Modules/Protocol/AdminProtocol": ["Primitives", "WireProtocol"],
    ]

    static func source(ofModule folder: String, importing imports: [String]) throws -> String {
        var text = SwiftSource(madeFrom: "the messages of this module").text + "// swift-format-ignore-file\n\n"
        text += imports.map { "public import \($0)\n" }.joined() + "\n"
        let paths = try FileManager.default.subpathsOfDirectory(atPath: folder).sorted()
        for path in paths where path.hasSuffix(".swift") && !path.hasPrefix("Generated/") {
            let lines = try String(contentsOfFile: "\(folder)/\(path)", encoding: .utf8).split(separator: "\n")
            var namespace = ""
            for (index, line) in lines.enumerated() where line.hasSuffix("{") {
                let words = line.split { " :,".contains($0) }
                if !line.hasPrefix(" "), let last = words.dropLast().last { namespace = "\(last)." }
                guard words.starts(with: ["public", "struct"]), words.dropFirst(3).first == "Message",
                    !line.contains("<")
                else { continue }
                let indent = String(line.prefix { $0 == " " })
                let name = (indent.isEmpty ? "" : namespace) + words[2]
                let calls = try calls(for: lines[(index + 1)...].prefix { $0 != indent + "}" }, at: indent, of: name)
                text += "extension \(name) { public mutating func fields(_ visitor: inout some FieldVisitor) "
                text += "throws(DecodeError) {\(calls.map { " \($0)" }.joined(separator: ";")) } }\n"
            }
        }
        return text
    }

    /// One call of the visitor for each stored property, ascending by number.
    private static func calls(for body: ArraySlice<Substring>, at indent: String, of name: String) throws -> [String] {
        let property = #/\s*public var (\w+)\b.*  // field (\d+)(?: as (\w+))?(?: since (\d+)( ignorable)?)?/#
        var calls: [Int: String] = [:]
        for line in body where line.hasPrefix(indent + "    public var ") && !line.contains("{") {
            guard let (_, field, digits, alias, level, ignorable) = line.wholeMatch(of: property)?.output,
                let number = Int(digits),
                number > 0, calls[number] == nil
            else { throw Refusal(description: "\(name): this property needs a field number of its own:\n\(line)") }
            let since = level.map { ", since: Since(\($0)\(ignorable == nil ? "" : ", isIgnorable: true"))" } ?? ""
            calls[number] = "try visitor.field(\(number), \"\(alias ?? field)\", &\(field)\(since))"
        }
        return calls.sorted { $0.key < $1.key }.map(\.value)
    }
}
