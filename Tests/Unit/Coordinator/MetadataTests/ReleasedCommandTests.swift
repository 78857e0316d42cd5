// SPDX-License-Identifier: Apache-2.0

import ClusterControl
import Foundation
import Testing

/// Commands travel as the JSON that the compiler derives from their properties, so a renamed property would break a
/// cluster in the middle of a rolling upgrade.
@Suite("commands and outcomes as they were released")
struct ReleasedCommandTests {
    /// A line of `Tests/Vectors/commands`: a command's name, `command` or `outcome`, and JSON.
    private let vectors: [(name: String, kind: String, json: String)]

    init() throws {
        let folder = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../../../Vectors/commands")
        vectors = try FileManager.default.contentsOfDirectory(at: folder, includingPropertiesForKeys: nil)
            .flatMap { try String(contentsOf: $0, encoding: .utf8).split(separator: "\n") }
            .filter { !$0.hasPrefix("#") }
            .map { $0.split(separator: " ", maxSplits: 2).map(String.init) }
            .map { ($0[0], $0[1], $0[2]) }
    }

    @Test("every command has vectors of itself and of its outcome, and no command has been removed")
    func complete() {
        let expected = Set(ControllerCommands.all.flatMap { ["\($0.name) command", "\($0.name) outcome"] })
        #expect(Set(vectors.map { "\($0.name) \($0.kind)" }).symmetricDifference(expected) == [])
    }

    @Test("each vector is understood, and is written again with the same bytes")
    func unchanged() throws {
        func recoded<Value: Codable>(_ json: String, as _: Value.Type) throws -> String {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
            let value = try JSONDecoder().decode(Value.self, from: Data(json.utf8))
            return String(decoding: try encoder.encode(value), as: UTF8.self)
        }
        func check<Command: ControllerCommand>(_: Command.Type) {
            for (name, kind, json) in vectors where name == Command.name {
                let type: any Codable.Type = kind == "command" ? Command.self : Command.Outcome.self
                let again = Result { try recoded(json, as: type) }
                #expect((try? again.get()) == json, "\(name) \(kind): \(again)")
            }
        }
        for command in ControllerCommands.all { check(command) }
    }
}
