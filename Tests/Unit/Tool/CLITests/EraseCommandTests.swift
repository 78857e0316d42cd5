// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import CommandLineTool
import Foundation
import Primitives
import Synchronization
import Testing
import Transport
import WireProtocol

/// What a scripted node was asked about erasures.
struct ScriptedErasures {
    var starts: [Admin.ErasureStartRequest] = []
    var repeats: [Admin.ErasureRepeatRequest] = []
    /// The stages that the next questions find. The last one repeats.
    var stages: [Admin.ErasureDescription.Stage] = [.erasing]
    var checks = [Admin.Check("order", compared: 1, of: 1, "places")]
}

private func order(_ stage: Admin.ErasureDescription.Stage, subjectCount: Int = 1) -> Admin.ErasureDescription {
    .with {
        ($0.id, $0.topic, $0.topics, $0.subjectField) = ("3f", "orders", ["orders", "dead"], "key")
        ($0.stage, $0.subjectCount) = (stage, Int32(subjectCount))
        $0.awaited = stage == .certified ? [] : ["Broker 3 is unavailable."]
    }
}

extension SharedState {
    func registerErasure(in service: inout RPCService) {
        service.on(Admin.erasureStart) { [self] request, _ in
            mutex.withLock { $0.erasures.starts.append(request) }
            return .with { $0.erasure = order(.erasing, subjectCount: request.subjects.count) }
        }
        service.on(Admin.erasureRepeat) { [self] request, _ in
            guard !request.order.contains("gone") else { throw RPCError(.notFound, "there is no topic 'gone'") }
            mutex.withLock { $0.erasures.repeats.append(request) }
            return .with { $0.erasure = order(.erasing) }
        }
        service.on(Admin.erasureList) { [self] request, _ in
            let stage = mutex.withLock {
                $0.erasures.stages.count > 1 ? $0.erasures.stages.removeFirst() : $0.erasures.stages[0]
            }
            var erasure = order(stage)
            erasure.verdict = Admin.Verdict(mutex.withLock { $0.erasures.checks })
            return .with { $0.erasures = request.ids == ["other"] ? [] : [erasure] }
        }
        service.on(Admin.erasureCertificate) { _, _ in .with { $0.erasure.certificate = "Certificate\n\n  grün\n" } }
    }
}

@Suite("commands of erasure")
struct EraseCommandTests {
    private func erase(_ words: String..., on node: ScriptedNode, input: String = "") async -> ToolRun {
        await tool(["erase"] + words + ["--cluster", node.address], input: input)
    }

    @Test("nothing is ordered under --dry-run, or without --yes")
    func asks() async throws {
        try await ScriptedNode.with { node in
            let dry = await erase("start", "--topic", "orders", "--subject", "ann", "--dry-run", on: node)
            #expect(dry.output == "would erase the records of 1 subject (by key) from orders, dead\n")
            let unasked = await erase("start", "--topic", "orders", "--subject", "ann", on: node)
            #expect(unasked.status != .success && unasked.errors.contains("--yes") && !unasked.errors.contains("ann "))
            #expect(node.read(\.erasures.starts).map(\.validateOnly) == [true, true])
        }
    }

    @Test("a list is read as people save it, and --wait returns with the certificate")
    func list() async throws {
        try await ScriptedNode.with { node in
            node.change { $0.erasures.stages = [.scanning, .certified] }
            let run = await erase(
                "start", "--topic", "orders", "--subject", "-5", "--subjects-file", "-", "--yes", "--wait", on: node,
                input: "\u{feff}User\r\nann;\r\n\r\n  \"Jörg K\" \r\nann")
            #expect(run.status == .success && run.output.hasPrefix("erasure 3f is certified"), "\(run.errors)")
            #expect(run.errors.contains("line 1 is taken as a title"))
            #expect(run.output.contains("No record had one of the subjects"))
            let placed = node.read(\.erasures.starts).last
            #expect(placed?.id == "3f" && placed?.subjects == ["-5", "ann", "Jörg K"].map { SharedBytes($0) })
        }
    }

