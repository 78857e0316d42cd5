// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Text

// The words and the links of the map's nodes.
extension FlowGraph.Node {
    init(id: String, _ node: VisibleGraph.Node, _ choice: MapChoice) {
        self.init(
            id: id, kind: node.drawnKind, name: node.label, caption: node.caption,
            team: node.team.isEmpty ? nil : node.team, warning: node.warning, href: node.path.map(choice.inEnvironment))
        details = node.system?.location
    }

    /// A team or a domain, which a click unfolds.
    init(id: String, _ focus: MapChoice.Focus, _ sum: VisibleGraph.Sum, _ choice: MapChoice) {
        let rate = sum.writeRate.map { Throughput(perSecond: $0).text }
        // A team that only consumes has no topics whose rates could be added up.
        let traffic = rate ?? sum.readRate.map { "Reads \(Throughput(perSecond: $0).text)" }
        let teams = focus.isTeam ? nil : Wording.count(sum.teamCount, "team")
        let words = [teams, traffic].compactMap(\.self)
        self.init(
            id: id, kind: focus.isTeam ? .team : .domain, name: focus.label,
            caption: words.isEmpty ? nil : words.joined(separator: " · "),
            team: [.team(""), .domain("")].contains(focus) ? nil : focus.label,
            warning: sum.warningCount > 0 ? Wording.count(sum.warningCount, "warning") : nil,
            href: choice.path(nil, of: focus))
        details = Wording.count(sum.nodeCount, "resource")
    }
}

extension VisibleGraph.Node {
    var drawnKind: FlowGraph.Kind {
        switch kind {
        case .application: .application
        case .source: .source
        case .sink: .sink
        case .topic: .topic
        case .product: .product
        case .derived: .derived
        case .deadLetters: .deadLetters
        case .table: .table
        }
    }

    var label: String {
        guard topic == nil else { return name }
        if name.hasPrefix("link:") { return "Link \(name.dropFirst("link:".count))" }
        return name.isEmpty ? "Unknown clients" : name == "ANONYMOUS" ? "Clients without a key" : name
    }

    /// The page that the viewer may open about it.
    var path: PagePath? {
        if let lag, topic == nil, lag.trouble != nil || !showsApplication { return GroupPath.page(lag.group) }
        guard let topic else { return showsApplication ? ApplicationPath.page(name) : nil }
        return kind == .table ? LakePath.table(of: topic) : TopicPath.page(topic)
    }

    var warning: String? {
        if isFailing { return kind == .table ? "Failing or behind" : "Failing" }
        return lag.flatMap { lag in lag.trouble.map { "\(lag.words), \($0)" } }
    }

    fileprivate var caption: String? {
        guard kind != .table else {
            return tableLagMilliseconds.map { "Iceberg · \(Words.briefDuration(milliseconds: $0)) behind" }
                ?? "Iceberg table"
        }
        let rate = rate.map { Throughput(perSecond: $0).text }
        let state = isDeprecated ? "deprecated" : isPersonal ? "personal" : nil
        let words = (topic == nil ? [system?.product, lag?.words] : [rate, state]).compactMap(\.self)
        return words.isEmpty ? nil : words.joined(separator: " · ")
    }
}

extension CompanyGraph.Lag {
    /// `Lag 4 min 12 s`
    var words: String { recordCount == 0 ? "No lag" : "Lag \(Words.briefDuration(milliseconds: milliseconds))" }
}

extension Words {
    /// `9 s`, `4 min 12 s`, `3 h 5 min` or `12 d`
    static func briefDuration(milliseconds: Int64) -> String {
        let seconds = max(0, milliseconds) / 1_000
        switch seconds {
        case 0: return milliseconds > 0 ? "< 1 s" : "0 s"
        case ..<60: return "\(seconds) s"
        case ..<3_600: return "\(seconds / 60) min \(seconds % 60) s"
        case ..<(48 * 3_600): return "\(seconds / 3_600) h \(seconds % 3_600 / 60) min"
        default: return "\(Wording.grouped(seconds / 86_400)) d"
        }
    }
}
