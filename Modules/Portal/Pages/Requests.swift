// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy

/// A request in a list.
struct RequestRow: Sendable {
    let id, sentence, who: String
    let at: TimeText
    let state: String
    /// The colour of the state.
    let tone: String

    init(_ request: ApprovalRequest) {
        (id, sentence, who) = (request.id, request.sentence, request.createdBy)
        at = TimeText(request.createdAt)
        (state, tone) = (request.state.word, request.state.tone)
    }
}

extension ApprovalRequest {
    var sentence: String {
        switch subject {
        case .access(let access): "\(access.application) asks to \(access.operation.rawValue) \(access.topic)"
        case .topic(let topic, _): "\(tenant) asks for the topic \(topic.name)"
        }
    }
}

extension ApprovalRequest.State {
    fileprivate var word: String { self == .open ? "waits" : self == .revoked ? "ended" : rawValue }
    fileprivate var tone: String { self == .open ? "warn" : self == .approved ? "" : "off" }
}

private struct RequestsView: Sendable {
    var toDecide: [RequestRow] = []
    var others: [RequestRow] = []
}

private struct RequestView: Sendable {
    struct Line: Sendable {
        let line, text: String
        var lineHref: String?
    }

    struct Decision: Sendable {
        let consequence, approveHref, rejectHref: String
        let field: FormField
    }

    let csrf, sentence, who, state, tone: String
    let at: TimeText
    var lines: [Line]
    /// nil where the account does not decide, or there is nothing left to decide.
    var decision: Decision?
    var actions: [ActionView] = []
}

/// An action that explains its consequence before the user confirms it.
struct ActionView: Sendable {
    let csrf, does, consequence, button, href: String
    var isDanger = false
    /// What the action would break.
    var affected: [String] = []
    var fields: [FormField] = []
    /// Tells the browser's password manager which account the password belongs to.
    var username: String?
}

extension PortalPages {
    func addRequests(to routes: SignedInRoutes) {
        routes.get("requests", showRequests)
        routes.get("requests/:request", showRequest)
        routes.post("requests/:request/approve") { visit in
            try await decide(visit, .approved) { try await service.approve($0, reason: $1, by: visit.account) }
        }
        routes.post("requests/:request/reject") { visit in
            try await decide(visit, .rejected) { try await service.reject($0, reason: $1, by: visit.account) }
        }
        routes.post("requests/:request/revoke") { visit in
            try await decide(visit, .revoked) { try await service.revoke($0, reason: $1, by: visit.account) }
        }
    }

    private func decide(
        _ visit: Visit, _ notice: PageNotice, _ settle: (String, String?) async throws -> ApprovalRequest
    ) async throws -> PageAnswer {
        let request = try await settle(visit.part("request"), visit.values.filled("reason"))
        return .seeOther("/requests/\(request.id)", notice)
    }

    @Sendable private func showRequests(_ visit: Visit) async throws -> PageAnswer {
        var view = RequestsView()
        for (request, isMine) in try await service.requestsToShow(for: visit.account) {
            if isMine { view.toDecide.append(RequestRow(request)) } else { view.others.append(RequestRow(request)) }
        }
        return .page(PageView("Requests", at: .requests, "requests", view))
    }

    @Sendable private func showRequest(_ visit: Visit) async throws -> PageAnswer {
        let (request, isMine) = try await service.request(try visit.part("request"), for: visit.account)
        var view = RequestView(
            csrf: visit.session.csrfToken, sentence: request.sentence, who: request.createdBy,
            state: request.state.word, tone: request.state.tone, at: TimeText(request.createdAt), lines: request.lines)
        let reason = FormField.text("reason", "Reason", FormValues(""), help: "The other team reads it.")
        if isMine {
            view.decision = RequestView.Decision(
                consequence: request.consequence, approveHref: "/requests/\(request.id)/approve",
                rejectHref: "/requests/\(request.id)/reject", field: reason)
        }
        if request.access != nil, request.state == .approved, try await mayEnd(request, visit.account) {
            view.actions = [
                ActionView(
                    csrf: visit.session.csrfToken, does: "End this access",
                    consequence: "The application is refused within seconds. It can ask anew.",
                    button: "End the access", href: "/requests/\(request.id)/revoke", isDanger: true, fields: [reason])
            ]
        }
        return .page(PageView(request.sentence, at: .requests, "request", view))
    }

    private func mayEnd(_ request: ApprovalRequest, _ account: Account) async throws -> Bool {
        try await service.store.read {
            try $0.decides(request, account) || $0.role(of: account, in: request.tenant) ?? .viewer >= .developer
        }
    }
}

extension ApprovalRequest {
    fileprivate var consequence: String {
        switch subject {
        case .access(let access):
            "If you approve, \(access.application) can \(access.operation.rawValue) all of \(access.topic) within seconds. "
                + "You can end that at any time."
        case .topic(let topic, _): "If you approve, \(topic.name) is created as asked, past the rules that it breaks."
        }
    }

    fileprivate var lines: [RequestView.Line] {
        var lines: [RequestView.Line] = []
        switch subject {
        case .access(let access):
            lines.append(.init(line: "Topic", text: access.topic, lineHref: "/topics/\(access.topic)"))
            lines.append(.init(line: "Purpose", text: purpose))
            lines.append(.init(line: "Until", text: access.expiresAt.map(Words.date) ?? "somebody ends it"))
        case .topic(let topic, let violations):
            if !purpose.isEmpty { lines.append(.init(line: "What is in it", text: purpose)) }
            lines += violations.map { .init(line: "Breaks a rule", text: Words.sentence($0)) }
            if topic.partitionCount > 0 { lines.append(.init(line: "Partitions", text: "\(topic.partitionCount)")) }
            lines += topic.settings.sorted { $0.key < $1.key }.map { .init(line: $0.key, text: $0.value) }
        }
        if let decidedBy { lines.append(.init(line: "Decided by", text: decidedBy)) }
        if let reason, !reason.isEmpty { lines.append(.init(line: "Reason", text: reason)) }
        return lines
    }
}
