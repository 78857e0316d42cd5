// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct TableCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "table", abstract: "Keeps Iceberg tables of topics.",
        discussion: """
            EXAMPLES:
              myelin table create shop.orders
              myelin table list
            """,
        subcommands: [
            TableCreate.self, TableList.self, TableDescribe.self, TableAcceptLoss.self, TableWithdrawMasks.self,
            TableRebuild.self, TableDelete.self, TableForget.self,
        ])
}

/// A topic, or all topics of a product.
struct TableTarget: ParsableArguments {
    @Argument(help: ArgumentHelp("Name of the topic, or of the product.", valueName: "topic"), completion: .topics)
    var target: String

    @Flag(help: "The name is that of a product: all its topics, later ones too.")
    var product = false

    @OptionGroup var environment: EnvironmentOptions
}

struct TableCreate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Keeps a table of a topic or of a product's topics, or changes its settings.",
        discussion: """
            The table gets all records that the topic has, without its masked fields. Only the bucket's own \
            permissions guard its files.

            EXAMPLES:
              myelin table create shop.orders --lag 30s
              myelin table create shop.customers --current
              myelin table create shop.orders --column total:double --column store.zip:string
              myelin table create shop.sales --product
            """)

    @OptionGroup var target: TableTarget

    @Option(help: ArgumentHelp("How long a record may take to arrive. Default: 1m.", valueName: "duration"))
    var lag: DurationArgument?

    @Option(help: "The table's name, if the one that follows from the topic's is taken.")
    var name: String?

    @Flag(
        inversion: .prefixedNo,
        help: "Keeps a second table, NAME_current, with the latest row of each key. --no-current deletes that table.")
    var current: Bool?

    @Flag(
        inversion: .prefixedNo,
        help: "Makes columns of the fields of plain JSON. It is the default for a new table, and refused with a schema."
    )
    var infer: Bool?

    @Option(
        name: .customLong("column"),
        help: ArgumentHelp(
            "Declares the type of a column of plain JSON: string, boolean, long, double, decimal(P,S), date, timestamp "
                + "or timestamptz. Values that do not fit are null. auto ends the declaration. Can be repeated.",
            valueName: "name:type"))
    var columns: [String] = []

    @Option(
        help: ArgumentHelp(
            "Deletes rows that are older. 0 keeps them forever. A table of personal data has its topic's by default.",
            valueName: "days"))
    var retentionDays: Int?

    @Flag(name: [.customShort("y"), .long], help: "Do not ask before the retention deletes rows.")
    var yes = false

    @OptionGroup var common: CommonPortalOptions

    func validate() throws {
        if target.product, name != nil { throw ValidationError("--name is for the table of one topic") }
        if target.product, current != nil || retentionDays != nil || infer != nil || !columns.isEmpty {
            throw ValidationError("--current, --infer, --column and --retention-days are for the table of one topic")
        }
        _ = try columnTypes()
        if let lag, lag.milliseconds % 1_000 != 0 { throw ValidationError("--lag takes whole seconds, such as 30s") }
    }

    private func columnTypes() throws -> [String: String]? {
        let pairs = try columns.map { column in
            guard let colon = column.lastIndex(of: ":") else {
                throw ValidationError("--column takes a name and a type, such as total:double")
            }
            return (String(column[..<colon]), String(column[colon...].dropFirst()))
        }
        return pairs.isEmpty ? nil : Dictionary(pairs) { $1 }
    }

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let seconds = lag.map { Int($0.milliseconds / 1_000) }
        if target.product {
            let call = PortalCall(
                LakeEndpoints.switchAllOn, target.target, body: ProductTablesWish(lagSeconds: seconds))
            try context.show(try await portal.verbatim(call), as: common.output)
        } else {
            let present = PortalCall(LakeEndpoints.table, target.target, query: target.environment.query)
            let found = try await portal.find(present)
            let wish = TableWish(
                lagSeconds: seconds, name: name, current: current, retentionDays: retentionDays,
                infer: infer ?? (found == nil ? true : nil), columnTypes: try columnTypes())
            let call = PortalCall(LakeEndpoints.switchOn, target.target, query: target.environment.query, body: wish)
                .adding(Parameter.requiresInference.name, infer == true ? "true" : nil)
            let table = try await portal.verbatim(call) { loss in
                guard yes || context.terminal.isInteractive else {
                    throw Failure.usage(loss, advice: ["Add --yes to do it."])
                }
                try context.confirm([loss], "Continue?", unless: yes)
            }
            try context.show(table, as: common.output)
        }
    }
}

struct TableList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists the tables that you may read.",
        discussion: """
            EXAMPLES:
              myelin table list
              myelin table list --product shop.sales
            """)

    @Option(help: "Lists those of a product instead.")
    var product: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        if let product {
            let all = try await portal.verbatim(PortalCall(LakeEndpoints.productTables, product))
            return try context.show(all, as: common.output)
        }
        let rows = try await portal.verbatimList(LakeEndpoints.tables, query: ["environment": environment.environment])
        try context.show(Listing(name: "tables", rows: rows, whenEmpty: "no tables"), as: common.output)
    }
}

