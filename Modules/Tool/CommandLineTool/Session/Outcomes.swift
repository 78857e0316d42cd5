// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import Primitives
import Text
import WireProtocol

/// What an item of an answer is about.
enum Subject {
    case topic(String)
    case group(String)
    case transaction(String)
    case other(String)

    var name: String {
        switch self {
        case .topic(let name), .group(let name), .transaction(let name), .other(let name): name
        }
    }

    var text: String {
        switch self {
        case .topic(let name): "topic '\(name)'"
        case .group(let id): "group '\(id)'"
        case .transaction(let id): "transactional id '\(id)'"
        case .other(let text): text
        }
    }
}

extension NodeSession {
    func failure(_ error: RPCError, about subject: Subject) async -> Failure {
        guard error.code == .notFound else { return Failure(error, name: subject.name, subject: subject.text) }
        switch subject {
        case .topic(let name):
            let names = (try? await client.topicsWithoutSizes(includingInternal: true))?.map(\.name) ?? []
            return missing(subject, Spelling.nearest(to: name, among: names), list: "myelin topic list")
        case .group(let id):
            let active = try? await client.groupList(memberlessCountMax: Admin.watchedGroupCountMax)
            let ids = active?.groups.map(\.groupID) ?? []
            return missing(subject, Spelling.nearest(to: id, among: ids), list: "myelin group list")
        case .transaction(let id):
            let ids = (try? await client.transactions())?.map(\.transactionalID) ?? []
            return missing(subject, Spelling.nearest(to: id, among: ids), list: "myelin txn list")
        case .other: return Failure(error, name: subject.name, subject: subject.text)
        }
    }

    /// Rejects a partition written as `orders-0` if no topic has that name, and shows the right syntax.
    func checkNames(of selections: [TopicSelection]) async throws {
        let doubtful = selections.filter { $0.asPartition != nil }
        guard !doubtful.isEmpty else { return }
        let names = try await client.topicsWithoutSizes(includingInternal: true).map(\.name)
        for selection in doubtful where !names.contains(selection.message.topic) {
            throw Failure(
                "there is no topic '\(selection.message.topic)'",
                advice: selection.asPartition.map { ["A partition is written \($0)"] } ?? [])
        }
    }
}

extension ClusterSession {
    func missing(_ subject: Subject, _ nearest: String?, list: String) -> Failure {
        Failure(
            "there is no \(subject.text)",
            advice: [nearest.map { "Did you mean '\($0)'?" }, "To list them: \(list)"].compactMap(\.self))
    }

    /// Throws the error of an item.
    func check(_ item: some AdminOutcome, about subject: Subject) async throws {
        if let error = item.error { throw await failure(error, about: subject) }
    }

    func show(_ report: some Report, as format: OutputFormat, in context: CommandEnvironment) throws {
        try context.show(PartialReport(report: report, unknownFields: unknownFields), as: format)
    }

    /// Shows the outcomes of several items. Failures go to standard error and make the command fail.
    func show<Outcome: AdminOutcome>(
        _ outcomes: [Outcome], _ report: some Report, as format: OutputFormat, in context: CommandEnvironment,
        subject: (Outcome) -> Subject
    ) async throws {
        try show(report, as: format, in: context)
        for outcome in outcomes.failed {
            guard let error = outcome.error else { continue }
            let failure = addingOptions(to: await failure(error, about: subject(outcome)))
            context.console.tell(failure.message, advice: failure.advice)
        }
        if !outcomes.failed.isEmpty { throw UnhealthyResult() }
    }
}

/// One line for each thing that was done, a document for each thing that was tried.
struct OutcomeReport<Outcome: AdminOutcome>: Report {
    let outcomes: [Outcome]
    /// Name of the list in the document.
    let listName: String
    let line: (Outcome) -> String
    let fields: (Outcome) -> [JSONMember]

    var document: JSONValue {
        let items = outcomes.map { JSONValue.object(fields($0) + [.init("error", .error($0.error))]) }
        return .object([.init(listName, .array(items))])
    }

    func lines(on terminal: Terminal) -> [String] { outcomes.succeeded.map { line($0).printable } }
}
