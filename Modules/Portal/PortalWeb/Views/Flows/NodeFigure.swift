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

    /// The measures that all figures of a drawing share.
    struct Sizes {
        let isForPhone: Bool
        /// The least room for a caption below a shape, and beside one.
        let captionBelow, captionBeside: Double
        /// The width of every shape that has its words inside.
        let boxWidth: Double

        init(for nodes: [FlowGraph.Node], in form: Form) {
            isForPhone = form != .across
            let isSmall = nodes.count <= 8
            (captionBelow, captionBeside) = isSmall ? (170, 190) : nodes.count <= 16 ? (128, 140) : (100, 136)
            let boxed = nodes.filter { form != .across || !$0.kind.isCompact }
            let name = boxed.map { Lettering.name.width(of: $0.name) }.max() ?? 0
            let least = boxed.contains(where: \.kind.isTopic) ? 168.0 : 136
            let width =
                switch form {
                case .across: min(250, max(least + (isSmall ? 40 : 0), name + 54))
                case .down: min(168, max(least, name + 40))
                case .column: 250.0
                }
            boxWidth = (width / 2).rounded(.up) * 2
        }
    }

    private static let compactSize = 36.0
    private static let labelWidthMax = 190.0

    private(set) var footprint: Footprint
    /// The icon's centre.
    private(set) var iconX = 0.0
    /// Where the words start, or their middle if they are below the shape.
    private(set) var textX = 0.0
    private(set) var textWidth: Double
    private(set) var isTextBelow = false

    /// - Parameter isEnd: Whether no flow passes the node's right side, so that its words can be there.
    init(_ node: FlowGraph.Node, isEnd: Bool, sizes: Sizes) {
        guard node.kind.isCompact, !sizes.isForPhone else {
            let isRound = node.kind.isTopic || node.kind == .more
            let (lead, trail) = sizes.isForPhone ? (32.0, 6.0) : (40.0, 12.0)
            footprint = Footprint(width: sizes.boxWidth, height: 40, cornerRadius: isRound ? 20 : 10)
            iconX = lead / 2 + 2 - sizes.boxWidth / 2
            textX = lead - sizes.boxWidth / 2
            textWidth = sizes.boxWidth - lead - trail
            return
        }
        let size = Self.compactSize
        footprint = Footprint(width: size, height: size, cornerRadius: node.kind == .application ? size / 2 : 8)
        let wanted = max(Lettering.name.width(of: node.name), isEnd ? sizes.captionBeside : sizes.captionBelow)
        textWidth = min(Self.labelWidthMax, wanted.rounded(.up))
        if isEnd {
            textX = size / 2 + 12
            footprint.right = 12 + textWidth
        } else {
            isTextBelow = true
            footprint.left = (textWidth - size) / 2
            footprint.right = footprint.left
            footprint.bottom = 30
        }
    }
}

/// Estimates the width of text, since the server cannot measure the viewer's font.
struct Lettering {
    static let name = Lettering(size: 12), caption = Lettering(size: 10.6)

    let size: Double

    func width(of text: String) -> Double {
        var width = 0.0
        for scalar in text.unicodeScalars { width += Self.width(of: scalar) }
        return width * size
    }

    /// Keeps both ends, because names often differ only in their last part.
    func shortened(_ text: String, to room: Double) -> String {
        guard width(of: text) > room else { return text }
        let half = (room - size) / 2
        return String(prefix(of: text, within: half)) + "…" + prefix(of: text.reversed(), within: half).reversed()
    }

    /// Keeps the start, where a caption has its figure.
    func cut(_ text: String, to room: Double) -> String {
        width(of: text) > room ? String(prefix(of: text, within: room - size)) + "…" : text
    }

    private func prefix(of text: some Sequence<Character>, within room: Double) -> [Character] {
        var used = 0.0
        return text.prefix {
            used += width(of: String($0))
            return used <= room
        }
    }

    /// As a share of the font's size. The values are slightly above those of Inter and of the usual system fonts.
    private static func width(of scalar: Unicode.Scalar) -> Double {
        switch UInt8(exactly: scalar.value) {
        case UInt8(ascii: "i"), UInt8(ascii: "j"), UInt8(ascii: "l"), UInt8(ascii: " "), UInt8(ascii: "."),
            UInt8(ascii: ","):
            0.28
        case UInt8(ascii: "f"), UInt8(ascii: "r"), UInt8(ascii: "t"), UInt8(ascii: "/"), 0xB7: 0.38
        case UInt8(ascii: "m"), UInt8(ascii: "w"), UInt8(ascii: "M"), UInt8(ascii: "W"), nil: 1
        case let byte? where byte >= UInt8(ascii: "A") && byte <= UInt8(ascii: "Z"): 0.72
        default: 0.6
        }
    }
}

extension FlowGraph.Kind {
    /// Whether its shape has room only for the icon. These are the kinds that produce and consume.
    var isCompact: Bool { self == .application || self == .source || self == .table || self == .sink }

    fileprivate var isTopic: Bool { self == .topic || self == .product || self == .derived || self == .deadLetters }
}
