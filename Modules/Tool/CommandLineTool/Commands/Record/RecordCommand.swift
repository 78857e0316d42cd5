// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import RecordText
import SchemaRegistry
import Text
import ToolRecords

struct RecordCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "record", abstract: "Finds and sends records through the portal, decoded and masked.",
        discussion: """
            EXAMPLES:
              myelin record search shop.orders --key 4711
              myelin record send shop.orders --key 4711 --value '{"id": 4711}'
            """,
        subcommands: [RecordFind.self, RecordShow.self, RecordSend.self, RecordResend.self, RecordTraceCommand.self])
}

/// The conditions on a record's content.
struct RecordConditions: ParsableArguments {
    @Option(help: "The whole key.")
    var key: String?

    @Option(help: ArgumentHelp("A part of the key, the value or a header's value.", valueName: "text"))
    var contains: String?

    @Option(help: ArgumentHelp("Comparisons of the value's fields, as 'cents > 2500'.", valueName: "condition"))
    var field: String?

    @Option(help: ArgumentHelp("A header, with its value or without.", valueName: "name=value"))
    var header: String?

    func added<Answer>(to call: PortalCall<Answer>) -> PortalCall<Answer> {
        call.adding("key", key).adding("contains", contains).adding("field", field).adding("header", header)
    }
}

struct RecordFind: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Lists the latest records of a topic, or those that match.",
        discussion: """
            With --output json, each record is one line.

            EXAMPLES:
              myelin record search shop.orders --key 4711
              myelin record search shop.orders --field customer.city=Rome --from 2h
              myelin record search shop.orders --from 2027-01-31 --to 2027-01-31 --max 10000 --output json > day.jsonl
            """)

    @OptionGroup var topic: PortalTopicArgument

    @OptionGroup var conditions: RecordConditions

    @Option(help: ArgumentHelp("The earliest timestamp: a time, a date, or an age such as 2h.", valueName: "time"))
    var from: String?

    @Option(help: ArgumentHelp("The latest timestamp.", valueName: "time"))
    var to: String?

    @Option(help: ArgumentHelp("Only this partition.", valueName: "number"))
    var partition: String?

    @Option(help: ArgumentHelp("The offset to begin at.", valueName: "number"))
    var offset: String?

    @Option(
        help: ArgumentHelp(
            "Which come first. Default: the oldest with --from or --offset, and else the newest.",
            valueName: "newest|oldest"))
    var order: String?

    @Option(help: ArgumentHelp("Stops after so many records.", valueName: "count"))
    var max = 50

    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        guard max > 0 else { throw ValidationError("--max has to be at least 1") }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var (records, cursor) = ([Verbatim<RecordView>](), String?.none)
        var warnings: Set<String> = []
        repeat {
            let part = try await portal.call(call(for: min(500, max - records.count), at: cursor), as: Part.self)
            for warning in part.warnings ?? [] where warnings.insert(warning).inserted { context.console.tell(warning) }
            records += part.items
            cursor = part.next
        } while cursor != nil && records.count < max
        let encrypted = records.flatMap { ($0.encryptedKeyFields ?? []) + ($0.encryptedFields ?? []) }
        let clearText = records.compactMap { $0.clearTextField }.first
        let note = clearText.map { EncryptedFields.warning(ofClearTextIn: $0, topic: topic.name) }
        if let note = note ?? FoundRecord.note(onEncrypted: encrypted) { context.console.tell(note) }
        if cursor != nil { context.console.tell("stopped after \(max) records", advice: ["For more: --max COUNT"]) }
        guard common.output == .json else {
            let nothing = warnings.isEmpty ? "no records" : "nothing found among the records that could be read"
            let listing = Listing(name: "records", rows: records, whenEmpty: nothing)
            return try context.show(listing, as: common.output)
        }
        for record in records {
            let whole =
                record.isCut == true ? try await portal.record(record.partition, record.offset, of: topic) : record
            try context.console.print(whole.document.jsonLine)
        }
    }

    private func call(for count: Int, at cursor: String?) -> PortalCall<RecordList> {
        let query: KeyValuePairs<String, String?> = [
            "environment": topic.environment.environment, "from": from, "to": to, "partition": partition,
            "offset": offset, "order": order,
            "limit": "\(count)", "cursor": cursor,
        ]
        return conditions.added(to: PortalCall(RecordEndpoints.records, topic.name, query: query))
    }

    private struct Part: Decodable {
        let items: [Verbatim<RecordView>]
        let next: String?
        let warnings: [String]?
    }
}

struct RecordShow: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "show", abstract: "Shows one record, whole.",
        discussion: """
            EXAMPLES:
              myelin record show shop.orders --partition 2 --offset 41
            """, aliases: ["describe"])

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: ArgumentHelp("The record's partition.", valueName: "number"))
    var partition: Int32

    @Option(help: ArgumentHelp("The record's offset.", valueName: "number"))
    var offset: Int64

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try context.show(try await portal.record(partition, offset, of: topic), as: common.output)
    }
}

