// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import MyelinClient
import Primitives
import RecordBatch
import Text
import ToolRecords

struct TopicProduce: ParsableCommand, TeamCommand {
    static let configuration = CommandConfiguration(
        commandName: "produce", abstract: "Writes lines, or the rows of a CSV or JSON file, as records.",
        discussion: """
            One line is one record, blank lines are none. With --key-separator the text before the first separator is the \
            key; records with a key go to the partition that Kafka's Java client would choose. Ends when the input does, \
            when every record is acknowledged. Where something fails, says which lines are not stored. With --expect-end \
            all records are stored together, or none if somebody else has written meanwhile. With --schema each value is \
            JSON, and is stored as Confluent's serializers would store it.

            With --input each row of a CSV or JSON file is one record. The whole file is checked before anything is sent. \
            --input records copies what `topic consume --output json` prints.

            EXAMPLES:
              printf 'k1:v1\\nk2:v2\\n' | myelin topic produce orders --key-separator :
              myelin topic produce orders --file orders.csv --input csv --key-field id
              myelin topic produce orders --file orders.json --input json --dry-run
              myelin topic produce orders-test --file printed.jsonl --input records
              myelin topic produce orders --file /etc/services --compression zstd
              myelin topic produce orders --value hello --value world --key greeting
              myelin topic produce orders --value '{}' --header source=cli --partition 0
              myelin topic produce orders --key k1 --value '' --empty-as-null
              myelin topic produce orders --key k1 --value v2 --partition 0 --expect-end 17
              myelin topic produce orders --schema orders-value --file orders.jsonl
            """)

    private static let batchSizeDefault = SizeArgument(256 << 10)

    @Argument(help: "Topic.", completion: .topics)
    var topic: String

    @Option(
        name: .shortAndLong, help: ArgumentHelp("Read this file instead of standard input.", valueName: "path"),
        completion: .file())
    var file: String?

    @Option(
        parsing: .unconditionalSingleValue,
        help: ArgumentHelp("A record's value, instead of input. Can be repeated.", valueName: "text"))
    var value: [String] = []

