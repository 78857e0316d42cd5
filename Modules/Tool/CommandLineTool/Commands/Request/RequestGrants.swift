// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI
import Tenancy
import Text

struct RequestDescribe: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe", abstract: "Shows a request, and what a masked and a full grant would reveal.",
        discussion: """
            EXAMPLES:
              myelin request describe fJ2bx7Kq
            """, aliases: ["show"])

    @Argument(help: "Id of the request.")
    var request: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let report = RequestReport(request: try await portal.call(PortalCall(RequestEndpoints.request, request)))
        try context.show(report, as: common.output)
    }
}

private struct RequestReport: Report {
    let request: RequestView

    var document: JSONValue {
        let masks: [JSONValue] = (request.masks ?? []).map {
            ["topic": .string($0.topic), "fields": .strings($0.fields)]
        }
        return request.document.adding(["masks": .array(masks), "warnings": .strings(request.warnings ?? [])])
    }

    func lines(on terminal: Terminal) -> [String] {
        var facts = Facts()
        for (title, text) in [
            ("request", request.id), ("state", request.state.rawValue), ("what", request.wish),
            ("why", request.purpose), ("requested by", request.createdBy), ("decided by", request.decidedBy ?? ""),
            ("reason", request.reason ?? ""),
        ] where !text.isEmpty { facts.add(title, Cell(text)) }
        for (place, masks) in (request.masks ?? []).enumerated() {
            facts.add(place == 0 ? "only in full" : "", Cell("\(masks.topic): \(masks.fields.joined(separator: ", "))"))
        }
        return .sections(facts.lines(on: terminal), (request.warnings ?? []).asWarnings)
    }
}

struct RequestMask: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "mask", abstract: "Turns the full grants of approved requests into masked ones.",
        discussion: """
            The applications keep reading, without the values of masked fields.

            EXAMPLES:
              myelin request mask fJ2bx7Kq --reason 'the sums are enough'
            """)

    @OptionGroup var decision: DecisionOptions

    @Flag(help: "Tells a product's reader now, and masks its access after the product's notice period.")
    var afterNotice = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let restriction = Restriction(reason: decision.reason, afterNotice: afterNotice ? true : nil)
        try await decision.decide(RequestEndpoints.mask, restriction, at: portal, as: common.output, in: context)
    }
}

struct RequestUnmask: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "unmask", abstract: "Confirms that approved requests for full access include the masked fields.",
        discussion: """
            A new mask also applies to the applications that read its topic in full. This gives them the values \
            back. With --field before you add the mask, they keep them without a gap.

            EXAMPLES:
              myelin request unmask fJ2bx7Kq
              myelin request unmask fJ2bx7Kq --field phone --reason 'it calls the customers'
            """)

    @OptionGroup var decision: DecisionOptions

    @Option(name: .customLong("field"), help: ArgumentHelp("A mask that the topic is yet to get.", valueName: "mask"))
    var fields: [String] = []

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let unmasking = Unmasking(reason: decision.reason, fields: fields)
        try await decision.decide(RequestEndpoints.unmask, unmasking, at: portal, as: common.output, in: context)
    }
}
