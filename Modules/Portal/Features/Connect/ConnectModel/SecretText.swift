// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// A text in which parts are marked as hidden. Every search sees the original, so overlapping secrets are all found.
struct SecretText: CustomStringConvertible {
    private static let blanks = Set(" \t\r\n".utf8)
    private static let quotes = Set("\"'".utf8)
    private static let valueEnds = blanks.union("&;,".utf8)
    /// Bounds the look back from each separator.
    private static let nameByteCountMax = 40

    private let bytes: [UInt8]
    /// The end of the longest hidden part that begins at each position.
    private var hiddenEnds: [Int: Int] = [:]

    init(_ text: String) { bytes = Array(text.utf8) }

    /// Whether it is just a reference to a config provider, which is no secret.
    var isVariable: Bool { isVariable(bytes.indices) }

    var description: String {
        var shown: [UInt8] = []
        var position = 0
        for (start, end) in hiddenEnds.sorted(by: <) {
            if start > position || shown.isEmpty { shown += bytes[position..<start] + ConnectorSecrets.hidden.utf8 }
            position = max(position, end)
        }
        return String(decoding: shown + bytes[position...], as: UTF8.self)
    }

    mutating func hide(_ value: [UInt8], asWord: Bool) {
        for range in bytes.ranges(of: value)
        where !asWord || !isInWord(range.lowerBound - 1) && !isInWord(range.upperBound) {
            hide(range)
        }
    }

    /// Hides the passwords in URIs, and the values of parameters such as `password=…`.
    ///
    /// - Parameter isSetting: A setting's quoting is unknown, so all that follows such a parameter is hidden too.
    /// - Returns: The secrets that were found.
    @discardableResult
    mutating func hideCredentials(isSetting: Bool) -> [[UInt8]] {
        var found: [[UInt8]] = []
        var position = 0
        while let mark = bytes[position...].firstIndex(where: { $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: "=") }) {
            position = mark + 1
            if let range = password(inURIAt: mark, isSetting: isSetting), !isVariable(range) {
                hide(range)
                let password = Array(bytes[range])
                found += [password, SharedBytes(password).percentDecoded?.array ?? password]
            } else if let range = secret(ofParameterAt: mark, isSetting: isSetting), !isVariable(range) {
                hide(isSetting ? range.lowerBound..<bytes.count : range)
                found.append(Array(bytes[range]))
                position = range.upperBound
            }
        }
        return found.filter { !$0.isEmpty }
    }

    private mutating func hide(_ range: Range<Int>) {
        guard !range.isEmpty else { return }
        hiddenEnds[range.lowerBound] = max(range.upperBound, hiddenEnds[range.lowerBound] ?? 0)
    }

    /// Finds it in `://user:password@`, `://token@` and Oracle's `:thin:user/password@`.
    private func password(inURIAt mark: Int, isSetting: Bool) -> Range<Int>? {
        guard let opening = ["://", ":thin:"].first(where: { bytes[mark...].starts(with: $0.utf8) }) else { return nil }
        var rest = bytes[(mark + opening.utf8.count)...]
        if let next = rest.firstRange(of: "://".utf8) { rest = rest[..<next.lowerBound] }
        if !isSetting { rest = rest.prefix { !Self.blanks.contains($0) } }
        // People leave `@` and `/` unescaped in passwords, so the last `@` counts.
        guard let end = rest.lastIndex(of: UInt8(ascii: "@")) else { return nil }
        let separator = rest[..<end].firstIndex(of: UInt8(ascii: opening == "://" ? ":" : "/"))
        return (separator.map { $0 + 1 } ?? rest.startIndex)..<end
    }

    private func secret(ofParameterAt mark: Int, isSetting: Bool) -> Range<Int>? {
        let before = bytes[..<mark].suffix(Self.nameByteCountMax)
        let name = before[(before.lastIndex(where: "@/:=&;".utf8.contains) ?? before.startIndex)...]
        // In prose, as in "bad password: it is too short", a colon brings no value.
        guard isSetting || bytes[mark] == UInt8(ascii: "=") || name.last.map(Self.quotes.contains) == true,
            ConnectorSecrets.isSecret(String(decoding: name, as: UTF8.self))
        else { return nil }
        var value = bytes[(mark + 1)...].drop { $0 == UInt8(ascii: " ") }
        var ends = Self.valueEnds
        if let first = value.first, Self.quotes.contains(first) || first == UInt8(ascii: "{") {
            ends = [Self.quotes.contains(first) ? first : UInt8(ascii: "}")]
            value = value.dropFirst()
        }
        for scheme in ["Bearer ", "Basic "] { value = value.trimmingPrefix(scheme.utf8) }
        return value.prefix { !ends.contains($0) }.indices
    }

    private func isVariable(_ range: Range<Int>) -> Bool {
        guard bytes[range].first == UInt8(ascii: "$") else { return false }
        let text = String(decoding: bytes[range], as: UTF8.self)
        return ConnectorPolicy.references(in: text).map { "${\($0)}" } == [text]
    }

    private func isInWord(_ index: Int) -> Bool {
        guard bytes.indices.contains(index) else { return false }
        return (0x30...0x39).contains(bytes[index]) || (0x61...0x7A).contains(bytes[index] | 0x20)
    }
}