    @Option(
        parsing: .unconditional, help: ArgumentHelp("Key of every record that has none of its own.", valueName: "text"))
    var key: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "What stands between key and value in a line; \\t, \\\\ and \\xHH as in C.", valueName: "text"))
    var keySeparator: String?

    @Option(
        name: [.customShort("H"), .long],
        help: ArgumentHelp("Header of every record. Can be repeated.", valueName: "name=value"))
    var header: [Assignment] = []

    @Option(help: "Compression of the batches.")
    var compression = Compression.none

    @Option(help: ArgumentHelp("Only to this partition.", valueName: "index"))
    var partition: Int32?

    @Option(help: "Acknowledgements to wait for: all in-sync replicas, the leader (1), or none (0).")
    var acks: Acks = .all

    @Option(help: ArgumentHelp("Size of a batch before compression.", valueName: "size"))
    var batchSize = Self.batchSizeDefault

    @Option(
        help: ArgumentHelp(
            "Only if the partition ends at this offset, all records as one batch. Else says where it ends.",
            valueName: "offset"))
    var expectEnd: Int64?

    @Flag(help: "An empty value is null, which deletes the key in a compacted topic. So is a blank line.")
    var emptyAsNull = false

    @Flag(help: "Lines are bytes, not text: \\r, byte order marks and blank lines stay.")
    var raw = false

    @OptionGroup var fileInput: FileInputOptions
    @OptionGroup var schemaOptions: RecordSchemaOptions
    @OptionGroup var registryOptions: RegistryOptions
    @OptionGroup var team: TeamOptions
    @OptionGroup var common: CommonOptions

    var nodeOptions: KeyValuePairs<String, Bool> {
        [
            "--compression": compression != .none, "--acks": acks != .all, "--expect-end": expectEnd != nil,
            "--batch-size": batchSize.byteCount != Self.batchSizeDefault.byteCount,
            "--registry": registryOptions.isGiven,
        ]
    }

    func validate() throws {
        if file != nil, !value.isEmpty { throw ValidationError("Give --file or --value, not both") }
        if fileInput.input != nil, !value.isEmpty || keySeparator != nil || raw || emptyAsNull {
            throw ValidationError("--input does not go with --value, --key-separator, --raw or --empty-as-null")
        }
        if !fileInput.keyField.isEmpty, key != nil { throw ValidationError("Give --key or --key-field, not both") }
        if fileInput.input == .records, key != nil { throw ValidationError("--input records has its own keys") }
        if fileInput.noSchema, schemaOptions.schema != nil {
            throw ValidationError("Give --schema or --no-schema, not both")
        }
        if keySeparator?.isEmpty == true { throw ValidationError("--key-separator is empty") }
        if let partition, partition < 0 { throw ValidationError("--partition is \(partition); 0 is the first") }
        if let expectEnd {
            if expectEnd < 0 { throw ValidationError("--expect-end is \(expectEnd); an empty partition ends at 0") }
            if acks != .all { throw ValidationError("--expect-end waits for all in-sync replicas: leave out --acks") }
        }
        if !(1...64 << 20).contains(batchSize.byteCount) {
            throw ValidationError("--batch-size is \(batchSize.byteCount); 1 byte to 64 MiB are possible")
        }
    }

    func run(_ cluster: some ClusterSession, in context: CommandEnvironment) async throws {
        let partition = try await checkPartition(among: cluster.partitions(of: topic))
        let usesTopicSchema = fileInput.input != nil && !fileInput.noSchema
        var encoder = try await schemaOptions.encoder(
            from: registryOptions, defaultingTo: usesTopicSchema ? topic : nil, cluster, in: context)
        if !raw { encoder.keyFormat = try await TopicKeys(of: topic, in: cluster).format }
        let input =
            try value.isEmpty ? file.map { try InputReader(path: $0) } ?? InputReader(context.input()) : nil
        let isTyped = value.isEmpty && file == nil && context.terminal.isInteractive
        if isTyped { context.console.note("One record a line; Ctrl-D ends.") }
        if let format = overlookedFormat {
            context.console.tell("each line is stored as it stands; for one record a row, add --input \(format)")
        }
        let load = try await load(input, to: partition, encoder, cluster, in: context)
        if let load, fileInput.dryRun {
            return try context.show(await load.preview(with: encoder, for: topic), as: common.output)
        }
        let noun = load?.noun ?? (value.isEmpty ? "line" : "value")
        // A bar would be drawn over the typing.
        let progress = isTyped ? nil : Progress("producing", on: context)
        defer { progress?.finish() }
        let (start, ledger, console) = (ContinuousClock.now, LineLedger(), context.console)
        async let settled: Void = ledger.settle { position in
            if isTyped { console.note(position.sentence) }
        }
        async let _: Void = DelayNotice(cluster: cluster, topic: topic).explain(ledger, progress, on: console)

        var reader = RecordReader(
            rule, to: topic, partition, isRaw: raw, isFile: input?.byteCount != nil || !encoder.isEmpty,
            console: console)
        var blankRowCount: Int64?
        var isAtEnd = false
        let (tally, failure) = try await cluster.produce(to: topic, with: settings) { sink in
            func readInput(take: ([LineRecord]) async throws -> Void) async throws {
                if let load {
                    blankRowCount = try await load.read { batch, fraction in
                        try await take(batch)
                        progress?.update(fraction, sink.tally.summary)
                    }
                } else if let input {
                    try await read(input, with: &reader, sink, progress, take: take)
                }
            }
            if let expectEnd, let partition {
                var records = values(to: partition)
                var room = settings.bufferByteCountMax
                try await readInput { next in
                    room -= next.byteCount
                    guard room > 0 else { throw Failure("the input is too large for one batch") }
                    records += next
                }
                let (encoded, flaw) = encoder.encode(records, noun: noun)
                if let flaw { throw flaw }
                isAtEnd = true
                try await ledger.append(encoded, to: topic, partition, ifEndsAt: Offset(expectEnd), through: sink)
            } else {
                func send(_ records: [LineRecord]) async throws {
                    let (encoded, flaw) = encoder.encode(records, noun: noun)
                    try await ledger.send(encoded, through: sink)
                    if let flaw { throw flaw }
                }
                try await send(values(to: partition))
                try await readInput(take: send)
            }
            isAtEnd = true
        }
        ledger.finish()
        await settled
        progress?.finish()
        let report = ProduceReport(
            topic: topic, tally: tally, elapsed: (ContinuousClock.now - start).nanoseconds,
            blankLineCount: blankRowCount ?? reader.blankCount, lastLine: ledger.lastLine, shortfall: ledger.shortfall,
            failure: failure, isAtEnd: isAtEnd, noun: noun)
        try context.show(report, as: common.output)
        try report.check(console)
    }

    private var settings: ProducerSettings {
        var settings = ProducerSettings()
        settings.acknowledgement = acks.acknowledgement
        settings.codec = compression.codec
        settings.batchByteCountMax = batchSize.byteCount
        settings.bufferByteCountMax = Swift.max(16 * batchSize.byteCount, settings.bufferByteCountMax)
        settings.deliveryMillisecondsMax = 30_000
        return settings
    }

    /// The format that the file's name suggests, if its lines are not its rows and no option says how to read them.
    private var overlookedFormat: FileFormat? {
        guard fileInput.input == nil, keySeparator == nil, !raw, schemaOptions.schema == nil else { return nil }
        return [FileFormat.csv, .tsv, .json].first { file?.lowercased().hasSuffix(".\($0)") == true }
    }

    private var rule: RecordLine {
        RecordLine(
            separator: keySeparator.map { RecordFormat.unescaped($0) }, key: key.map { SharedBytes($0) },
            emptyIsNull: emptyAsNull,
            headers: header.map { RecordHeader(key: SharedBytes($0.key), value: SharedBytes($0.value)) })
    }

    private func checkPartition(among all: [PartitionIndex]) throws -> PartitionIndex? {
        guard let partition else {
            guard expectEnd != nil else { return nil }
            guard all.count == 1 else {
                throw Failure.usage(
                    "--expect-end is about one partition, and topic '\(topic)' has \(all.count)",
                    advice: ["Say which: --partition 0"])
            }
            return all[0]
        }
        guard all.contains(PartitionIndex(partition)) else {
            throw Failure(
                "topic '\(topic)' has no partition \(partition)",
                advice: ["It has \(Wording.count(all.count, "partition")), counted from 0."])
        }
        return PartitionIndex(partition)
    }

    private func values(to partition: PartitionIndex?) -> [LineRecord] {
        value.enumerated().map { index, text in
            LineRecord(line: Int64(index + 1), record: rule.record(from: Array(text.utf8), to: topic, partition))
        }
    }

    /// Checks the rows of the input; nil without `--input`.
    private func load(
        _ input: InputReader?, to partition: PartitionIndex?, _ encoder: RecordEncoder,
        _ cluster: some ClusterSession, in context: CommandEnvironment
    ) async throws -> FileLoad? {
        guard let input, var options = fileInput.options else { return nil }
        if options.format.isTable, encoder.value == nil {
            do { options.knownTypes = try await cluster.knownTypes(of: topic) } catch {
                try Task.checkCancellation()
                context.console.tell("the topic's records cannot be read, so the file alone decides the types")
            }
        }
        var fields = RowFields()
        (fields.keys, fields.isKeyJSON) = (fileInput.keyField, encoder.key != nil)
        fields.timestamp = fileInput.timestampField
        return try await FileLoad(input, options, encoder: encoder, readsFields: !fields.isEmpty, in: context) {
            reading in
            if fields.timestamp != nil || reading.hasTimes {
                fields.oldestRetained = try await cluster.retention(of: topic).map {
                    Timestamp(Date.timestamp.rawValue - $0)
                }
            }
            return RowRecords(reading, rule, to: topic, partition, fields: fields)
        }
    }

    private func read(
        _ input: InputReader, with reader: inout RecordReader, _ sink: any RecordSink, _ progress: Progress?,
        take: ([LineRecord]) async throws -> Void
    ) async throws {
        var readCount: Int64 = 0
        reading: while true {
            switch try await input.next() {
            case .bytes(let bytes):
                readCount += Int64(bytes.count)
                try await take(reader.read(bytes))
            case .idle: break
            case .end: break reading
            }
            try Task.checkCancellation()
            progress?.update(input.byteCount.map { Double(readCount) / Double(max($0, 1)) }, sink.tally.summary)
        }
        try await take(reader.finish())
    }
}

extension ProduceTally {
    fileprivate var summary: String { "\(Wording.count(recordCount, "record")), \(Wording.bytes(byteCount))" }
}

/// Compression on the command line.
enum Compression: String, CaseIterable, ExpressibleByArgument {
    case none, gzip, snappy, lz4, zstd

    var codec: Codec {
        switch self {
        case .none: .none
        case .gzip: .gzip
        case .snappy: .snappy
        case .lz4: .lz4
        case .zstd: .zstd
        }
    }
}

/// The replicas that must have a record before it is acknowledged.
enum Acks: String, CaseIterable, ExpressibleByArgument {
    case all
    case leader = "1"
    case none = "0"

    var acknowledgement: ProducerSettings.Acknowledgement {
        switch self {
        case .all: .all
        case .leader: .leader
        case .none: .nobody
        }
    }
}
