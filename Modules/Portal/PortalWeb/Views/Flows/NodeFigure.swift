// SPDX-License-Identifier: Apache-2.0

internal import GraphLayout

/// The shape of a node and the room for its words. Coordinates are relative to the centre of the shape.
///
/// The room depends on names and not on captions, which change with the traffic.
struct NodeFigure {
    enum Form {
        case across
        /// For phones. Every node has its words inside.
        case down, column
    }

    private static let compactSize = 36.0
    private static let labelWidthMax = 210.0

    /// Before the layout widens it.
    private(set) var footprint: Footprint
    private(set) var isTextBelow = false
    /// The room for words outside the shape; nil if they are inside.
    private var labelWidth: Double?
    /// In a box, the room before the words, which has the icon, and the room after them.
    private let lead, trail: Double

    /// - Parameters:
    ///   - isEnd: Whether no flow passes the node's right side, so that its words can be there.
    ///   - extra: Room for captions beyond the least, in a drawing that has width to spare.
    init(_ node: FlowGraph.Node, in form: Form, isEnd: Bool, extra: Double) {
        (lead, trail) = form == .across ? (40, 12) : (32, 6)
        let name = Lettering.name.width(of: node.name)
        guard node.kind.isCompact, form == .across else {
            let least = node.kind.isTopic ? 168.0 : 148
            let width =
                switch form {
                case .across: min(250, max(least + extra / 2, lead + name + trail))
                case .down: min(168, max(least, lead + name + trail))
                case .column: 250.0
                }
            let isRound = node.kind.isTopic || node.kind == .more
            footprint = Footprint(width: (width / 2).rounded(.up) * 2, height: 40, cornerRadius: isRound ? 20 : 10)
            footprint.isElastic = true
            return
        }
        let size = Self.compactSize
        footprint = Footprint(width: size, height: size, cornerRadius: node.kind == .application ? size / 2 : 8)
        let label = min(Self.labelWidthMax, max(name, (isEnd ? 132 : 100) + extra).rounded(.up))
        labelWidth = label
        if isEnd {
            footprint.right = trail + label
        } else {
            isTextBelow = true
            // A broad flow that bends beside the label must not touch it.
            footprint.left = (max(label, min(name, label) + 10) - size) / 2
            footprint.right = footprint.left
            footprint.bottom = 30
        }
    }

    /// The icon's centre.
    var iconX: Double { labelWidth == nil ? lead / 2 + 2 - footprint.width / 2 : 0 }
    /// Where the words start, unless they are below the shape.
    var textX: Double { labelWidth == nil ? lead - footprint.width / 2 : footprint.width / 2 + trail }
    var textWidth: Double { labelWidth ?? footprint.width - lead - trail }

    func widened(to width: Double) -> NodeFigure {
        var figure = self
        figure.footprint.width = width
        return figure
    }
}

extension FlowGraph.Kind {
    /// Whether its shape has room only for the icon. These are the kinds that produce and consume.
    var isCompact: Bool { self == .application || self == .source || self == .table || self == .sink }

    fileprivate var isTopic: Bool { self == .topic || self == .product || self == .derived || self == .deadLetters }
}
