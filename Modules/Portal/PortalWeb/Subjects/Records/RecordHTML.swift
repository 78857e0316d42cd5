// SPDX-License-Identifier: Apache-2.0

internal import RecordSearch
internal import Tenancy
internal import Text

/// Writes the parts of records as HTML, with the matches of a search marked. A template would take too long for the
/// thousand cells of a table.
struct RecordHTML {
    private static let dots = #"<span class="toned" data-tone="sensitive" role="img" aria-label="masked">"#
    static let masked = dots + "••••••••</span>"
    /// A page indents by itself, so a larger value stays as it is.
    private static let indentingLimits = WorkLimits(stepCountMax: 100_000, byteCountMax: 4 << 20)

    var marks = MatchMarks()

    static func escaped(_ text: String) -> String { TemplateLanguage.page.escapeText(text) }

    static func quiet(_ word: String) -> String { "<i class=\"quiet\">\(word)</i>" }

    /// The beginning of a text, for a cell.
    func text(_ text: String, isMatch: Bool = false) -> String {
        whole(text.utf8.count > 1_000 ? String(text.unicodeScalars.prefix(250)) + "…" : text, isMatch: isMatch)
    }

    /// A text with parts that cannot be seen is written as in JSON, and a condition takes it in that form.
    func whole(_ text: String, isMatch: Bool = false) -> String {
        guard text != FieldMask.placeholder else { return Self.masked }
        let shown = SearchTerms.exact(text)
        return isMatch ? "<mark><bdi>\(Self.escaped(shown))</bdi></mark>" : "<bdi>\(marked(shown))</bdi>"
    }

    func field(_ field: RecordFields.Field) -> String {
        let isMatch = marks.marks(field)
        guard field.kind != .null else { return isMatch ? "<mark>null</mark>" : Self.quiet("null") }
        let html = text(field.kind == .number ? Self.withoutPadding(field.text) : field.text, isMatch: isMatch)
        // The browser may cut a list before its masked part.
        return field.hasMask && field.kind != .masked ? "\(html) \(Self.masked)" : html
    }

    /// A value on its own lines. Its text is still JSON if the value is.
    ///
    /// - Parameter dropsPadding: Whether the digits of its decimals come from a schema, and not from its producer.
    func document(_ value: String, dropsPadding: Bool) -> (html: String, isJSON: Bool) {
        let document = try? JSONValue(parsing: value, budget: WorkBudget(Self.indentingLimits))
        guard let document, let indented = document.indentedTextIfSmall else { return (marked(value), false) }
        var html = ""
        var rest = indented.unicodeScalars[...]
        while !rest.isEmpty {
            let token = String(Self.takeToken(from: &rest))
            switch token.unicodeScalars.first ?? " " {
            case "\"" where rest.first == ":": html += marked(token)
            case "\"" where token == "\"\(FieldMask.placeholder)\"": html += "\(Self.dots)\(marked(token))</span>"
            case "\"": html += "<span class=\"str\">\(marked(token))</span>"
            case "-", "0"..."9":
                html += "<span class=\"num\">\(marked(dropsPadding ? Self.withoutPadding(token) : token))</span>"
            case "a"..."z": html += "<span class=\"kw\">\(marked(token))</span>"
            default: html += token
            }
        }
        return (html, true)
    }

    /// Takes a string, a number or a word from valid JSON, or else one character.
    private static func takeToken(from rest: inout Substring.UnicodeScalarView) -> Substring.UnicodeScalarView {
        let whole = rest
        switch rest.removeFirst() {
        case "\"":
            while let next = rest.popFirst(), next != "\"" {
                if next == "\\" { _ = rest.popFirst() }
            }
        case "-", "0"..."9", "a"..."z": rest = rest.drop { $0 > " " && $0 != "," && $0 != "]" && $0 != "}" }
        default: break
        }
        return whole[..<rest.startIndex]
    }

    /// A decimal with a large scale ends in zeros, as in `12.500000000`. Two decimal places stay, as for money.
    private static func withoutPadding(_ number: String) -> String {
        guard number.utf8.last == UInt8(ascii: "0"), let point = number.firstIndex(of: ".") else { return number }
        var fraction = number[point...].dropFirst()
        guard fraction.allSatisfy(\.isNumber) else { return number }
        while fraction.count > 2, fraction.last == "0" { fraction.removeLast() }
        return number[...point] + String(fraction)
    }

    private func marked(_ text: String) -> String {
        marks.parts(of: text).enumerated().map { index, part in
            index.isMultiple(of: 2) ? Self.escaped(part) : "<mark>\(Self.escaped(part))</mark>"
        }.joined()
    }
}