    @Test("a mangled list or a table orders nothing until an option says how to read it")
    func questions() async throws {
        try await ScriptedNode.with { node in
            let input = "name;card\nann;4.00638E+12"
            let table = await erase("start", "--topic", "t", "--subjects-file", "-", "--yes", on: node, input: input)
            #expect(table.status == .usage && table.errors.contains("--column"))
            let rounded = await erase(
                "start", "--topic", "t", "--subjects-file", "-", "--column", "card", "--yes", on: node, input: input)
            #expect(
                rounded.errors.contains("line 2 looks like a rounded number") && rounded.errors.contains("--verbatim"))
            #expect(node.read(\.erasures.starts).isEmpty)
        }
    }

    @Test("--wait fails where data remains, and where a place was not looked at")
    func verdicts() async throws {
        try await ScriptedNode.with { node in
            node.change {
                ($0.erasures.stages, $0.erasures.checks) = (
                    [.certified], [.init("source", unknownBecause: "the source")]
                )
            }
            let unknown = await erase("status", "3f", "--wait", on: node)
            #expect(unknown.status == .failure && unknown.output.contains("is certified with gaps"))
            let started = await erase("start", "--topic", "t", "--subject", "ann", "--yes", "--wait", on: node)
            #expect(started.status == .failure && started.errors.contains("erasure 3f is incomplete"))
            #expect(await erase("status", "3f", on: node).status == .success)
            node.change {
                $0.erasures.checks = [.init("versions", compared: 1, of: 1, "", flaws: [.init("v", "old versions")])]
            }
            let failed = await erase("start", "--topic", "t", "--subject", "ann", "--yes", "--wait", on: node)
            #expect(failed.status == .failure && failed.output.contains("not erased: old versions"))
            let json = await erase("status", "3f", "--output", "json", on: node).output.filter { !$0.isWhitespace }
            #expect(json.contains(#""stage":"failed""#) && json.contains(#""certifiedAt":null"#))
        }
    }

    @Test("binary subjects are decoded, and a wrong one is named by its line alone")
    func encodings() async throws {
        try await ScriptedNode.with { node in
            _ = await erase("start", "--topic", "t", "--subject", "0x00-Ff", "--encoding", "HEX", "--dry-run", on: node)
            _ = await erase("start", "--topic", "t", "--subject", "AP8=", "--encoding", "base64", "--dry-run", on: node)
            #expect(node.read(\.erasures.starts).map { $0.subjects.map(\.array) } == [[[0, 255]], [[0, 255]]])
            let run = await erase(
                "start", "--topic", "t", "--subjects-file", "-", "--encoding", "hex", on: node, input: "00\n\nsecret\n")
            #expect(run.status == .usage && run.errors.contains("line 3 of standard input is not valid hex"))
            #expect(!run.errors.contains("secret"))
        }
    }

    @Test("the status says what an order waits for, and the certificate is printed byte for byte")
    func status() async throws {
        try await ScriptedNode.with { node in
            #expect(await erase("status", on: node).output.hasSuffix("\n3f: Broker 3 is unavailable.\n"))
            #expect(await erase("status", "3f", "--output", "json", on: node).json?["stage"] as? String == "erasing")
            #expect(await erase("status", "other", on: node).errors.contains("there is no erasure 'other'"))
            #expect(await erase("certificate", "3f", on: node).output == "Certificate\n\n  grün\n")
        }
    }

    @Test("repeating all skips earlier repetitions and topics that are gone")
    func repeats() async throws {
        func line(_ id: String, key: String, topic: String) -> String {
            #"{"id":"\#(id)","key":"\#(key)","orderedAt":1,"topics":[{"name":"\#(topic)"}]}"#
        }
        let lines = [
            line("a", key: "1", topic: "t"), line("b", key: "1", topic: "t"), line("c", key: "2", topic: "gone"),
        ]
        try await ScriptedNode.with { node in
            let run = await erase(
                "repeat", "--all", "--from", "-", "--yes", on: node, input: lines.joined(separator: "\r\n"))
            #expect(run.status == .success && run.errors.contains("Order c is skipped"), "\(run.errors)")
            #expect(node.read(\.erasures.repeats).filter { !$0.validateOnly }.map(\.order) == [lines[0]])
            #expect(await erase("repeat", "--all", "--from", "-", on: node, input: "{}").errors.contains("line 1 of"))
            #expect(await erase("repeat", on: node).status == .usage)
        }
    }
}
