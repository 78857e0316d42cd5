// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ArgumentParser
import PortalAPI
import Primitives
import Text

struct TopicErase: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "erase", abstract: "Erases people from one topic. 'privacy erase' covers all topics.",
        discussion: """
            It needs the role admin in the topic's tenant, and myelin.erasure.subject on the topic. The tenants that \
            use the topic are told.

            EXAMPLES:
              myelin topic erase payments.orders --subject customer-4711 --wait
              myelin topic erase payments.orders --subjects-file people.txt --reference PRIVACY-128 --yes
            """)

    @OptionGroup var topic: PortalTopicArgument

    @OptionGroup var people: SubjectOptions

    @Option(help: "For the certificate, such as the number of a ticket.")
    var reference: String?

    @Flag(help: "Return only once the order has finished, and fail if data may remain.")
    var wait = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let query: KeyValuePairs<String, String?> = ["environment": topic.environment.environment]
        let given = try people.read(in: context)
        let wish = ErasureWish(topic: topic.name, subjects: given.keys, reference: reference)
        let preview = try await portal.verbatim(PortalCall(ErasureEndpoints.checkErasure, query: query, body: wish))
        if confirmation.validateOnly { return try context.show(preview, as: common.output) }
        try context.confirm(["This erases \(preview.value.extent) permanently."], "Continue?", unless: confirmation.yes)
        var order = try await portal.verbatim(PortalCall(ErasureEndpoints.erase, query: query, body: wish))
        var told: [String] = []
        while wait, !order.stage.isFinal {
            if order.awaited != told { for line in order.awaited { context.console.note(line.printable) } }
            told = order.awaited
            try await Task.sleep(for: .milliseconds(500))
            order = try await portal.verbatim(PortalCall(ErasureEndpoints.erasure, order.id, query: query))
        }
        try context.show(order, as: common.output)
        given.tell(notFound: order.notFound, in: context)
        if order.stage == .lost { throw Failure("the cluster no longer knows the order", advice: ["Order it again."]) }
        if order.result == .failed || wait && order.result != .passed {
            throw Failure.incompleteErasure(order.id, hasFailed: order.result == .failed)
        }
    }
}

struct TopicErasures: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "erasures", abstract: "Lists the erasures that you may see, and what holds them back.",
        discussion: """
            EXAMPLES:
              myelin topic erasures
              myelin topic erasures payments.orders
            """)

    @Argument(help: "Only those of this topic.", completion: .topics)
    var topic: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let orders = try await portal.list(
            ErasureEndpoints.erasures, query: ["topic": topic, "environment": environment.environment])
        let list = try BodyList(
            "erasures", orders, columns: ["ORDER", "ENVIRONMENT", "TOPIC", "PEOPLE", "ORDERED", "STAGE", "WAITS FOR"],
            empty: "no erasures"
        ) {
            [
                $0.id, $0.environment, $0.topic, "\($0.subjectCount)", $0.orderedAt.text, $0.standing,
                $0.awaited.first ?? "",
            ]
        }
        try context.show(list, as: common.output)
    }
}

struct TopicCertificate: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "certificate", abstract: "Prints the certificate of an erasure, as the portal has kept it.",
        discussion: """
            EXAMPLES:
              myelin topic certificate 3f9c2a7be0d14c55 > certificate.txt
            """)

    @Argument(help: "The order, as 'topic erasures' lists it.")
    var order: String

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let certificate = try await portal.verbatim(
            PortalCall(ErasureEndpoints.certificate, order, query: ["environment": environment.environment]))
        try context.show(certificate, as: common.output)
    }
}

extension ErasurePreview: Tabular {
    fileprivate var extent: String {
        "the records of \(Wording.count(subjectCount, "person", plural: "people")) from \(topics.joined(separator: ", "))"
    }

    func lines(on terminal: Terminal) -> [String] { ["would erase \(extent)".printable] }
}

extension ErasureItem: Tabular {
    fileprivate var standing: String {
        result == .failed ? "finished, but FAILED" : result == .unknown ? "certified with gaps" : stage.rawValue
    }

    func lines(on terminal: Terminal) -> [String] {
        let erased = "\(Wording.count(erasedRecords, "record")) erased, counting each replica and copy"
        var lines = ["erasure \(id) of \(topic): \(standing), \(erased)"] + awaited
        if let foundCount {
            let missing = SubjectSet((notFound ?? []).map { $0 - 1 }.filter { (0..<subjectCount).contains($0) })
            let none = missing.isEmpty ? "" : "; none for \(missing.positionsText(runCountMax: 50)) of the list"
            lines.append("records found for \(foundCount) of \(subjectCount) subjects\(none)")
        }
        return .sections(lines.map(\.printable), result == .passed ? [] : verdict?.verdict.lines(on: terminal) ?? [])
    }
}

extension CertificateView: Tabular {
    /// The lines of the text, so that a file of the output has the certificate's hash.
    func lines(on terminal: Terminal) -> [String] {
        certificate.dropLast(certificate.hasSuffix("\n") ? 1 : 0).split(
            separator: "\n", omittingEmptySubsequences: false
        )
        .map { String($0).printable }
    }
}
