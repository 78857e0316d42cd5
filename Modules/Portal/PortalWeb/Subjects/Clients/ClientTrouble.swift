// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

/// Words one thing that keeps an application's clients from their work, with its remedy.
struct ClientTrouble {
    enum Kind: Int { case login, refusal, throttle }

    let kind: Kind
    /// The first client that has it.
    let client: ClientView

    /// One for each user and cause. The kinds take turns, so that the first few show each kind. A team's quota delays
    /// all its clients, and only the busiest stands for that.
    static func all(of clients: [ClientView], at now: Timestamp) -> [ClientTrouble] {
        var seen: Set<[String]> = []
        var lines: [[ClientTrouble]] = [[], [], []]
        func add(_ kind: Kind, _ client: ClientView, about subject: [String]) {
            guard seen.insert(["\(kind)"] + subject).inserted else { return }
            lines[kind.rawValue].append(ClientTrouble(kind: kind, client: client))
        }
        for client in clients where client.isRefused(at: now) {
            add(client.isLoginFailed ? .login : .refusal, client, about: [client.user, client.refusal?.resource ?? ""])
        }
        for client in clients.filter(\.isHeldBack).sorted(by: { $0.throttledRate > $1.throttledRate }) {
            let isShared = client.throttle?.limit == nil && client.throttle?.tenantLimit != nil
            add(.throttle, client, about: [isShared ? client.team : client.user, client.throttle?.quota ?? ""])
        }
        return lines.flatMap { $0.enumerated() }.sorted { $0.offset < $1.offset }.map(\.element)
    }

    private var title: String {
        switch kind {
        case .login: "Logins as \(client.user) fail"
        case .refusal:
            "\(client.user) is refused" + (client.refusal.map { $0.resource.isEmpty ? "" : " on \($0.resource)" } ?? "")
        case .throttle: "\(client.user) is throttled"
        }
    }

    private var cause: String {
        guard kind != .throttle, let refusal = client.refusal else {
            return Words.sentence(client.throttle?.text ?? "")
        }
        let isNamedInTitle = kind == .login || !refusal.resource.isEmpty
        return "\(Words.sentence(isNamedInTitle ? refusal.cause : refusal.text)) \(refusal.tally)"
    }

    private var remedy: String {
        guard kind != .login else {
            return
                "Anybody can try this name. If \(client.address) is yours, give it the current key, or replace the key."
        }
        guard kind == .refusal, let refusal = client.refusal else {
            let culprit = client.throttle?.tenantLimit == nil ? "its rate" : "the rate of the team’s busiest client"
            return
                "Its records time out if that lasts. Lower \(culprit), or have a platform administrator raise the quota."
        }
        guard !refusal.missingOperation.isEmpty, !client.team.isEmpty else { return "" }
        if refusal.isRequestable == true { return "The topic’s team decides a request." }
        return refusal.resourceKind == "topic"
            ? "Check the topic’s name, and the application’s permissions."
            : "Use a name that begins with “\(client.team).”."
    }

    private func attention(_ cause: String, _ action: PageLink?) -> Attention {
        Attention(
            kind == .throttle ? .clock : kind == .login ? .key : .lock, kind == .throttle ? .warning : .bad, title,
            cause: cause, action: action)
    }

    /// For Home.
    func brief(in environment: String, by pages: ClientPages) -> Attention {
        let page = pages.href(ApplicationPath.page(client.user), in: environment).at("clients")
        let request = kind == .refusal ? pages.requestLink(for: client, in: environment) : nil
        return attention(cause, request ?? PageLink("Inspect client", page))
    }

    /// For the page of the application or the topic.
    func explained(in environment: String, to account: Account, by pages: ClientPages) -> Attention {
        let team = client.team
        let quota =
            account.isPlatformAdmin
            ? PageLink("Change quota", PlatformPath.quota(of: team))
            : PageLink("Compare clients", pages.href(ClientPath.own, in: environment).with("team", team))
        let action =
            switch kind {
            case .login: nil as PageLink?
            case .refusal: pages.requestLink(for: client, in: environment)
            case .throttle: client.throttle?.tenantLimit == nil ? nil : quota
            }
        return attention("\(cause) \(remedy)", action)
    }
}

extension ClientView {
    /// The rate that its quota limits.
    fileprivate var throttledRate: Double {
        switch throttle?.quota {
        case "producer_byte_rate": writtenBytesPerSecond
        case "consumer_byte_rate": readBytesPerSecond
        default: requestsPerSecond
        }
    }
}

extension ClientPages {
    /// The rows for "Needs attention" on Home, and whether every broker has answered.
    func attention(_ visit: Visit) async throws -> (rows: [Attention], isChecked: Bool) {
        let shownCountMax = 3
        let environment = try service.environment(visit.environment).name
        let (clients, isChecked) = try await service.clients.troubled(in: environment, for: visit.account)
        let troubles = ClientTrouble.all(of: clients, at: service.clock.now)
        var rows = troubles.prefix(shownCountMax).map { $0.brief(in: environment, by: self) }
        if troubles.count > shownCountMax {
            let list = href(visit.account.isPlatformAdmin ? ClientPath.ofCluster : ClientPath.own, in: environment)
            rows.append(
                Attention(
                    .app, .warning, "More clients are refused or throttled", action: PageLink("Show clients", list)))
        }
        return (rows, isChecked)
    }
}