struct RecordSend: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "send", abstract: "Sends one record, encoded by the topic's schemas.",
        discussion: """
            EXAMPLES:
              myelin record send shop.orders --key 4711 --value '{"id": 4711}' --header trace=7f3a
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: "The key.")
    var key: String?

    @Option(help: "The value; JSON if the topic has a schema.")
    var value: String?

    @Option(help: ArgumentHelp("A header. Can be repeated.", valueName: "name=value"))
    var header: [String] = []

    @Flag(help: "Sends no value, which deletes the key in a compacted topic.")
    var tombstone = false

    @Option(help: "The partition. Without it, the one that has the key already, or else the one of its hash.")
    var partition: Int32?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let record = NewRecord(
            key: key, value: value, headers: try headers(header), isTombstone: tombstone, partition: partition)
        let sent = try await portal.verbatim(topic.call(RecordEndpoints.send, body: record))
        try context.show(sent, as: common.output)
    }
}

struct RecordResend: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "resend", abstract: "Sends one record again, with changes.",
        discussion: """
            What you do not change is sent as it is stored, also its masked and encrypted values. The new record has the \
            present time, and the original stays. A dead letter goes to its original topic.

            EXAMPLES:
              myelin record resend shop.orders --partition 2 --offset 41 --value '{"id": 4711, "total": 10}'
              myelin record resend shop.orders --partition 2 --offset 41 --target shop.orders-test
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: ArgumentHelp("The record's partition.", valueName: "number"))
    var partition: Int32

    @Option(help: ArgumentHelp("The record's offset.", valueName: "number"))
    var offset: Int64

    @Option(help: "The new key. An empty one removes the key.")
    var key: String?

    @Option(help: "The new value; JSON if the topic has a schema.")
    var value: String?

    @Option(help: ArgumentHelp("Sets a header. Can be repeated.", valueName: "name=value"))
    var header: [String] = []

    @Option(help: ArgumentHelp("Leaves a header out. Can be repeated.", valueName: "name"))
    var removeHeader: [String] = []

    @Flag(help: "Sends no value, which deletes the key in a compacted topic.")
    var tombstone = false

    @Option(
        help: ArgumentHelp("Another topic, which then becomes a copy of this one.", valueName: "topic"),
        completion: .topics)
    var target: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var edit = RecordEdit()
        (edit.target, edit.key, edit.value, edit.isTombstone) = (target, key, value, tombstone)
        (edit.headers, edit.removedHeaders) = (try headers(header), removeHeader)
        let sent = try await portal.verbatim(
            topic.call(RecordEndpoints.resend, "\(partition)", "\(offset)", body: edit))
        try context.show(sent, as: common.output)
    }
}

struct RecordTraceCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "trace", abstract: "Follows an id through the topics of a lineage.",
        discussion: """
            Searches the topic, those upstream and downstream, and their dead letters and copies. The status is 1 if a \
            topic was not searched to its end.

            EXAMPLES:
              myelin record trace shop.orders o-4711 --from 2h
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Argument(help: "A whole word or number in a key, a value or a header's value.")
    var id: String

    @Option(help: ArgumentHelp("The earliest timestamp: a time, a date, or an age such as 2h.", valueName: "time"))
    var from: String?

    @Option(help: ArgumentHelp("The latest timestamp.", valueName: "time"))
    var to: String?

    @Option(help: "How many topics in a row to follow, from 1 to 10.")
    var depth = 10

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let call = topic.call(RecordEndpoints.trace).adding("id", id).adding("from", from).adding("to", to)
        let trace = try await portal.verbatim(call.adding("depth", "\(depth)"))
        try context.show(trace, as: common.output)
        if !trace.isComplete { throw UnhealthyResult() }
    }
}

private func headers(_ header: [String]) throws -> [String: String] {
    var headers: [String: String] = [:]
    for text in header {
        let name = String(text.prefix { $0 != "=" })
        guard name.count < text.count, headers[name] == nil else {
            throw Failure.usage("--header needs name=value, and each name once: '\(text)'")
        }
        headers[name] = String(text.dropFirst(name.count + 1))
    }
    return headers
}

extension PortalSession {
    fileprivate func record(
        _ partition: Int32, _ offset: Int64, of topic: PortalTopicArgument
    ) async throws -> Verbatim<RecordView> {
        try await verbatim(topic.call(RecordEndpoints.record, "\(partition)", "\(offset)"))
    }
}

extension RecordView: TableRow, Tabular {
    static let columns: [Column] = [
        .text("TIME"), .number("PARTITION"), .number("OFFSET"), .text("KEY"), .text("VALUE"),
    ]

    var cells: [Cell] {
        [timestamp.text, "\(partition)", "\(offset)", key ?? "-", value ?? "(tombstone)"].map { Cell($0.printable) }
    }

    func lines(on terminal: Terminal) -> [String] {
        let facts =
            ["time: \(timestamp.text)", "key: \(key ?? "-")"] + headers.sorted(by: <).map { "header \($0): \($1)" }
            + [("the key", encryptedKeyFields), ("the value", encryptedFields)].compactMap { part, names in
                names.map { "encrypted in \(part): \($0.joined(separator: ", "))" }
            }
        let warnings = clearTextField.map { [EncryptedFields.warning(ofClearTextIn: $0, topic: "TOPIC")] } ?? []
        let text = value.map { (try? JSONValue(parsing: $0))?.indentedText ?? $0 } ?? "(tombstone)"
        return (facts + warnings + [""] + text.split(separator: "\n").map(String.init)).map(\.printable)
    }
}

extension SentRecord: Tabular {
    func lines(on terminal: Terminal) -> [String] { ["stored at offset \(offset) of partition \(partition)"] }
}

extension ResentRecord: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let place = offset.map { " at offset \($0) of partition \(partition ?? 0)" } ?? ""
        return ["stored in \(topic)\(place)".printable]
    }
}

extension RecordTrace: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        let sections = topics.flatMap { topic -> [String] in
            let side = topic.distance == 0 ? "" : topic.distance < 0 ? " (upstream)" : " (downstream)"
            let found =
                topic.records.isEmpty && topic.gap != nil ? "" : ": \(Wording.count(topic.records.count, "record"))"
            let gap = [topic.gap].compactMap(\.self).asWarnings
            return ["", "\(topic.name)\(side)\(found)".printable] + gap + topic.records.lines(on: terminal)
        }
        return .sections(Array(sections.dropFirst()), gaps.asWarnings)
    }
}