struct TableDescribe: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe", abstract: "Shows a topic's table: its state, lag, size and columns.",
        discussion: """
            It also takes the name that the table or its current state has in SQL.

            EXAMPLES:
              myelin table describe shop.orders
            """, aliases: ["show"])

    @OptionGroup var topic: PortalTopicArgument
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var topic = topic
        if try await portal.find(topic.call(LakeEndpoints.table)) == nil {
            let tables = try await portal.list(LakeEndpoints.tables, query: topic.environment.query)
            topic.name = tables.first { $0.namesInSQL.contains(topic.name.lowercased()) }?.topic ?? topic.name
        }
        try context.show(try await portal.verbatim(topic.call(LakeEndpoints.table)), as: common.output)
    }
}

struct TableRebuild: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "rebuild", abstract: "Replaces a table by one of the records that its topic has now.",
        discussion: """
            EXAMPLES:
              myelin table rebuild shop.orders
            """)

    @OptionGroup var topic: PortalTopicArgument
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let table = try await portal.call(topic.call(LakeEndpoints.table))
        let query: KeyValuePairs<String, String?> = ["environment": table.environment, "confirm": "true"]
        try await Destruction(
            verb: "replace", subject: "table \(table.fullName)", name: table.fullName, loss: [table].loss,
            existing: topic.call(LakeEndpoints.table),
            call: PortalCall(LakeEndpoints.rebuild, topic.name, query: query)
        ).perform(confirmation, at: portal, as: common.output, in: context)
    }
}

struct TableDelete: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Deletes the table of a topic, or those of a product, with their files.",
        discussion: """
            The readers of a product get notice first.

            EXAMPLES:
              myelin table delete shop.orders
              myelin table delete shop.sales --product
            """, aliases: ["remove"])

    @OptionGroup var target: TableTarget
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let ofProduct = PortalCall(LakeEndpoints.productTables, target.target)
        let ofTopic = PortalCall(LakeEndpoints.table, target.target, query: target.environment.query)
        let tables = try await target.product ? portal.call(ofProduct).tables : [portal.call(ofTopic)]
        let deletion =
            target.product
            ? PortalCall(LakeEndpoints.switchAllOff, target.target)
            : PortalCall(LakeEndpoints.switchOff, target.target, query: target.environment.query)
        try await Destruction(
            verb: "delete", subject: "the \(target.product ? "tables" : "table") of \(target.target)",
            name: target.target, loss: tables.loss, existing: target.product ? ofProduct : ofTopic,
            call: deletion.adding("confirm", "true")
        ).perform(confirmation, at: portal, as: common.output, in: context)
    }
}

extension [LakeTableView] {
    fileprivate var loss: String {
        "This deletes \(reduce(0) { $0 + $1.records }) rows. A new table gets only the records that its topic still has."
    }
}

extension LakeTableView: TableRow, Tabular {
    static let columns: [Column] = [
        .text("TABLE"), .text("TOPIC"), .text("STATE"), .number("COMPLETE UP TO"), .number("ROWS"), .number("SIZE"),
    ]

    fileprivate var namesInSQL: [String] { [fullName] + (currentTable.map { ["\(namespace).\($0.name)"] } ?? []) }

    var cells: [Cell] {
        [
            Cell(fullName), Cell(topic), Cell(shownState, reason == nil ? .plain : .warning),
            completeUntil.map(Cell.init(ago:)) ?? "-", Cell(count: records), Cell(Wording.bytes(sizeBytes)),
        ]
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        for (name, cell) in zip(["table", "topic", "state", "complete up to", "rows", "size"], cells) {
            facts.add(name, cell)
        }
        facts.add("rows with an error", Cell(count: errorRecords, .warning))
        facts.add("lag", Cell("at most \(lagSeconds) s"))
        if let retentionDays {
            facts.add("retention", Cell("\(retentionDays) d\(inheritsRetention == true ? ", as the topic" : "")"))
        }
        if let currentTable {
            let rows = currentTable.completeUntil == nil ? "being computed" : "\(currentTable.records) rows"
            facts.add("current state", Cell("\(namespace).\(currentTable.name), \(rows)"))
        }
        if let columnTypes {
            facts.add("declared types", Cell(columnTypes.map { "\($0):\($1)" }.sorted().joined(separator: ", ")))
        }
        if let location { facts.add("location", Cell(location)) }
        let fields = Table([.text("COLUMN"), .text("TYPE")], knownColumns.map { [Cell($0.name), Cell($0.type)] })
        let missing = gaps.map {
            "partition \($0.partition) lacks records in the offsets \($0.from) to \($0.to - 1): \($0.cause)"
        }
        return .sections(
            facts.lines(on: terminal), fields.section(on: terminal), knownColumns.flatMap { $0.notes ?? [] },
            lossLines(on: terminal), flawLines(on: terminal),
            ([reason, reason == nil ? nil : health?.remedy].compactMap(\.self) + warnings + missing).asWarnings)
    }
}

extension ProductTablesView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        .sections(
            tables.isEmpty ? ["no tables"] : tables.lines(on: terminal),
            lagSeconds.map { ["each topic gets a table, with a lag of at most \($0) s"] } ?? [])
    }
}
