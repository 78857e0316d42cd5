// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct ProductTermsCommand: DescribeCommand {
    static let configuration = CommandConfiguration(
        commandName: "terms", abstract: "Shows what a product promises, its breaches and its pending changes.",
        discussion: """
            EXAMPLES:
              myelin product terms payments.sales
            """)
    static let endpoint = TermsEndpoints.terms

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(product) }
}

extension TermsView: Tabular {
    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        func add(_ title: String, _ texts: [String], _ style: TextStyle = .plain) {
            for (place, text) in texts.enumerated() { facts.add(place == 0 ? title : "", Cell(text, style)) }
        }
        add("version", ["\(version)"])
        let shown = promises.filter { !$0.value.isEmpty && $0.term != .included }
        for topic in Set(shown.map { $0.topic ?? "" }).sorted() {
            let own = shown.filter { $0.topic ?? "" == topic }
            add(topic.isEmpty ? "product" : topic, own.map { "\($0.term.title): \($0.text)" })
        }
        add(
            "breaches",
            breaches + (isCurrent ? [] : ["unknown: the cluster cannot be asked, or a topic is being changed"]),
            .warning)
        for change in changes {
            let state = change.due.map { "takes effect at \($0.text)" } ?? "proposed by \(change.proposedBy)"
            add("change \(change.id)", [state] + change.losses + change.readers.map { "concerns \($0.line)" }, .warning)
        }
        add("readers", readers.map(\.line))
        return facts.lines(on: terminal)
    }
}

extension DependantView {
    fileprivate var line: String {
        ([application] + useCases.map { "use case \($0.name) (\($0.stage.rawValue))" }).joined(separator: ", ")
    }
}

struct ProductHistory: ListCommand {
    static let configuration = CommandConfiguration(
        commandName: "history", abstract: "Lists the versions of a product's terms and what led to them.",
        discussion: """
            EXAMPLES:
              myelin product history payments.sales
            """)
    static let endpoint = TermsEndpoints.history
    static let format = ListFormat<TermsEntryView>(
        "events", whenEmpty: "no terms", columns: ["AT", "EVENT", "VERSION", "BY", "WHAT"]
    ) {
        let what = ($0.changes + [$0.remark].compactMap(\.self)).joined(separator: " ")
        return [$0.at.text, $0.event.rawValue, "\($0.version)", $0.by ?? "", what]
    }

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @OptionGroup var common: CommonPortalOptions

    var target: Target { Target(product) }
}

struct ProductAnnounce: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "announce",
        abstract: "Tells a product's readers of a proposed change, which follows after their notice.",
        discussion: """
            EXAMPLES:
              myelin product announce payments.sales fJ2bx7Kq --reason 'it saves storage'
              myelin product announce payments.sales fJ2bx7Kq --now --reason 'a full disk'
            """)

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @Argument(help: "The id of the change.")
    var change: String

    @Option(help: "What the readers are told.")
    var reason: String?

    @Flag(help: "Makes it without waiting for the notice period. It needs an administrator and a reason.")
    var now = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let wish = ChangeAnnouncement(reason: reason, now: now)
        let done = try await portal.call(PortalCall(TermsEndpoints.announce, product, change, body: wish))
        let text = now ? "made change \(done.id)" : "change \(done.id) takes effect at \(done.due?.text ?? "")"
        try context.show(Sentence(text, ["id": .string(done.id), "due": .optional(done.due?.text)]), as: common.output)
    }
}

struct ProductWithdraw: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "withdraw", abstract: "Takes back a change that is proposed or announced.",
        discussion: """
            EXAMPLES:
              myelin product withdraw payments.sales fJ2bx7Kq
            """)

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @Argument(help: "The id of the change.")
    var change: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await portal.perform(PortalCall(TermsEndpoints.withdraw, product, change))
        try context.show(Sentence("withdrew change \(change)", ["id": .string(change)]), as: common.output)
    }
}

struct ProductAccept: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "accept", abstract: "Makes what is in force a product's terms, after notice if its readers lose.",
        discussion: """
            EXAMPLES:
              myelin product accept payments.sales --reason 'the new schema stays'
            """)

    @Argument(help: "The product, as tenant.name.")
    var product: String

    @Option(help: "What the readers are told.")
    var reason: String?

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let terms = try await portal.verbatim(
            PortalCall(TermsEndpoints.accept, product, body: Decision(reason: reason)))
        try context.show(terms, as: common.output)
    }
}
