// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import ArgumentParser
import Primitives
import Text
import WireProtocol

struct EraseStart: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "start", abstract: "Orders the permanent erasure of people's records from a topic.",
        discussion: """
            The topic's myelin.erasure.subject says whether a subject is a record's key, a header or a field. Records \
            with a schema are decoded. The order reaches replicas, tiered storage, copies and mirrors, \
            and reads all of them twice, so put up to 10,000 people into one. Without a terminal it needs --yes.

            EXAMPLES:
              myelin erase start --topic orders --subject customer-17 --dry-run
              myelin erase start --topic orders --subjects-file week-12.txt \\
                --reference DPO-2041 --yes --wait
              myelin erase start --topic orders --subject 0000002a --encoding hex --dry-run
            """)

    @Option(help: ArgumentHelp("The topic.", valueName: "name"), completion: .topics)
    var topic: String

    @OptionGroup var people: SubjectOptions

    @Option(help: "How the subjects are written, if the records have them in binary.")
    var encoding = SubjectEncoding.text

    @Option(help: ArgumentHelp("Kept in the certificate, such as a ticket's number. Never a name.", valueName: "text"))
    var reference = ""

    @Flag(help: "Return only once the order has finished, and fail if data may remain.")
    var wait = false

    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        var request = Admin.ErasureStartRequest()
        (request.topic, request.reference, request.validateOnly) = (topic, reference, true)
        let listed = try readSubjects(in: context)
        request.subjects = listed.map(\.bytes)
        let planned = try await node.client.startErasure(request)
        // The limits begin with the gaps, each of which has a check. Those of every certificate would be noise here.
        let gapCount = planned.verdict.checks.count { $0.name != "order" }
        for limit in Array(planned.limits.prefix(gapCount)) + planned.verdict.leftOut.map(\.problem) {
            context.console.note("The order does not reach: \(limit)".printable)
        }
        guard !confirmation.validateOnly else {
            return try context.show(Sentence("would erase \(planned.extent)", planned.plan), as: common.output)
        }
        try context.confirm(
            [
                "This erases \(planned.extent), at \(node.address.text) and in all mirrors and tables. It cannot be undone."
            ],
            "Erase the records?", unless: confirmation.yes)
        // With the id of the plan, a call that the client repeats places no second order.
        (request.id, request.validateOnly) = (planned.id, false)
        let placed = try await node.client.startErasure(request)
        try await node.show(placed: [placed], waiting: wait, as: common.output, in: context) {
            ErasureReport(erasure: $0[0], places: listed.map(\.place))
        }
    }

    /// No message quotes a subject, because the tool's errors end up in the logs of pipelines.
    private func readSubjects(in context: CommandEnvironment) throws -> [(place: String, bytes: SharedBytes)] {
        var people = people
        people.verbatim = people.verbatim || encoding != .text
        let given = try people.read(in: context)
        var seen = Set<[UInt8]>()
        return try zip(given.places, given.keys).compactMap { place, text in
            guard let bytes = encoding.decode(text), !bytes.isEmpty else {
                throw Failure.usage("\(place) is not valid \(encoding)", advice: [])
            }
            return seen.insert(bytes).inserted ? (place, SharedBytes(bytes)) : nil
        }
    }
}

enum SubjectEncoding: String, CaseIterable, ExpressibleByArgument {
    case text, hex, base64

    init?(argument: String) { self.init(rawValue: argument.lowercased()) }

    fileprivate func decode(_ text: String) -> [UInt8]? {
        switch self {
        case .text: return Array(text.utf8)
        case .base64: return Base64.decode(text)
        case .hex:
            // A UUID may keep its dashes.
            let written = text.dropFirst(text.lowercased().hasPrefix("0x") ? 2 : 0).filter { $0 != "-" }
            let digits = written.compactMap { $0.isASCII ? $0.hexDigitValue : nil }
            guard digits.count == written.count, digits.count.isMultiple(of: 2) else { return nil }
            return stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
        }
    }
}
