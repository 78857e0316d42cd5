// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import MyelinClient
import PortalAPI
import Primitives
import RecordBatch
import RecordText
import SchemaRegistry
import Text
import ToolRecords

struct TopicConsume: ParsableCommand, TeamCommand {
    enum Isolation: EnumerableFlag {
        case readCommitted, readUncommitted

        static func help(for value: Self) -> ArgumentHelp? {
            value == .readCommitted
                ? "Leave out records of transactions that are open or were aborted." : "Print those records too."
        }
    }

    static let configuration = CommandConfiguration(
        commandName: "consume", abstract: "Prints the records of a topic.",
        discussion: """
            Reads from --from up to where the topic ends when the command starts, or with --follow until Ctrl-C. Records come \
            in order within a partition. Joins no group and commits nothing. --output json prints one object per line. Keys and \
            values that name a schema of the registry are shown as JSON. Through the portal, records have their masks.

            FORMAT: \(RecordFormat.help)

            EXAMPLES:
              myelin topic consume orders
              myelin topic consume orders --from -10 --verbose
              myelin topic consume orders --from 2026-03-01T12:00Z --until 2026-03-02
              myelin topic consume orders --from 15m --format '%d %k\\n'
              myelin topic consume orders --max 5 --format '%p/%o  %k  %v\\n'
              myelin topic consume orders --follow --output json
              myelin topic consume shop.public.customers --readable
              myelin topic consume orders --raw --format '%v' --max 1
            """)

