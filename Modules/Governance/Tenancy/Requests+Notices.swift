// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension Requests<Draft> {
    /// Tells those who decide an open request. Former deciders lose their notice.
    mutating func tellDeciders(of request: ApprovalRequest, delivering: Bool = true) throws {
        try draft.notices.end(request.noticeKey)
        let text = "\(request.author) asks for \(try wish(of: request)): \(request.purpose)"
        let deciders: Audience = request.decider.isEmpty ? .platform : .admins(of: request.decider)
        try draft.notices.raise(request.notice(.requestOpened, to: deciders, text), delivering: delivering)
    }

    /// Gives an open request the notice that it lacks, without delivering it again.
    public mutating func restoreNotice(ofRequest id: String) throws {
        guard let request = try find(ApprovalRequest.self, id), request.state == .open else { return }
        try tellDeciders(of: request, delivering: false)
    }

    /// Ends the notice of a request's deciders, and tells the tenant that has asked, unless the author has settled it.
    ///
    /// - Parameter isTakenAway: Whether a decider has ended a granted access. Its team hears of that in any case.
    mutating func tellOutcome(of request: ApprovalRequest, isTakenAway: Bool) throws {
        try draft.notices.end(request.noticeKey)
        guard isTakenAway || request.author != request.decidedBy else { return }
        var text = "The request for \(try wish(of: request)) "
        text += request.state == .expired ? "has expired" : "was \(request.state.rawValue)"
        if let decider = request.decidedBy { text += " by \(decider)" }
        if let reason = request.reason, !reason.isEmpty { text += ": \(reason)" } else { text += "." }
        try draft.notices.announce(request.notice(.requestSettled, to: .party(request.tenant), text))
    }

    /// Tells a tenant that a decider has masked its access, or has unmasked it.
    mutating func tellOfMasking(_ request: ApprovalRequest, by account: Account) throws {
        let deed = request.access?.isMasked == true ? "masked" : "unmasked"
        var text = "\(account.email) has \(deed) the access of \(request.application ?? "") to \(request.topicName)"
        if let reason = request.reason, !reason.isEmpty { text += ": \(reason)" } else { text += "." }
        try draft.notices.announce(
            request.notice(.requestSettled, to: .team(request.tenant), text, step: "\(deed)-\(now.rawValue)"))
    }

    /// Tells a topic's administrators which full grants its new mask has masked, and how to take that back.
    mutating func tell(ofMasked requests: [ApprovalRequest], byNewMaskOf topic: OwnedTopic) throws {
        guard !requests.isEmpty else { return }
        let readers = listing(requests.map { "\($0.application ?? "") (request \($0.id))" })
        try draft.protections.tellAdmins(
            of: topic, step: "grants",
            "The masks of \(topic.name) now also apply to \(readers). If one of them needs the masked fields, confirm "
                + "that on the request's page, or with 'myelin request unmask'.")
    }

    /// What a request is for. A read is called full only if there is something to mask.
    private func wish(of request: ApprovalRequest) throws -> String {
        guard let access = request.access, access.operation == .read else { return request.wish }
        if access.isMasked { return "\(request.wish) (masked)" }
        let hasMasks = try rows.grants.topics(of: access).contains { !$0.maskedFields.isEmpty }
        return hasMasks ? "\(request.wish) (in full)" : request.wish
    }
}

extension ApprovalRequest {
    /// The topic or the product that the request is for, or the application that is to get an identity.
    public var topicName: String {
        switch subject {
        case .access(let access): access.target
        case .topic(let topic, _): topic.name
        case .copy(let copy): copy.topic
        case .weakening(let weakening): weakening.topic
        case .identity(let identity): identity.application
        }
    }

    public var noticeKey: String { "request/\(id)" }

    fileprivate var wish: String {
        if weakening != nil { return "less protection of \(topicName)" }
        if let identity { return "\(identity.text) to log in as \(identity.application)" }
        if let copy { return "a copy of \(topicName) in \(copy.route.place)" }
        guard let access else { return "the topic \(topicName) as an exception to the policies" }
        return
            "\(access.application.readerName) to \(access.operation.rawValue) \(product == nil ? "" : "the product ")\(topicName)"
    }

    fileprivate func notice(_ type: NoticeType, to audience: Audience, _ text: String, step: String? = nil) -> Notice {
        var notice = Notice(
            type, key: noticeKey, to: audience, about: topicName, text: text, path: "/requests/\(id)",
            occurrence: "\(id)-\(step ?? state.rawValue)")
        notice.request = id
        return notice
    }
}
