// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import CommandLineTool
import Foundation
import MyelinClient
import Primitives
import TestNode
import Testing
import WireProtocol

@Suite("records of a real node", .serialized, .timeLimit(.minutes(5)))
struct RecordCommandTests {
    /// Runs `topic VERB orders ARGUMENTS`.
    private func topic(
        _ verb: String, _ arguments: [String] = [], of node: AdminNode, input: String = "", outputBytesMax: Int = .max
    ) async -> ToolRun {
        await tool(
            ["topic", verb, "orders", "--cluster", node.address] + arguments, input: input,
            outputBytesMax: outputBytesMax)
    }

    @Test(
        "lines become records, by key in the partition of Kafka's client", arguments: ["none", "gzip", "lz4", "zstd"])
    func produce(compression: String) async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 2)
            let run = await topic(
                "produce", ["--key-separator", ":", "--header", "a=1", "--compression", compression], of: node,
                input: "21:x\n21:y\nfoobar:z\n1:w")
            #expect(run.status == .success, "\(run.errors)")
            #expect(run.output.hasPrefix("produced 4 records ("))
            let read = await topic("consume", ["--format", "%p %k=%v %h\\n"], of: node)
            #expect(read.status == .success, "\(read.errors)")
            let lines = read.output.split(separator: "\n").sorted()
            #expect(lines == ["0 21=x a=1", "0 21=y a=1", "0 foobar=z a=1", "1 1=w a=1"])
        }
    }

    @Test("the offsets and sizes of what was written are told, none where nobody asks", arguments: ["all", "1", "0"])
    func acknowledgements(acks: String) async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            for first in [0, 3] {
                let run = await topic(
                    "produce", ["--value", "a", "--value", "b", "--value", "c", "--acks", acks, "-o", "json"], of: node)
                #expect(run.status == .success, "\(run.errors)")
                #expect(run.json?["recordCount"] as? Int == 3)
                let spans = run.json?["partitions"] as? [NSDictionary]
                let expected: [NSDictionary] =
                    acks == "0" ? [] : [["partition": 0, "firstOffset": first, "lastOffset": first + 2]]
                #expect(spans == expected)
            }
            let read = await topic("consume", ["--follow", "--from", "earliest", "--max", "6"], of: node)
            #expect(read.output == "a\nb\nc\na\nb\nc\n")
        }
    }

    @Test("a refusal of the broker says what to do, and nothing more is sent")
    func refused() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic(
                "orders", partitions: 1,
                configs: [.with { ($0.name, $0.value) = ("max.message.bytes", "1000") }])
            let run = await topic("produce", of: node, input: String(repeating: "x", count: 2_000))
            #expect(run.status == .failure)
            #expect(run.errors.contains("orders-0: MESSAGE_TOO_LARGE"), "\(run.errors)")
            #expect(run.errors.contains("raise max.message.bytes"), "\(run.errors)")
            let missing = await topic("produce", ["--partition", "3"], of: node)
            #expect(missing.errors.contains("topic 'orders' has no partition 3"), "\(missing.errors)")
        }
    }

    @Test("a text gives the same records however it was saved, and blank lines give none")
    func savedForms() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            let forms = ["a\tb\n1\t2\n", "\u{feff}a\tb\r\n\r\n1\t2\r\n  \r\n", "a\tb\r1\t2"]
            for (index, input) in forms.enumerated() {
                let run = await topic("produce", ["--key-separator", "\\t", "-o", "json"], of: node, input: input)
                #expect(run.json?["recordCount"] as? Int == 2, "\(run.errors)")
                #expect(run.json?["blankLineCount"] as? Int == (index == 1 ? 2 : 0))
                #expect(run.errors.isEmpty)
            }
            let read = await topic("consume", ["--format", "%k=%v "], of: node)
            #expect(read.output == String(repeating: "a=b 1=2 ", count: 3))
            // Where empty values mean something, blank lines do.
            let nulls = await topic("produce", ["--key", "k", "--empty-as-null"], of: node, input: "\n")
            #expect(nulls.status == .success)
            #expect(await topic("consume", ["--from", "-1", "--format", "%k %S"], of: node).output == "k -1")
        }
    }

    @Test("a file gives the same records however it was saved")
    func savedFiles() async throws {
        let text = "ann,1\nMüller,2\n"
        let windows = text.replacing("\n", with: "\r\n")
        let forms: [(text: String, encoding: String.Encoding)] = [
            (windows, .utf8), (text.replacing("\n", with: "\r"), .utf8), ("\u{feff}\(text)", .utf8),
            ("\u{feff}\(text)", .utf16LittleEndian), ("\u{feff}\(windows)", .utf16BigEndian),
            (text.replacing("\n", with: "\n\n") + "   \n", .utf8), (String(text.dropLast()), .utf8),
        ]
        let file = FileManager.default.temporaryDirectory.appending(path: "myelin-\(UUID().uuidString).csv")
        defer { try? FileManager.default.removeItem(at: file) }
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            for (index, form) in forms.enumerated() {
                try #require(form.text.data(using: form.encoding)).write(to: file)
                let run = await topic("produce", ["--key-separator", ",", "--file", file.path], of: node)
                #expect(run.status == .success && run.errors.isEmpty, "\(form): \(run.errors)")
                let read = await topic("consume", ["--from", "\(2 * index)", "--format", "<%k|%v>"], of: node)
                #expect(read.output == "<ann|1><Müller|2>", "\(form)")
            }
        }
    }

    @Test("what is odd about lines is said with the number of the first one")
    func oddLines() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            let keyless = await topic("produce", ["--key-separator", ","], of: node, input: "a,1\nb;2\nc;3\n")
            #expect(keyless.errors.contains("line 2 has no ','"), "\(keyless.errors)")
            #expect(keyless.errors.split(separator: "\n").count == 1)
            let zero = await topic("produce", of: node, input: "a\nb\0\n")
            #expect(zero.status == .success)
            #expect(zero.errors.contains("line 2 has zero bytes"), "\(zero.errors)")
            let raw = await topic("produce", ["--raw"], of: node, input: "a\r\n\nb\0\n")
            #expect(raw.errors.isEmpty)
            #expect(await topic("consume", ["--from", "-3", "--format", "%v|"], of: node).output == "a\r||b\0|")
        }
    }

    @Test("a file that is no text is refused before any of it is stored")
    func oldEncoding() async throws {
        let path = FileManager.default.temporaryDirectory.appending(path: "myelin-\(UUID().uuidString).csv").path
        defer { try? FileManager.default.removeItem(atPath: path) }
        #expect(FileManager.default.createFile(atPath: path, contents: Data([0x61, 0x0a, 0x4d, 0xfc, 0x0a])))
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            let run = await topic("produce", ["--file", path, "-o", "json"], of: node)
            #expect(run.status == .failure)
            #expect(run.errors.contains("line 2 is not UTF-8"), "\(run.errors)")
            #expect(run.errors.contains("iconv -f WINDOWS-1252 -t UTF-8"), "\(run.errors)")
            #expect(run.errors.contains("Nothing was sent."), "\(run.errors)")
            #expect(run.json?["recordCount"] as? Int == 0)
            #expect(await topic("consume", of: node).output.isEmpty)
        }
    }

    @Test("of what was stored in part it is said which lines are not")
    func partialFailure() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic(
                "orders", partitions: 1, configs: [.with { ($0.name, $0.value) = ("max.message.bytes", "1000") }])
            let long = String(repeating: "x", count: 2_000)
            let run = await topic("produce", ["-o", "json"], of: node, input: "a\n\n\(long)\nb\n")
            #expect(run.status == .failure)
            #expect(run.json?["recordCount"] as? Int == 2, "\(run.output)")
            #expect(run.json?["failedRecordCount"] as? Int == 1)
            #expect(run.json?["failedLines"] as? [NSDictionary] == [["first": 3, "last": 3]])
            #expect(run.json?["lastLine"] as? Int == 4)
            #expect((run.json?["error"] as? NSDictionary)?["reason"] as? String == "MESSAGE_TOO_LARGE")
            #expect(run.errors.contains("Not stored: line 3, 1 record."), "\(run.errors)")
            #expect(await topic("consume", of: node).output == "a\nb\n")
            let values = await topic("produce", ["--value", "c", "--value", long], of: node)
            #expect(values.output.hasPrefix("produced 1 record ("))
            #expect(values.errors.contains("Not stored: value 2, 1 record."), "\(values.errors)")
        }
    }

    @Test("each record that is typed is answered with its place, and no progress is drawn over the typing")
    func typed() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            let run = await tool(
                ["topic", "produce", "orders", "--cluster", node.address],
                terminal: Terminal(isInteractive: true, isErrorTerminal: true), input: "a\nb\n")
            #expect(
                run.errors == """
                    One record a line; Ctrl-D ends.
                    partition 0, offset 0
                    partition 0, offset 1

                    """)
        }
    }

    @Test("the last records are counted, not their offsets: transactions have some of their own")
    func lastRecords() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            let client = try MyelinClient(bootstrap: node.address)
            var settings = ProducerSettings()
            settings.transactionalID = "lone"
            let producer = Producer(client, settings: settings)
            for number in 1...5 {
                try await producer.transaction { transaction in
                    _ = try await transaction.send(ProducerRecord(topic: "orders", value: "\(number)"))
                }
            }
            await producer.close()
            await client.close()
            for (count, expected) in [(1, "5"), (4, "2345"), (5, "12345"), (9, "12345"), (0, "")] {
                let run = await topic("consume", ["--from", "-\(count)"], of: node)
                #expect(run.output.replacing("\n", with: "") == expected, "\(run.errors)")
            }
            #expect(await topic("consume", ["--until", "-2"], of: node).output == "1\n2\n3\n")
            #expect(await topic("consume", ["--from", "-1", "--read-committed"], of: node).output == "5\n")
        }
    }

    @Test("records older than a time are trimmed, and a time in the future is refused")
    func trimByTime() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            let client = try MyelinClient(bootstrap: node.address)
            let (producer, now) = (Producer(client), node.now)
            for (value, time) in [("old", now.advanced(byMilliseconds: -1_000)), ("new", now)] {
                _ = try await producer.produce(
                    ProducerRecord(topic: "orders", value: SharedBytes(value), timestamp: time))
            }
            await producer.close()
            await client.close()
            for time in ["@\(now.rawValue)000", "@\(now.rawValue)000000", "2926-03-01"] {
                let run = await topic("trim", ["--before", time, "--yes"], of: node)
                #expect(run.status == .usage && run.errors.contains("is in the future"), "\(run.errors)")
            }
            for (time, told) in [("1h", "deleted 0 records"), ("@\(now.rawValue - 500)", "deleted 1 record ")] {
                let run = await topic("trim", ["--before", time, "--yes"], of: node)
                #expect(run.status == .success && run.output.contains(told), "\(run.output)\(run.errors)")
            }
            #expect(await topic("consume", of: node).output == "new\n")
        }
    }

    @Test(
        "reading begins and ends where it is told",
        arguments: [
            ([], "012345"), (["--from", "latest"], ""), (["--from", "4"], "45"), (["--from", "6"], ""),
            (["--from", "-2"], "45"), (["--from", "-99"], "012345"), (["--until", "3"], "012"),
            (["--until", "99"], "012345"), (["--until", "-2"], "0123"), (["--from", "2", "--until", "2"], ""),
            (["--from", "4", "--until", "2"], ""), (["--from", "@0"], "012345"),
            (["--from", "@99999999999999"], ""), (["--until", "@0"], ""), (["--max", "1"], "0"),
            (["--from", "1", "--max", "3"], "123"), (["--read-committed"], "012345"),
        ] as [([String], String)])
    func ranges(arguments: [String], expected: String) async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            // Two batches.
            for input in ["0\n1\n2\n", "3\n4\n5\n"] { _ = await topic("produce", of: node, input: input) }
            let run = await topic("consume", arguments, of: node)
            #expect(run.status == .success, "\(run.errors)")
            #expect(run.output.replacing("\n", with: "") == expected)
        }
    }

    @Test("an offset or a partition that is not there is told from those that are")
    func outside() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 2)
            _ = await topic("produce", ["--partition", "0"], of: node, input: "a\n")
            let offset = await topic("consume", ["--from", "7"], of: node)
            #expect(offset.status == .failure)
            #expect(offset.errors.contains("orders-0 has offsets 0 to 1"), "\(offset.errors)")
            let partition = await topic("consume", ["--partitions", "0,2"], of: node)
            #expect(partition.status == .failure)
            #expect(partition.errors.contains("topic 'orders' has no partition 2"), "\(partition.errors)")
            let chosen = await topic("consume", ["--partitions", "1"], of: node)
            #expect(chosen.status == .success && chosen.output.isEmpty)
            let json = await topic("consume", ["--output", "json"], of: node)
            #expect(json.json?["value"] as? String == "a")
        }
    }

    @Test("a reader that goes away ends the tool quietly")
    func closedOutput() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 1)
            _ = await topic("produce", of: node, input: "one\ntwo\n")
            let run = await topic("consume", of: node, outputBytesMax: 2)
            #expect(run.status == .success)
            #expect(run.errors.isEmpty)
        }
    }

    @Test("following ends well when it is interrupted, and shows what came meanwhile")
    func follow() async throws {
        try await AdminNode.with { node in
            _ = try await node.client.createTopic("orders", partitions: 3)
            async let run = topic("consume", ["--follow", "--from", "earliest", "--max", "9"], of: node)
            for partition in 0..<3 {
                let produced = await topic("produce", ["--partition", "\(partition)"], of: node, input: "a\nb\nc\n")
                #expect(produced.status == .success, "\(produced.errors)")
            }
            #expect(await run.output.split(separator: "\n").count == 9)
            let interrupted = Task { await topic("consume", ["--follow"], of: node) }
            let bounded = Task { await topic("produce", of: node, input: "") }
            _ = await bounded.value
            interrupted.cancel()
            #expect(await interrupted.value.errors.isEmpty)
        }
    }

    @Test("the measurements count what they sent and read")
    func bench() async throws {
        try await AdminNode.with { node in
            let arguments = ["--topic", "orders", "--output", "json", "--cluster", node.address]
            let produced = await tool(
                ["bench", "produce", "--records", "1000", "--record-size", "100", "--partitions", "2"] + arguments)
            #expect(produced.json?["recordCount"] as? Int == 1000, "\(produced.errors)")
            let consumed = await tool(["bench", "consume"] + arguments)
            #expect(consumed.json?["recordCount"] as? Int == 1000, "\(consumed.errors)")
            #expect(consumed.json?["byteCount"] as? Int == 100_000)
            let latency = await tool(["bench", "latency", "--rate", "200", "--duration", "500ms"] + arguments)
            #expect(latency.json?["recordCount"] as? Int == 100, "\(latency.errors)")
            #expect((latency.json?["endToEndNanoseconds"] as? NSDictionary)?["count"] as? Int == 100)
            #expect((latency.json?["acknowledgedNanoseconds"] as? NSDictionary)?["count"] as? Int == 100)
        }
    }
}
