// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import PortalAPI
import Tenancy
import Text

struct RequestCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "request", abstract: "Requests and approves access to topics, and copies in other regions.",
        discussion: """
            EXAMPLES:
              myelin request list
              myelin request approve fJ2bx7Kq --reason 'as agreed'
            """,
        subcommands: [
            RequestList.self, RequestDescribe.self, RequestAccess.self, RequestCopy.self, RequestApprove.self,
            RequestMask.self, RequestUnmask.self, RequestReject.self, RequestRevoke.self,
        ])
}

struct RequestList: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "Lists open requests: yours, and those that you decide.",
        discussion: """
            EXAMPLES:
              myelin request list
              myelin request list --all --output json
            """)

    @Flag(help: "Those that are decided, too.")
    var all = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let requests = try await portal.list(RequestEndpoints.requests, query: ["open": all ? nil : "true"])
        try context.show(
            RequestListReport(requests: requests.filter { all || $0.state == .open }), as: common.output)
    }
}

private struct RequestListReport: Report {
    let requests: [RequestView]

    var document: JSONValue { ["requests": .array(requests.map(\.document))] }

    func lines(on terminal: Terminal) -> [String] {
        guard !requests.isEmpty else { return ["no requests"] }
        var table = Table([.text("REQUEST"), .text("STATE"), .text("WHAT"), .text("WHY"), .text("REQUESTED BY")])
        for request in requests {
            let state = request.awaitsMe ? Cell("you decide", .warning) : Cell(request.state.rawValue)
            table.add([Cell(request.id), state, Cell(request.wish), Cell(request.purpose), Cell(request.createdBy)])
        }
        return table.lines(on: terminal)
    }
}

extension RequestView {
    /// What is asked for, in words.
    var wish: String {
        if let weakening { return "less protection of \(topic): \(weakening.losses.joined(separator: " "))" }
        if let identity { return "\(identity.external) logs in as \(identity.application)" }
        if let copyEnvironment { return "a copy of \(topic) in \(copyEnvironment)" }
        guard let application = application ?? person, let operation else {
            return "topic \(topic), though: \((violations ?? []).joined(separator: "; "))"
        }
        return "\(application) \(operation)s \(product.map { "the product \($0)" } ?? topic)"
            + (masked.map { $0 ? " masked" : " in full" } ?? "") + (expires.map { " until \($0.text)" } ?? "")
    }

    var document: JSONValue {
        [
            "id": .string(id), "environment": .string(environment), "state": .string(state.rawValue),
            "topic": .string(topic), "product": .optional(product),
            "application": .optional(application ?? identity?.application), "person": .optional(person),
            "operation": .optional(operation?.rawValue), "expires": .optional(expires?.text),
            "masked": masked.map { .boolean($0) } ?? .null,
            "violations": .strings(violations ?? []), "copyEnvironment": .optional(copyEnvironment),
            "tenant": .string(tenant), "purpose": .string(purpose), "createdBy": .string(createdBy),
            "createdAt": .string(createdAt.text), "awaitsMe": .boolean(awaitsMe), "decidedBy": .optional(decidedBy),
            "decidedAt": .optional(decidedAt?.text), "reason": .optional(reason),
            "identity": .optional(identity.map { "\($0.external)" }),
        ]
    }
}

struct RequestAccess: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "access", abstract: "Asks for access to a topic of another tenant, for an application or for you.",
        discussion: """
            The administrators of the tenant that owns the topic decide. A later --expires extends an access. \
            The access is without the values of masked fields, unless you ask with --unmasked and they confirm that.

            EXAMPLES:
              myelin request access shop.reports payments.orders --purpose 'daily sales'
              myelin request access shop.reports payments.orders --unmasked --purpose fraud
              myelin request access me payments.orders --purpose 'questions in SQL'
            """)

    @Argument(
        help: ArgumentHelp("The application that is to get access, or me.", valueName: "application"),
        completion: .applications)
    var application: String

    @Argument(help: "The topic.", completion: .topics)
    var topic: String

    @Flag(help: "To write to the topic; else to read it.")
    var write = false

    @Flag(help: "Ask for the values of its masked fields too.")
    var unmasked = false

    @Option(help: "Why, for those who decide.")
    var purpose: String

    @Option(help: ArgumentHelp("The last day. Default: until it is revoked.", valueName: "date"))
    var expires: String?

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let state = try await portal.call(
            .access(
                of: application, to: topic, write ? .write : .read, isMasked: unmasked ? false : nil, purpose: purpose,
                expires: expires,
                in: environment.environment))
        try context.show(RequestStateReport(requests: [state]), as: common.output)
    }
}

