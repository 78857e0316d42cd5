// SPDX-License-Identifier: Apache-2.0

import AdminClient
import ArgumentParser
import MyelinClient
import Primitives
import Text
import ToolRecords

struct BenchLatency: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "latency", abstract: "Measures end-to-end latency at a steady rate.",
        discussion: """
            Sends single records at a fixed rate and reads them back as they come. A record's time begins when it was due, not \
            when it could be sent: a stall counts for every record that it delayed.

            EXAMPLES:
              myelin bench latency
              myelin bench latency --rate 5000 --duration 30s --record-size 1KiB
              myelin bench latency --acks 1 --output json
            """)

    @Option(help: ArgumentHelp("Records per second.", valueName: "count"))
    var rate = 1000

    @Option(help: ArgumentHelp("How long.", valueName: "duration"))
    var duration = DurationArgument(milliseconds: 10_000)

    @Option(help: ArgumentHelp("Bytes of each value; 16 at least.", valueName: "size"))
    var recordSize = SizeArgument(256)

    @Option(help: "Acknowledgements to wait for: all in-sync replicas or the leader (1).")
    var acks = Acks.all

    @OptionGroup var topicOptions: BenchTopicOptions
    @OptionGroup var common: CommonOptions

    func validate() throws {
        if !(1...1_000_000).contains(rate) { throw ValidationError("--rate is \(rate); 1 to 1000000 are possible") }
        if duration.milliseconds < 1 { throw ValidationError("--duration is 0") }
        if !(16...1 << 20).contains(recordSize.byteCount) {
            throw ValidationError("--record-size is \(recordSize.byteCount); 16 bytes to 1 MiB are possible")
        }
        if acks == .none { throw ValidationError("--acks 0 has no acknowledgement to wait for") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let partitions = try await topicOptions.prepare(node, context)
        let progress = Progress("bench latency", on: context)
        defer { progress.finish() }
        let run = LatencyRun(
            count: max(Int64(rate) * duration.milliseconds / 1000, 1), interval: 1_000_000_000 / Int64(rate),
            recordSize: recordSize.byteCount, topic: topicOptions.topic)
        let sent = try await node.withClient { client in
            let consumer = try await follow(partitions, client)
            return try await withThrowingTaskGroup(of: ProduceTally?.self) { group in
                group.addTask {
                    try await run.read(consumer)
                    return nil
                }
                group.addTask {
                    var settings = ProducerSettings()
                    settings.acknowledgement = acks.acknowledgement
                    return try await node.send(with: settings) { sender in
                        try await run.send(through: sender) { number in
                            progress.update(Double(number) / Double(run.count), Wording.count(number, "record"))
                        }
                    }
                }
                defer { group.cancelAll() }
                return try await waitForAll(&group, run)
            }
        }
        progress.finish()
        try context.show(report(run, sent), as: common.output)
    }

    /// Returns when everything that was acknowledged was also read, or when nothing came for a while.
    private func waitForAll(
        _ group: inout ThrowingTaskGroup<ProduceTally?, any Error>, _ run: LatencyRun
    ) async throws -> ProduceTally {
        while let finished = try await group.next() {
            guard let tally = finished else { continue }
            let deadline = ContinuousClock.now + .seconds(10)
            while run.endToEnd.count < tally.recordCount {
                guard ContinuousClock.now < deadline else {
                    throw Failure(
                        "of \(tally.recordCount) acknowledged records \(run.endToEnd.count) were read within 10 s of the last"
                    )
                }
                try await Task.sleep(for: .milliseconds(5))
            }
            return tally
        }
        throw Failure("reading ended before the measurement was over")
    }

    private func follow(_ partitions: [TopicPartition], _ client: MyelinClient) async throws -> Consumer {
        let ends = try await client.offsets(of: partitions, at: .latest)
        let consumer = Consumer(client)
        await consumer.assign(ends)
        return consumer
    }

    private func report(_ run: LatencyRun, _ tally: ProduceTally) -> BenchReport {
        BenchReport(
            name: "latency", topic: topicOptions.topic, recordCount: tally.recordCount, byteCount: tally.byteCount,
            elapsed: run.elapsed,
            histograms: [
                ("acknowledgedNanoseconds", "acknowledged after", run.acknowledged),
                ("endToEndNanoseconds", "read after", run.endToEnd),
            ],
            parameters: [
                .init("rate", .integer(rate)), .init("durationMilliseconds", .integer(duration.milliseconds)),
                .init("recordSize", .integer(recordSize.byteCount)), .init("acks", .string(acks.rawValue)),
            ])
    }
}
