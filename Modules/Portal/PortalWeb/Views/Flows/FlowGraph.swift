// SPDX-License-Identifier: Apache-2.0

/// Where records flow, as one viewer may see it. A `FlowMap` draws it.
package struct FlowGraph: Sendable {
    /// In the order of the legend.
    package enum Kind: CaseIterable, Sendable {
        case application, source, topic, product, derived, deadLetters, table, sink, team, domain
        /// It stands for the nodes that the drawing has no room for.
        case more
    }

    package struct Node: Sendable {
        /// Unique, and the same on every visit, because it decides the node's place. No page shows it.
        package var id: String
        package var kind: Kind
        package var name: String
        /// A few words below the name, such as `3,712/s · personal`.
        package var caption: String?
        /// It chooses the hue.
        package var team: String?
        /// Why the node needs attention. The drawing shows this in place of the caption.
        package var warning: String?
        package var href: PagePath?
        /// Whether the page is about this node. It gets a halo, and is the last to be folded.
        package var isFocus = false
        /// Whether nothing proves that records reach it.
        package var isInferred = false
        /// Further words for the text that appears on hover.
        package var details: String?

        package init(
            id: String, kind: Kind, name: String, caption: String? = nil, team: String? = nil, warning: String? = nil,
            href: PagePath? = nil
        ) {
            self.id = id
            self.kind = kind
            self.name = name
            self.caption = caption
            self.team = team
            self.warning = warning
            self.href = href
        }
    }

    package struct Flow: Sendable {
        /// The ids of its nodes.
        package var from, to: String
        /// In any one unit for the whole graph; nil if it is unknown or the viewer may not see it.
        package var volume: Double?
        /// The volume in words.
        package var caption: String?
        package var isWarning: Bool
        /// False if the volume is that of a past period, and no records flow now.
        package var isCurrent = true

        package init(from: String, to: String, volume: Double?, caption: String? = nil, isWarning: Bool = false) {
            self.from = from
            self.to = to
            self.volume = volume
            self.caption = caption
            self.isWarning = isWarning
        }

        fileprivate mutating func add(_ other: Flow) {
            if let more = other.volume { volume = (volume ?? 0) + more }
            caption = nil
            isWarning = isWarning || other.isWarning
            isCurrent = isCurrent || other.isCurrent
        }
    }

    /// The most that a drawing shows.
    package static let nodeCountMax = 40, flowCountMax = 60

    /// Sorted by id.
    package let nodes: [Node]
    /// Sorted by their ends.
    package let flows: [Flow]

    /// Keeps the first of the nodes with one id, adds up the flows with the same ends, and drops a flow that lacks one
    /// of its nodes.
    package init(nodes: [Node], flows: [Flow]) {
        var ids: Set<String> = []
        var unique: [Node] = []
        for node in nodes where !ids.contains(node.id) {
            ids.insert(node.id)
            unique.append(node)
        }
        var merged: [Flow] = []
        for flow in flows.sorted(by: { ($0.from, $0.to) < ($1.from, $1.to) }) {
            guard ids.contains(flow.from), ids.contains(flow.to) else { continue }
            if merged.last?.from == flow.from, merged.last?.to == flow.to {
                merged[merged.count - 1].add(flow)
            } else {
                merged.append(flow)
            }
        }
        self.nodes = unique.sorted { $0.id < $1.id }
        self.flows = merged
    }
}

extension FlowGraph.Kind {
    var label: String {
        switch self {
        case .application: "Application"
        case .source: "Source"
        case .topic: "Topic"
        case .product: "Product"
        case .derived: "Derived topic"
        case .deadLetters: "Dead letters"
        case .table: "Table"
        case .sink: "Sink"
        case .team: "Team"
        case .domain: "Domain"
        case .more: "Folded"
        }
    }

    var icon: Icon {
        switch self {
        case .application: .app
        case .source: .source
        case .topic: .topic
        case .product: .product
        case .derived: .derived
        case .deadLetters: .dead
        case .table: .table
        case .sink: .sink
        case .team: .team
        case .domain: .domain
        case .more: .plus
        }
    }
}
