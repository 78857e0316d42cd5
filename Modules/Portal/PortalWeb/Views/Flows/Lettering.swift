// SPDX-License-Identifier: Apache-2.0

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

    /// Keeps the start, where a caption has its figure. It prefers to drop a whole part, such as ` · personal`.
    func cut(_ text: String, to room: Double) -> String {
        guard width(of: text) > room else { return text }
        // No label has room for 200 letters, but a caption that quotes a connector's settings may be longer.
        if let dot = text.prefix(200).lastIndex(of: "·") { return cut(String(text[..<dot].dropLast()), to: room) }
        return String(prefix(of: text, within: room - size)) + "…"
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