extension String {
    /// The name of an application, which has a dot; nil for `me`, by which people ask for themselves.
    var orMe: String? { lowercased() == "me" ? nil : self }
}

extension PortalCall<RequestState> {
    static func access(
        of application: String, to topic: String, _ operation: TopicAccess.Operation, isMasked: Bool?, purpose: String,
        expires: String?,
        in environment: String?
    ) -> Self {
        let wish = AccessWish(
            application: application.orMe, operation: operation, purpose: purpose, masked: isMasked)
        return PortalCall(RequestEndpoints.requestAccess, topic, query: ["environment": environment], body: wish)
            .adding(unchecked: ["expires": .optional(expires)])
    }
}

struct RequestStateReport: Report {
    let requests: [RequestState]

    var document: JSONValue {
        let documents = requests.map { request -> JSONValue in
            var document: JSONValue = ["request": .string(request.request), "state": .string(request.state.rawValue)]
            if let granted = request.granted { document = document.adding(["granted": .string(granted)]) }
            guard request.masked == true else { return document }
            return document.adding(["masked": true, "warnings": .strings(request.warnings ?? [])])
        }
        return ["requests": .array(documents)]
    }

    func lines(on terminal: Terminal) -> [String] {
        requests.flatMap { request -> [String] in
            let state = "request \(request.request) is \(request.state)\(request.masked == true ? " (masked)" : "")"
            return [state, request.granted].compactMap { $0?.printable } + (request.warnings ?? []).asWarnings
        }
    }
}

// MARK: Decisions

/// Requests, and what is said about the decision.
struct DecisionOptions: ParsableArguments {
    @Argument(help: "Ids of requests.")
    var requests: [String]

    @Option(help: "What those who asked are told.")
    var reason: String?

    func decide<Body>(
        _ endpoint: Endpoint<Body, RequestState>, _ body: Body, at portal: PortalSession, as format: OutputFormat,
        in context: CommandEnvironment
    ) async throws {
        var states: [RequestState] = []
        for request in requests { states.append(try await portal.call(PortalCall(endpoint, request, body: body))) }
        try context.show(RequestStateReport(requests: states), as: format)
    }
}

struct RequestApprove: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "approve", abstract: "Approves requests.",
        discussion: """
            A grant on a topic with masks is masked, unless the request is for unmasked access and you confirm that. \
            'request describe' shows the fields that make the difference.

            EXAMPLES:
              myelin request approve fJ2bx7Kq
              myelin request approve fJ2bx7Kq --unmasked
            """)

    @Flag(name: [.long, .customLong("full")], help: "Confirm a request for the values of masked fields.")
    var unmasked = false

    @OptionGroup var decision: DecisionOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let approval = Approval(reason: decision.reason, masked: unmasked ? false : nil)
        try await decision.decide(RequestEndpoints.approve, approval, at: portal, as: common.output, in: context)
    }
}

struct RequestReject: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "reject", abstract: "Rejects requests.",
        discussion: """
            EXAMPLES:
              myelin request reject fJ2bx7Kq --reason 'use payments.totals'
            """)

    @OptionGroup var decision: DecisionOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        try await decision.decide(
            RequestEndpoints.reject, Decision(reason: decision.reason), at: portal, as: common.output, in: context)
    }
}

struct RequestRevoke: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Ends an access or a copy that was granted, or takes an open request back.",
        discussion: """
            EXAMPLES:
              myelin request revoke fJ2bx7Kq
            """)

    @OptionGroup var decision: DecisionOptions

    @Flag(help: "Tells a product's reader now, and ends its access after the product's notice period.")
    var afterNotice = false

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let restriction = Restriction(reason: decision.reason, afterNotice: afterNotice ? true : nil)
        try await decision.decide(RequestEndpoints.revoke, restriction, at: portal, as: common.output, in: context)
    }
}
