// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import PortalAPI
internal import PortalService
internal import Tenancy

extension ApprovalRequest {
    var sentence: String {
        switch subject {
        case .access(let access):
            "\(access.application.readerName) asks to \(access.operation.rawValue) \(access.target)"
                + (access.isMasked ? " (masked)" : "")
        case .topic(let topic, _): "\(tenant) asks for the topic \(topic.name)"
        case .copy(let copy): "\(tenant) asks for a copy of \(copy.topic) in \(copy.route.place)"
        case .weakening(let weakening): "\(tenant) asks for less protection of \(weakening.topic)"
        case .identity(let identity): "\(tenant) asks for an identity of \(identity.application)"
        }
    }
}

extension ApprovalRequest.State {
    fileprivate var tag: Tag {
        self == .open ? Tag("pending", .warning) : Tag(rawValue, self == .approved ? .good : .neutral)
    }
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
        let fields: [FormField]
    }

    let csrf, who: String
    let at: TimeText
    var lines: [Line]
    /// Which of the topics hold personal or confidential data.
    var sensitivity: String?
    /// What else the decider should know.
    var cautions: [String] = []
    /// nil where the account does not decide, or there is nothing left to decide.
    var decision: Decision?
    var actions: [ActionView] = []
}

struct RequestPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(RequestPath.list, showRequests),
            .get(RequestPath.page(":request"), showRequest),
            .post(RequestPath.approve(":request")) { visit in
                try await decide(visit, .approved) {
                    try await service.requests.approve(
                        $0, isMasked: visit.values.isMasked(), reason: $1, by: visit.account)
                }
            },
            .post(RequestPath.mask(":request")) { visit in
                try await decide(visit, .saved) {
                    try await service.termsChanges.mask(
                        request: $0, reason: $1, afterNotice: visit.values.filled("afterNotice") != nil,
                        by: visit.account)
                }
            },
            .post(RequestPath.unmask(":request")) { visit in
                let fields = visit.values["fields"].split(separator: ",").map(String.init)
                return try await decide(visit, .saved) {
                    try await service.requests.unmask($0, fields: fields, reason: $1, by: visit.account)
                }
            },
            .post(RequestPath.reject(":request")) { visit in
                try await decide(visit, .rejected) {
                    try await service.requests.reject($0, reason: $1, by: visit.account)
                }
            },
            .post(RequestPath.revoke(":request")) { visit in
                try await decide(visit, .revoked) {
                    try await service.termsChanges.revoke(
                        $0, reason: $1, afterNotice: visit.values.filled("afterNotice") != nil, by: visit.account)
                }
            },
        ]
    }

    private func decide(
        _ visit: Visit, _ notice: PageNotice, _ settle: (String, String?) async throws -> ApprovalRequest
    ) async throws -> PageAnswer {
        let request = try await settle(visit.part("request"), visit.values.filled("reason"))
        if visit.values.filled("afterNotice") != nil, let product = request.product {
            return .seeOther(TermsPath.terms(of: product), .saved)
        }
        return .seeOther(RequestPath.page(request.id), notice)
    }

    @Sendable private func showRequests(_ visit: Visit) async throws -> PageAnswer {
        let query = ListQuery(visit)
        let page = try await service.requests.requestsToShow(from: query.start, atMost: query.count, for: visit.account)
        let toDecide = try await service.home.overview(for: visit.account).toDecide.map { request in
            Attention(
                .key, .warning, request.sentence,
                cause: "\(request.author), \(TimeText(request.createdAt).ago): “\(request.purpose.prefix(200))”",
                action: PageLink("Review request", RequestPath.page(request.id)))
        }
        var waiting = Panel("Waiting for your decision", [AttentionList(toDecide)])
        waiting.tags = [Tag("\(toDecide.count)")]
        let rows = page.items.map(\.request).map { request -> [TableView.Cell] in
            [
                .init(request.sentence, href: RequestPath.page(request.id)), .init("", tags: [request.state.tag]),
                .init(request.author), .init(TimeText(request.createdAt).ago),
            ]
        }
        var list = ListView(
            query, columns: [.text("Request"), .text("State"), .text("Requested by"), .figure("Created")], rows: rows,
            hasMore: page.next != nil, empty: "")
        list.emptyState = EmptyState(
            .key, "No requests for you or your teams",
            text: "To read a topic of another team, request access on its page. Its owner decides here.",
            action: PageLink("Find a topic", TopicPath.list))
        return .page(Place.requests.page([toDecide.isEmpty ? nil : waiting, list]))
    }

    @Sendable private func showRequest(_ visit: Visit) async throws -> PageAnswer {
        let (request, isMine) = try await service.requests.request(try visit.part("request"), for: visit.account)
        var view = RequestPage(
            csrf: visit.session.csrfToken, who: request.author, at: TimeText(request.createdAt),
            lines: lines(of: request))
        let review = try await service.grants.review(of: request, for: visit.account)
        if let line = request.access.flatMap({ review?.line(for: $0) }) { view.lines.insert(line, at: 1) }
        var choice: FormField?
        if let access = request.access, request.state == .open {
            let (topics, extended) = try await service.requests.background(of: access)
            let cautions = topics.compactMap(\.caution)
            view.sensitivity = cautions.isEmpty ? nil : cautions.joined(separator: " ")
            if isMine, let person = access.person, try await !service.requests.isProved(person) {
                view.cautions.append("The email address \(person) is not verified, which an approval needs.")
            }
            choice = review?.choice(for: access)
            if access.product != nil {
                view.lines.insert(.init(line: "Topics", text: topics.map(\.name).joined(separator: ", ")), at: 1)
            }
            if let extended, extended.right != access.right {
                let end = extended.expiresAt.map { "ends on \(Words.date($0))" } ?? "has no expiry"
                view.lines.append(
                    .init(line: "Replaces", text: "its \(extended.isMasked ? "masked" : "full") access, which \(end)"))
            } else if let end = extended?.expiresAt {
                view.lines.append(.init(line: "Extends", text: "its access, which ends on \(Words.date(end))"))
            }
        }
        if isMine || request.access?.isMasked == true { view.cautions += review?.warnings ?? [] }
        let reason = FormField.text(
            "reason", "Reason", FormValues(""),
            help: request.weakening == nil ? "The other team reads it." : "The team reads it.")
        if isMine {
            view.decision = RequestPage.Decision(
                consequence: request.consequence, approveHref: RequestPath.approve(request.id),
                rejectHref: RequestPath.reject(request.id), fields: [choice, reason].compactMap(\.self))
        }
        if request.access != nil, request.state == .approved, try await service.requests.mayEnd(request, visit.account)
        {
            view.actions = [
                ActionView(
                    csrf: visit.session.csrfToken, does: "Revoke this access",
                    consequence: request.access?.person == nil
                        ? "From then on the application is refused. It can ask again."
                        : "From then on the portal and its catalog refuse the person. The bucket’s permissions stay as they are.",
                    button: "Revoke access", href: RequestPath.revoke(request.id), isDanger: true, fields: [reason])
            ]
        }
        if let copy = request.copy, request.isGrantedCopy, try await service.requests.mayEnd(request, visit.account) {
            view.actions = [
                ActionView(
                    csrf: visit.session.csrfToken, does: "Delete this copy",
                    consequence: "\(copy.mirror) is deleted in \(copy.route.place), with its records. Every team that "
                        + "reads it there loses its access. The topic in \(copy.sourceEnvironment) stays as it is.",
                    button: "Delete copy", href: RequestPath.revoke(request.id), isDanger: true, fields: [reason])
            ]
        }
        if request.state == .open, !isMine, try await service.requests.mayEnd(request, visit.account) {
            view.actions = [
                ActionView(
                    csrf: visit.session.csrfToken, does: "Withdraw the request", consequence: "You can ask again.",
                    button: "Withdraw request", href: RequestPath.revoke(request.id))
            ]
        }
        if let action = review?.maskingAction(for: request, csrf: visit.session.csrfToken, reason: reason) {
            view.actions.insert(action, at: 0)
        }
        if let access = request.access, request.state == .approved {
            let dependants = try await service.terms.dependants([access.application], in: access.environment)
            let served = dependants.filter { !$0.useCases.isEmpty }.map { "This concerns \($0.text)." }
            for index in view.actions.indices {
                view.actions[index].affected += served
                guard access.product != nil, review?.decides == true else { continue }
                var wait = FormField.checkbox(
                    "afterNotice", "Only after the product’s notice period", isOn: true,
                    help: "The other team is told now. Untick it if the data must be protected at once.")
                wait.idPrefix = "\(index)-"
                view.actions[index].fields.append(wait)
            }
        }
        if let action = review?.unmaskingAction(for: request, csrf: visit.session.csrfToken, reason: reason) {
            view.actions.insert(action, at: 0)
        }
        return .page(PageView(PageHead(heading: request.sentence, tags: [request.state.tag]), at: .requests, [view]))
    }

    private func lines(of request: ApprovalRequest) -> [RequestPage.Line] {
        var lines: [RequestPage.Line] = []
        switch request.subject {
        case .access(let access):
            let target =
                access.product.map { ProductPath.page($0) }
                ?? href(TopicPath.page(access.topic), in: access.environment)
            lines.append(
                .init(line: access.product == nil ? "Topic" : "Product", text: access.target, lineHref: target))
            lines += tags(in: access.environment).map { .init(line: "Environment", text: $0) }
            lines.append(.init(line: "Purpose", text: request.purpose))
            lines.append(.init(line: "Expires", text: access.expiresAt.map(Words.date) ?? "no expiry"))
        case .topic(let topic, let violations):
            lines += tags(in: topic.environment).map { .init(line: "Environment", text: $0) }
            if request.purpose != topic.description { lines.append(.init(line: "Purpose", text: request.purpose)) }
            lines += violations.map { .init(line: "Policy violation", text: Words.sentence(Words.rule($0))) }
            if !topic.description.isEmpty { lines.append(.init(line: "Description", text: topic.description)) }
            lines.append(.init(line: "Classification", text: topic.classification.meaning))
            if topic.partitionCount > 0 { lines.append(.init(line: "Partitions", text: "\(topic.partitionCount)")) }
            lines += topic.settings.sorted(by: <).map(Words.setting).map { .init(line: $0.name, text: $0.value) }
        case .copy(let copy):
            lines = [
                .init(
                    line: "Topic", text: copy.topic,
                    lineHref: href(RegionPath.copies(of: copy.topic), in: copy.sourceEnvironment)
                ),
                .init(line: "From", text: copy.sourceEnvironment), .init(line: "To", text: copy.route.place),
                .init(line: "Purpose", text: request.purpose),
            ]
        case .weakening(let weakening):
            let page = href(TopicPath.page(weakening.topic), in: weakening.environment)
            lines = [.init(line: "Topic", text: weakening.topic, lineHref: page)]
            lines += tags(in: weakening.environment).map { .init(line: "Environment", text: $0) }
            lines += weakening.lines + [.init(line: "Purpose", text: request.purpose)]
            if request.state == .open { lines.append(request.deciders) }
        case .identity(let identity):
            let (page, external) = (
                href(ApplicationPath.page(identity.application), in: identity.environment), identity.external
            )
            lines = [.init(line: "Application", text: identity.application, lineHref: page)]
            lines += tags(in: identity.environment).map { .init(line: "Environment", text: $0) }
            lines += [
                .init(line: "Logs in with", text: external.kind.title), .init(line: "Subject", text: external.subject),
            ]
            if !external.issuer.isEmpty { lines.append(.init(line: "Issuer", text: external.issuer)) }
            lines.append(.init(line: "Purpose", text: request.purpose))
        }
        if let decider = request.decidedBy { lines.append(.init(line: "Decided by", text: decider)) }
        if let reason = request.reason, !reason.isEmpty { lines.append(.init(line: "Reason", text: reason)) }
        return lines
    }
}

