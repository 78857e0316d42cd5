// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Foundation
import Primitives
import RecordBatch
import Text
import ToolRecords
import WireProtocol

struct BenchCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "bench", abstract: "Benchmarks a cluster or a disk.",
        discussion: """
            produce, consume and latency use the native client; what they measure includes it. Run them on a machine \
            with spare CPU.
            """,
        subcommands: [BenchProduce.self, BenchConsume.self, BenchLatency.self, BenchDisk.self])
}

/// Which topic is used for measuring.
struct BenchTopicOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp("Topic to use. It is created if missing, and not deleted afterwards.", valueName: "name"))
    var topic = "myelin-bench"

    @Option(help: ArgumentHelp("Partitions of the topic when it is created.", valueName: "count"))
    var partitions: Int32 = 1

    func validate() throws {
        if partitions < 1 { throw ValidationError("--partitions is \(partitions); the minimum is 1") }
    }

    /// The partitions of the topic, which is made when it is absent.
    func prepare(_ node: NodeSession, _ context: CommandEnvironment) async throws -> [TopicPartition] {
        if let found = try await node.client.describeTopics([topic]).first, found.error == nil {
            return found.partitions.map { TopicPartition(topic: topic, partition: $0.partition) }
        }
        let made = try await node.client.createTopic(topic, partitions: partitions)
        context.console.note(
            "made topic \(topic) with \(Wording.count(Int64(made.partitionCount), "partition")); when done: "
                + node.connection.repeated(in: "myelin topic delete \(topic)"))
        return try await node.describe(topic).partitions.map { TopicPartition(topic: topic, partition: $0.partition) }
    }
}

/// The result of a produce or consume benchmark.
struct BenchReport: Report {
    let name: String
    let topic: String
    let recordCount: Int64
    /// The bytes of the batches as sent, or of the keys and values that were read.
    let byteCount: Int64
    let elapsed: Int64
    /// Name, what it measures, values.
    var histograms: [(name: String, meaning: String, values: LatencyHistogram)] = []
    /// The parameters that the benchmark ran with.
    var parameters: [JSONMember] = []

    var document: JSONValue {
        .object(
            [
                .init("benchmark", .string(name)), .init("topic", .string(topic)),
                .init("recordCount", .integer(recordCount)),
                .init("byteCount", .integer(byteCount)), .init("elapsedNanoseconds", .integer(elapsed)),
                .init("recordsPerSecond", .double(Throughput.perSecond(recordCount, elapsed))),
                .init("bytesPerSecond", .double(Throughput.perSecond(byteCount, elapsed))),
                .init("parameters", .object(parameters)),
            ] + histograms.map { .init($0.name, $0.values.document) })
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        facts.add("records", Cell(Wording.grouped(recordCount)))
        facts.add("bytes", Cell(Wording.bytes(byteCount)))
        facts.add("time", Cell(Wording.compactDuration(nanoseconds: elapsed)))
        facts.add("records/s", Cell(Wording.grouped(Int64(Throughput.perSecond(recordCount, elapsed))), .bold))
        facts.add("bytes/s", Cell(Throughput.bandwidth(bytes: byteCount, nanoseconds: elapsed), .bold))
        return facts.lines(on: terminal)
            + histograms.filter { $0.values.count > 0 }.flatMap { histogram in
                ["", "\(histogram.meaning): \(histogram.values.summary)"]
                    + histogram.values.bars(width: min((terminal.width ?? 80) - 26, 50))
            }
    }
}
