// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

/// Collects "Needs attention" on Home. Each row has one next action.
struct AttentionPanel {
    private static let rowCountMax = (atFirst: 6, onRequest: 100)
    /// The most rows for findings, lagging groups or silent topics. One further row leads to the others.
    private static let kindCountMax = 2
    /// The default period of the page of idle resources.
    private static let idleDayCount: Int64 = 30

    private let choice: MapChoice
    private let showsAll: Bool
    private var rows: [Attention] = []
    private var isDoctorLooking = false
    private var areClientsChecked = true
    private var stalledGroups: Set<String> = []

    init(_ choice: MapChoice, showsAll: Bool) { (self.choice, self.showsAll) = (choice, showsAll) }

    var panel: Panel {
        let tones = [Tone.bad, .warning, .sensitive, .neutral].map(\.rawValue)
        let shown = tones.flatMap { tone in rows.filter { $0.tone == tone } }
            .prefix(showsAll ? Self.rowCountMax.onRequest : Self.rowCountMax.atFirst)
        let calm = Attention(
            .check, isDoctorLooking || !areClientsChecked ? .neutral : .good, "Nothing waits for you.",
            cause: isDoctorLooking
                ? "The doctor is still looking at the cluster."
                : areClientsChecked ? "" : "Not every broker has been checked for refused clients.")
        let link =
            shown.count < rows.count && !showsAll
            ? PageLink("Show all", choice.path.with("attention", "all").at("attention"))
            : PageLink("All notifications", NoticePath.list)
        var panel = Panel("Needs attention", link: link, [AttentionList(rows.isEmpty ? [calm] : Array(shown))])
        panel.sectionID = "attention"
        panel.tags = rows.isEmpty ? [] : [Tag("\(rows.count)")]
        return panel
    }

    mutating func add(_ notices: [Notice], features: [any FeatureRules]) {
        for notice in notices {
            let look = NoticeLook(notice)
            if notice.type == .groupStalled { stalledGroups.insert(notice.about) }
            rows.append(
                Attention(
                    look.icon, look.tone, notice.type.title(about: notice.about, among: features),
                    cause: notice.pageText, action: PageLink(look.action, PagePath(stored: notice.path))))
        }
    }

    mutating func add(clients: [Attention], areChecked: Bool) {
        rows += clients
        areClientsChecked = areChecked
    }

    /// - Parameter findings: Nil while the doctor has not looked at the cluster lately.
    mutating func add(_ findings: [FindingView]?) {
        isDoctorLooking = findings == nil
        let problems = findings?.filter { $0.tone != .neutral && $0.cause == nil } ?? []
        for finding in problems.prefix(Self.kindCountMax) {
            // What follows a colon in the summary explains it, and is too long for a title.
            var finding = finding
            let parts = finding.summary.split(separator: ": ", maxSplits: 1).map(String.init)
            if parts.count == 2 { finding.summary = parts[0] }
            rows.append(
                Attention(
                    .cluster, finding.tone, String(finding.title.dropLast(finding.title.hasSuffix(".") ? 1 : 0)),
                    cause: Words.sentence(parts.count == 2 ? parts[1] : finding.remedy),
                    action: finding.nextAction(in: choice.environment)))
        }
        addRest(
            problems.count, "finding", .cluster, PageLink("Open cluster", choice.inEnvironment(ClusterPath.overview)))
    }

    /// Call it after the notices, which tell of stalled groups too.
    mutating func add(_ map: SeenMap, at now: Timestamp) {
        var lags: [(lag: CompanyGraph.Lag, topic: String)] = []
        var groups = stalledGroups
        for flow in map.graph.laggingFlows.lazy.map({ map.graph.flows[$0] }) {
            guard let lag = flow.lag, groups.insert(lag.group).inserted else { continue }
            lags.append((lag, map.graph.nodes[flow.from].name))
        }
        for (lag, topic) in lags.prefix(Self.kindCountMax) {
            let age = Words.briefDuration(milliseconds: lag.milliseconds)
            rows.append(
                Attention(
                    .warn, .warning, "\(lag.group) is behind on \(topic)",
                    cause: "\(Words.capitalized(lag.trouble ?? "")), with \(Wording.count(lag.recordCount, "record")) "
                        + "of lag. The oldest has waited for \(age).",
                    action: PageLink("Inspect group", choice.inEnvironment(GroupPath.page(lag.group)))))
        }
        addRest(lags.count, "lagging group", .warn, PageLink("Show groups", choice.inEnvironment(GroupPath.list)))
        guard let idle = map.graph.longestIdleTopic, let watchedSince = map.watchedSince else { return }
        let dayCount = (now.rawValue - max(idle.since, watchedSince).rawValue) / 86_400_000
        guard dayCount >= Self.idleDayCount else { return }
        rows.append(
            Attention(
                .topic, .neutral, "\(idle.name) has been idle for \(Wording.count(dayCount, "day"))",
                cause: "No record was written or read in that time.",
                action: PageLink("Review topic", choice.inEnvironment(RetirementPath.idle))))
    }

    mutating func add(_ silent: [SilentTopic]) {
        for each in silent.prefix(Self.kindCountMax) {
            rows.append(
                Attention(
                    .topic, .warning, "\(each.topic.name) has fallen silent", cause: each.summary,
                    action: PageLink("Inspect topic", choice.inEnvironment(TopicPath.page(each.topic.name)))))
        }
        addRest(silent.count, "silent topic", .topic, PageLink("Show topics", choice.inEnvironment(TopicPath.list)))
    }

    /// - Parameter requests: The open ones that the viewer has made.
    mutating func add(asked requests: [ApprovalRequest]) {
        for request in requests {
            rows.append(
                Attention(
                    .clock, .neutral,
                    "You asked for \(request.identity == nil ? "" : "an identity of ")\(request.topicName)",
                    cause:
                        "\(request.decider.isEmpty ? "A platform administrator" : "Team \(request.decider)") has yet to decide.",
                    action: PageLink("View request", RequestPath.page(request.id))))
        }
    }

    private mutating func addRest(_ count: Int, _ noun: String, _ icon: Icon, _ action: PageLink) {
        guard count > Self.kindCountMax else { return }
        rows.append(
            Attention(icon, .warning, Wording.count(Int64(count - Self.kindCountMax), "more \(noun)"), action: action))
    }
}

/// How Home shows a notice, which follows from the first word of its type, so that it covers the features' types too.
struct NoticeLook {
    let icon: Icon
    let tone: Tone
    let action: String

    init(_ notice: Notice) {
        let subject = notice.type.category
        tone = ["request", "join"].contains(subject) ? .sensitive : notice.tone
        (icon, action) =
            switch subject {
            case "request", "join": (.key, "Review request")
            case "access", "token": (.key, "Review access")
            case "alert": (.bell, "Inspect")
            case "budget": (.insights, "Review costs")
            case "group": (.warn, "Inspect group")
            case "objective": (.clock, "Review SLO")
            case "cluster", "job": (.cluster, "Open cluster")
            case "schema": (.schema, "Review schema")
            case "table": (.table, "Open table")
            case "derived": (.derived, "Open derived topic")
            case "connector", "worker": (.connector, "Open connector")
            case "subscription": (.sink, "Open subscription")
            case "product", "terms": (.product, "Open product")
            case "privacy", "erasure", "sink", "protection": (.lock, "Review")
            case "retirement", "owner", "copy", "import": (.topic, "Review")
            case "post": (.community, "Read")
            default: (.bell, "Review")
            }
    }
}
