// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

/// A request in a list.
struct RequestRow: Sendable {
    let href: PagePath
    let sentence, who: String
    let at: TimeText
    let state: String
    /// The colour of the state.
    let tone: String
}

extension RequestRow {
    init(_ request: ApprovalRequest) {
        (href, sentence, who) = (.request(request.id), request.sentence, request.createdBy)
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

struct RequestsView: PageContent {
    static let template = Template("requests", PackageResources.requests_mustache)

    var toDecide: [RequestRow] = []
    var others: [RequestRow] = []
    let topicsHref = PagePath.topics
}

struct RequestPage: PageContent {
    static let template = Template("request", PackageResources.request_mustache)

    struct Line: Sendable {
        let line, text: String
        var lineHref: PagePath?
    }

    struct Decision: Sendable {
        let consequence: String
        let approveHref, rejectHref: PagePath
        let field: FormField
    }

    let csrf, sentence, who, state, tone: String
    let at: TimeText
    var lines: [Line]
    /// nil where the account does not decide, or there is nothing left to decide.
    var decision: Decision?
    var actions: [ActionView] = []
}

extension PortalPages {
    var requestPages: [PageRoute] {
        [
            .get(.requests, showRequests),
            .get(.request(":request"), showRequest),
            .post(.approve(":request")) { visit in
                try await decide(visit, .approved) { try await service.approve($0, reason: $1, by: visit.account) }
            },
            .post(.reject(":request")) { visit in
                try await decide(visit, .rejected) { try await service.reject($0, reason: $1, by: visit.account) }
            },
            .post(.revoke(":request")) { visit in
                try await decide(visit, .revoked) { try await service.revoke($0, reason: $1, by: visit.account) }
            },
        ]
    }

    private func decide(
        _ visit: Visit, _ notice: PageNotice, _ settle: (String, String?) async throws -> ApprovalRequest
    ) async throws -> PageAnswer {
        let request = try await settle(visit.part("request"), visit.values.filled("reason"))
        return .seeOther(.request(request.id), notice)
    }

    @Sendable private func showRequests(_ visit: Visit) async throws -> PageAnswer {
        var view = RequestsView()
        for (request, isMine) in try await service.requestsToShow(for: visit.account) {
            if isMine { view.toDecide.append(RequestRow(request)) } else { view.others.append(RequestRow(request)) }
        }
        return .page(PageView("Requests", at: .requests, view))
    }

    @Sendable private func showRequest(_ visit: Visit) async throws -> PageAnswer {
        let (request, isMine) = try await service.request(try visit.part("request"), for: visit.account)
        var view = RequestPage(
            csrf: visit.session.csrfToken, sentence: request.sentence, who: request.createdBy,
            state: request.state.word, tone: request.state.tone, at: TimeText(request.createdAt), lines: request.lines)
        let reason = FormField.text("reason", "Reason", FormValues(""), help: "The other team reads it.")
        if isMine {
            view.decision = RequestPage.Decision(
                consequence: request.consequence, approveHref: .approve(request.id),
                rejectHref: .reject(request.id), field: reason)
        }
        if request.access != nil, request.state == .approved, try await service.mayEnd(request, visit.account) {
            view.actions = [
                ActionView(
                    csrf: visit.session.csrfToken, does: "End this access",
                    consequence: "The application is refused within seconds. It can ask anew.",
                    button: "End the access", href: .revoke(request.id), isDanger: true, fields: [reason])
            ]
        }
        return .page(PageView(request.sentence, at: .requests, view))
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

    fileprivate var lines: [RequestPage.Line] {
        var lines: [RequestPage.Line] = []
        switch subject {
        case .access(let access):
            lines.append(.init(line: "Topic", text: access.topic, lineHref: .topic(access.topic)))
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
