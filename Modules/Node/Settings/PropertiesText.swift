// SPDX-License-Identifier: Apache-2.0

/// Reads the lines of a Java properties file, which librdkafka's files are a subset of.
package enum PropertiesText {
    /// The values of a client's file by their names in lower case. Of two lines with one name, the later one counts.
    /// Blanks at the end of a line are dropped, even after a backslash.
    package static func values(of text: String, verbatim: Set<String>) -> [String: String] {
        let lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(\.withoutTrailingBlanks)
        let all = entries(of: lines.joined(separator: "\n"), verbatim: verbatim)
        return Dictionary(all.map { ($0.name.lowercased(), $0.value) }) { $1 }
    }

    /// The entries as `java.util.Properties` reads them, each with its first line, counted from 1.
    ///
    /// - Parameter verbatim: The names whose backslashes are no escapes, because only librdkafka knows them.
    package static func entries(
        of text: String, verbatim: Set<String> = []
    ) -> [(name: String, value: String, line: Int)] {
        var entries: [(name: String, value: String, line: Int)] = []
        var lines = text.split(omittingEmptySubsequences: false) { $0 == "\n" || $0 == "\r" || $0 == "\r\n" }[...]
        while var part = lines.popFirst()?.drop(while: \.isWhitespace) {
            guard let first = part.first, first != "#", first != "!" else { continue }
            let number = lines.startIndex
            let isVerbatim = verbatim.contains(halves(of: part).name.lowercased())
            var line = ""
            while !isVerbatim, !part.reversed().prefix(while: { $0 == "\\" }).count.isMultiple(of: 2) {
                line += part.dropLast()
                part = lines.popFirst()?.drop(while: \.isWhitespace) ?? ""
            }
            line += part
            let (name, value) = halves(of: line[...])
            entries.append((unescaped(name), isVerbatim ? value : unescaped(value), number))
        }
        return entries
    }

    /// Splits a line at the first `=`, `:` or blank that no backslash escapes.
    private static func halves(of line: Substring) -> (name: String, value: String) {
        var rest = line
        while let letter = rest.first, letter != "=", letter != ":", !letter.isWhitespace {
            rest = rest.dropFirst(letter == "\\" ? 2 : 1)
        }
        let name = line[..<rest.startIndex]
        rest = rest.drop(while: \.isWhitespace)
        if rest.first == "=" || rest.first == ":" { rest = rest.dropFirst().drop(while: \.isWhitespace) }
        return (String(name), String(rest))
    }

    package static func unescaped(_ text: String) -> String {
        var (rest, units) = (Array(text.utf16)[...], [UInt16]())
        while let unit = rest.popFirst() {
            guard unit == UInt16(UInt8(ascii: "\\")), let next = rest.popFirst() else {
                units.append(unit)
                continue
            }
            let digits = String(decoding: rest.prefix(4), as: UTF16.self)
            switch Unicode.Scalar(next) {
            case "n": units += "\n".utf16
            case "r": units += "\r".utf16
            case "t": units += "\t".utf16
            case "f": units += "\u{c}".utf16
            case "u" where digits.count == 4 && digits.allSatisfy(\.isHexDigit):
                units.append(UInt16(digits, radix: 16) ?? 0)
                rest = rest.dropFirst(4)
            default: units.append(next)
            }
        }
        return String(decoding: units, as: UTF16.self)
    }

    /// The options of a JAAS login module, by their names as written: `Module required username="a" password='b';`.
    /// Comments and all that follows the semicolon are skipped.
    package static func options(ofJAAS text: String) -> [(name: String, value: String)] {
        var rest = text[...]
        return options(takenFrom: &rest)
    }

    /// The next letter of JAAS text, after the blanks and comments before it have been dropped.
    package static func nextLetter(ofJAAS rest: inout Substring) -> Character? {
        while true {
            rest = rest.drop(while: \.isWhitespace)
            if rest.hasPrefix("//") {
                rest = rest.drop { !$0.isNewline }
            } else if rest.hasPrefix("/*") {
                rest = rest.dropFirst(2).firstRange(of: "*/").map { rest[$0.upperBound...] } ?? ""
            } else {
                return rest.first
            }
        }
    }

    /// The options of the JAAS module at the start of `rest`, which is left at the module's semicolon.
    package static func options(takenFrom rest: inout Substring) -> [(name: String, value: String)] {
        var options: [(name: String, value: String)] = []
        var name = ""[...]
        while let first = nextLetter(ofJAAS: &rest), first != ";" {
            if first == "=" {
                rest = rest.dropFirst().drop(while: \.isWhitespace)
                options.append((String(name), value(takenFrom: &rest)))
            } else {
                name = rest[..<(rest.dropFirst().firstIndex { "=;/".contains($0) || $0.isWhitespace } ?? rest.endIndex)]
                rest = rest[name.endIndex...]
            }
        }
        return options
    }

    private static func value(takenFrom rest: inout Substring) -> String {
        guard let quote = rest.first, quote == "\"" || quote == "'" else {
            let word = rest.prefix { $0 != ";" && !$0.isWhitespace }
            rest = rest[word.endIndex...]
            return String(word)
        }
        var value = ""
        rest = rest.dropFirst()
        while let letter = rest.popFirst(), letter != quote {
            value.append(letter == "\\" ? rest.popFirst() ?? letter : letter)
        }
        return value
    }

    /// Whether a config provider, a framework or a deployment tool was meant to fill in the value. A password may
    /// contain `${`, so only a whole value counts, or a part that names one of Kafka's providers.
    package static func hasPlaceholder(_ value: String) -> Bool {
        value.hasPrefix("${") && value.hasSuffix("}")
            || ["file", "env", "dir", "directory"].contains { value.contains("${\($0):") }
    }

    /// Puts the line breaks back into PEM text, which loses them when a file continues its lines with backslashes.
    package static func pem(_ text: String) -> String {
        text.split(separator: "-----").map { part in
            if part.hasPrefix("BEGIN ") || part.hasPrefix("END ") { return "-----\(part)-----\n" }
            // The headers of a key in OpenSSL's old encrypted form need their own lines, so such text stays as it is.
            if part.contains(":") { return String(part.drop(while: \.isWhitespace)) }
            let letters = Array(part.filter { !$0.isWhitespace })
            return stride(from: 0, to: letters.count, by: 64).map { String(letters[$0...].prefix(64)) + "\n" }.joined()
        }.joined()
    }
}

extension Substring {
    fileprivate var withoutTrailingBlanks: Substring { dropLast(reversed().prefix(while: \.isWhitespace).count) }
}