extension ApprovalRequest {
    fileprivate var consequence: String {
        switch subject {
        case .access(let access) where access.person != nil:
            "If you approve, \(access.application.readerName) can read \(access.target) in the portal, in SQL and in the "
                + "catalog of tables, without its masked fields. You can revoke that at any time."
        case .access(let access) where access.product != nil:
            "If you approve, \(access.application) can read all topics of \(access.target) within seconds, and those "
                + "that it gains later. You can revoke that at any time."
        case .access(let access):
            "If you approve, \(access.application) can \(access.operation.rawValue) all records of \(access.topic) within seconds. "
                + "You can revoke that at any time."
        case .topic(let topic, _): "If you approve, \(topic.name) is created as asked, past the rules that it breaks."
        case .copy(let copy):
            "If you approve, all records of \(copy.topic) are copied to \(copy.route.place). Your team pays for that "
                + "traffic and for the storage there, and decides who reads the copy. You can end it at any time."
        case .weakening(let weakening):
            "If you approve, \(weakening.topic) is changed at once, as shown above. Its copies in the same cluster keep "
                + "their protection, and its mirrors follow it."
        case .identity(let identity):
            "If you approve, whatever proves this identity logs in as \(identity.application), with its permissions and "
                + "at its team’s cost, and loses those that it has today. Make sure that the workload belongs to "
                + "team \(identity.tenant)."
        }
    }
}

extension OwnedTopic {
    fileprivate var caution: String? {
        guard classification.isRestricted else { return nil }
        return "\(name) holds \(classification == .personal ? "personal" : "confidential") data."
    }
}
