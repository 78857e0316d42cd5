// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import CommandLineTool
import Foundation
import Primitives
import Testing
import Transport
import WireProtocol

/// Gives every list one element. Every other field gets its name or its number, or else stays zero or nil.
private struct Filler: FieldVisitor {
    /// Values in these would end a command early, or keep it asking.
    private static let skipped: Set = ["error", "hasMore", "nextOffset", "unreachable"]

    let leavesZeros: Bool

    mutating func field(_ number: UInt32, _ name: StaticString, _ value: inout some FieldValue, since: Since) {
        value = sample(number, name) ?? value
    }

    mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ value: inout Value?, since: Since
    ) { value = sample(number, name) }

    mutating func field<Value: FieldValue>(
        _ number: UInt32, _ name: StaticString, _ values: inout [Value], since: Since
    ) { values = sample(number, name).map { [$0] } ?? [] }

    mutating func fill<Content: Message>(_ message: Content) -> Content {
        var message = message
        #expect(throws: Never.self) { try message.fields(&self) }
        return message
    }

    private mutating func sample<Value: FieldValue>(_ number: UInt32, _ name: StaticString) -> Value? {
        func integer<Integer: BinaryInteger>(_: Integer) -> Any { Integer(number) }
        func wrapped<Wrapper: Number>(_: Wrapper) -> Any { Wrapper(rawValue: .init(number)) }
        func first<Name: MessageEnum>(_: Name) -> Any { Name(rawValue: 1) ?? .unspecified }

        if Self.skipped.contains("\(name)") { return nil }
        if let message = Value.zero as? any Message { return fill(message) as? Value }
        if leavesZeros { return nil }
        let value: Any =
            switch Value.zero {
            case is String: "\(name)"
            case is Bool: true
            case let zero as any BinaryInteger: integer(zero)
            case let zero as any Number: wrapped(zero)
            case let zero as any MessageEnum: first(zero)
            case let zero: zero
            }
        return value as? Value
    }
}

@Suite("the fields of documents")
struct DocumentFieldTests {
    private static let file = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../Vectors/cli/documents.txt").standardized

    /// Together they print each message that the tool passes to `JSONValue.fields(of:)`.
    private static let commands = [
        "cluster info", "cluster balance", "cluster balance --status", "doctor", "config describe --broker 1 --all",
        "quota list", "group list", "group describe groupID", "group lag", "txn list", "link status",
        "link create a --source b:1 --topics c", "policy test", "tier verify topic", "cluster restore --yes",
        "cluster lives",
    ]

    @Test("a new or renamed field of a message does not reach users' scripts unnoticed")
    func pinned() async throws {
        let lines = try await documents(leavingZeros: false) + documents(leavingZeros: true)
        // RECORD=1 rewrites the file. A field may be added there, but never renamed or removed.
        if ProcessInfo.processInfo.environment["RECORD"] != nil {
            try (lines.joined(separator: "\n") + "\n").write(to: Self.file, atomically: true, encoding: .utf8)
        }
        let pinned = try String(contentsOf: Self.file, encoding: .utf8).split(separator: "\n").map(String.init)
        #expect(lines.count == pinned.count)
        for (line, pinned) in zip(lines, pinned) { #expect(line == pinned) }
    }

    private func documents(leavingZeros: Bool) async throws -> [String] {
        var service = RPCService()
        func answer<each Request, each Response>(_ method: repeat UnaryMethod<each Request, each Response>) {
            func register<Asked, Answer>(_ method: UnaryMethod<Asked, Answer>) {
                service.on(method) { _, _ in
                    var filler = Filler(leavesZeros: leavingZeros)
                    return filler.fill(Answer())
                }
            }
            repeat register(each method)
        }
        answer(
            Admin.clusterInfo, Admin.balance, Admin.partitionMoveList, Admin.doctor, Admin.configDescribe,
            Admin.quotaList, Admin.groupList, Admin.groupDescribe, Admin.groupLag, Admin.transactionList,
            Admin.linkStatus, Admin.linkCreate, Admin.policyTest, Admin.tierStatus, Admin.tierVerify,
            Admin.clusterRestore, Admin.clusterLives)
        var lines: [String] = []
        try await ScriptedNode.with(service: service) { node in
            for command in Self.commands {
                let run = await tool(command.components(separatedBy: " ") + ["--cluster", node.address, "-o", "json"])
                #expect(run.json != nil, "\(command): \(run.errors)")
                let text = run.output.split(separator: "\n").map { $0.drop { $0 == " " } }.joined()
                lines.append("\(command): \(text.replacing(node.address, with: "ADDRESS"))")
            }
        }
        return lines
    }
}