    @Argument(help: "Topic.", completion: .topics)
    var topic: String

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Where to begin: \(StartText.help) Default: earliest, with --follow latest.", valueName: "start"),
        transform: explained { try StartText.read($0, now: Date.timestamp) })
    var from: RecordPlace?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "Where to end, exclusive: end, or as in --from. Default: end, with --follow never.", valueName: "end"),
        transform: explained { try StartText.read($0, now: Date.timestamp) })
    var until: RecordPlace?

    @Option(name: [.customShort("n"), .long], help: ArgumentHelp("Stop after so many records.", valueName: "count"))
    var max: Int64?

    @Flag(name: .shortAndLong, help: "Wait for new records, also of partitions that are added.")
    var follow = false

    @Option(help: ArgumentHelp("Only these, for example 0,2-5.", valueName: "set"))
    var partitions: PartitionSet?

    @Option(
        parsing: .unconditional, help: ArgumentHelp("How a record is printed; see FORMAT above.", valueName: "template")
    )
    var format: String?

    @Flag(name: .shortAndLong, help: "Print partition, offset, time, key and headers before each value.")
    var verbose = false

    @Flag var isolation = Isolation.readCommitted

    @Option(help: ArgumentHelp("Read from a replica in this rack instead of the leader.", valueName: "name"))
    var rack = ""

    @Flag(help: "Print keys and values as they are stored, also those that name a schema.")
    var raw = false

    @Flag(help: "Print Avro in its JSON encoding: decimals as bytes, dates and times as numbers.")
    var avroJson = false

    @Flag(help: "Also decode Kafka Connect's JSON, Debezium's types, and records without a schema id.")
    var readable = false

    @Option(help: ArgumentHelp("The context of the registry in which ids of schemas count.", valueName: "name"))
    var schemaContext = "."

    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> {
        [
            "--raw": raw, "--avro-json": avroJson, "--rack": !rack.isEmpty, "--schema-context": schemaContext != ".",
            "--registry": registryOptions.isGiven, "--read-uncommitted": isolation == .readUncommitted,
        ]
    }

    func validate() throws {
        if format != nil, verbose { throw ValidationError("Give --format or --verbose, not both") }
        if format != nil, common.output != .table {
            throw ValidationError("Give --format or --output, not both")
        }
        if readable, raw || avroJson { throw ValidationError("Give --readable without --raw and --avro-json") }
        if let max, max < 1 { throw ValidationError("--max is \(max); the minimum is 1") }
        if until != nil, follow { throw ValidationError("Give --until or --follow, not both") }
    }

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let registry = raw ? nil : try registryOptions.session(node, in: context)
        let decoding: DecodingSession.Form = readable ? .readable : avroJson ? .encoded : .standard
        let keys = try await TopicKeys(of: topic, in: node)
        let decoder = registry?.decoder(
            of: keys, in: ContextName(schemaContext), as: decoding, console: context.console)
        defer { decoder?.reportUndecoded() }
        let printer = RecordPrinter(try form(on: context.terminal), decoder: decoder, console: context.console)
        let chosen = try choose(among: await node.partitions(of: topic))
        do {
            try await node.withClient { client in
                var settings = ConsumerSettings()
                settings.isolationLevel = isolation == .readCommitted ? .readCommitted : .readUncommitted
                settings.offsetReset = .none
                settings.rack = rack
                let range = try await RecordRange(
                    of: chosen, from: start, until: end, settings.isolationLevel, in: client)
                for partition in chosen {
                    guard let offset = range.openTransactions[partition] else { continue }
                    context.console.tell("\(partition) is read up to offset \(offset), where a transaction is open")
                }
                let consumer = Consumer(client, settings: settings)
                await consumer.assign(range.starts, upTo: range.ends)
                let additions = PartitionWatch(node: node, topic: topic, known: Set(range.starts.keys))
                let isComplete = follow && partitions == nil
                async let _: Void = { if isComplete { await additions.run() } }()
                try await withTaskCancellationHandler {
                    try await print(consumer, from: range.starts, additions, with: printer, to: context.console)
                } onCancel: {
                    Task { try? await consumer.close() }
                }
            }
        } catch is ClientError where Task.isCancelled && follow {
            // Ctrl-C is how following ends.
        }
    }

    func run(_ portal: TeamSession, in context: CommandEnvironment) async throws {
        _ = try choose(among: await portal.partitions(of: topic))
        let printer = RecordPrinter(try form(on: context.terminal), decoder: nil, console: context.console)
        let pages = PagePrinter(
            topic: topic, keyFormat: try await TopicKeys(of: topic, in: portal).format, period: period,
            countMax: max ?? .max, printer: printer, console: context.console)
        var reader = PortalReader(portal, topic: topic, form: readable ? .plain : .encoded, printer: pages)
        do {
            try await reader.print(partitions?.partitions, from: start, until: end)
        } catch  where Task.isCancelled && follow {
            // Ctrl-C is how following ends.
        }
        if reader.printer.isIncomplete { throw Failure("some records were cut or left out") }
    }

    private var start: RecordPlace { from ?? (follow ? .latest : .earliest) }
    private var period: RecordPeriod { RecordPeriod(from: start, until: until) }

    /// A record before a time can follow later ones, so a time ends no partition.
    private var end: RecordPlace? {
        if case .time? = until { return .latest }
        return follow ? nil : until ?? .latest
    }

    private func print(
        _ consumer: Consumer, from starts: [TopicPartition: Offset], _ additions: PartitionWatch,
        with printer: RecordPrinter, to console: Console
    ) async throws {
        var places = starts
        var left = max ?? .max
        let period = period
        while await !consumer.hasReachedEnd {
            let records = try await consumer.poll()
            let wanted = records.filter { period.contains($0.record.timestamp) }.prefix(Int(left))
            try await printer.print(wanted)
            try console.flush()
            left -= Int64(wanted.count)
            if left == 0 { return }
            // One answer has records of one partition.
            if let last = records.last { places[last.partition] = last.offset + 1 }
            let added = additions.removeAdded()
            guard !added.isEmpty else { continue }
            places.merge(added) { known, _ in known }
            await consumer.assign(places)
        }
    }

    private func form(on terminal: Terminal) throws -> RecordPrinter.Form {
        switch common.output {
        case .table: .text(try recordFormat, isSafe: terminal.isOutputTerminal)
        case .json: .json
        case .yaml: .yaml
        }
    }

    private var recordFormat: RecordFormat {
        get throws {
            if let format { return try RecordFormat(format) }
            return verbose ? .verbose : .values
        }
    }

    private func choose(among all: [PartitionIndex]) throws -> [TopicPartition] {
        let chosen = partitions?.partitions ?? all
        if let missing = chosen.first(where: { !all.contains($0) }) {
            throw Failure(
                "topic '\(topic)' has no partition \(missing)",
                advice: ["It has \(Wording.count(all.count, "partition")), counted from 0."])
        }
        return chosen.map { TopicPartition(topic: topic, partition: $0) }
    }
}
