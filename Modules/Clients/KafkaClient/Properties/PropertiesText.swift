// SPDX-License-Identifier: Apache-2.0

/// Reads the lines of a Java properties file, which librdkafka's files are a subset of.
enum PropertiesText {
    /// The values by their names in lower case. Of two lines with one name, the later one counts.
    ///
    /// - Parameter verbatim: The names whose backslashes are no escapes, because only librdkafka knows them.
    static func values(of text: String, verbatim: Set<String>) -> [String: String] {
        var values: [String: String] = [:]
        var lines = text.split(separator: "\n", omittingEmptySubsequences: false)[...]
        while var line = lines.popFirst()?.drop(while: \.isWhitespace) {
            guard let first = line.first, first != "#", first != "!" else { continue }
            let name = line.prefix { $0 != "=" && $0 != ":" && !$0.isWhitespace }
            let key = name.lowercased()
            line = line[name.endIndex...].drop(while: \.isWhitespace)
            if line.first == "=" || line.first == ":" { line = line.dropFirst().drop(while: \.isWhitespace) }
            var value = String(line.withoutTrailingBlanks)
            while !verbatim.contains(key), !value.reversed().prefix(while: { $0 == "\\" }).count.isMultiple(of: 2) {
                value.removeLast()
                value += lines.popFirst()?.drop(while: \.isWhitespace).withoutTrailingBlanks ?? ""
            }
            values[key] = verbatim.contains(key) ? value : unescaped(value)
        }
        return values
    }

    private static func unescaped(_ text: String) -> String {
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
    static func options(ofJAAS text: String) -> [(name: String, value: String)] {
        var (options, name, rest) = ([(name: String, value: String)](), ""[...], text[...])
        while let first = rest.first, first != ";" {
            if first.isWhitespace {
                rest = rest.dropFirst()
            } else if rest.hasPrefix("//") {
                rest = rest.drop { !$0.isNewline }
            } else if rest.hasPrefix("/*") {
                rest = rest.dropFirst(2).firstRange(of: "*/").map { rest[$0.upperBound...] } ?? ""
            } else if first == "=" {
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
    static func hasPlaceholder(_ value: String) -> Bool {
        value.hasPrefix("${") && value.hasSuffix("}")
            || ["file", "env", "dir", "directory"].contains { value.contains("${\($0):") }
    }

    /// Puts the line breaks back into PEM text, which loses them when a file continues its lines with backslashes.
    static func pem(_ text: String) -> String {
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
