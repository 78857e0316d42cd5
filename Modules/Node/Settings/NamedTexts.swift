// SPDX-License-Identifier: Apache-2.0

internal import Text

/// A comma-separated list of `NAME=TEXT`, in which a name may repeat.
public struct NamedTexts: SettingReadable, Hashable {
    /// The names in order of first occurrence.
    public let names: [String]
    private let texts: [String: [String]]

    /// nil when an element has no name or no text.
    init?(parsing elements: [String]) {
        var names: [String] = []
        var texts: [String: [String]] = [:]
        for element in elements {
            let parts = element.split(separator: "=", maxSplits: 1).map(String.init)
            guard parts.count == 2, !element.hasPrefix("=") else { return nil }
            if texts[parts[0]] == nil { names.append(parts[0]) }
            texts[parts[0], default: []].append(parts[1])
        }
        self.names = names
        self.texts = texts
    }

    private init(pairs: [(name: String, text: String)]) {
        var seen: Set<String> = []
        names = pairs.map(\.name).filter { seen.insert($0).inserted }
        texts = Dictionary(pairs.map { ($0.name, [$0.text]) }, uniquingKeysWith: +)
    }

    /// The same list without spaces around each `=`.
    var trimmed: NamedTexts {
        NamedTexts(pairs: names.flatMap { name in self[name].map { (name.trimmingSpaces, $0.trimmingSpaces) } })
    }

    public subscript(name: String) -> [String] { texts[name] ?? [] }

    public static func read(_ text: String?) -> NamedTexts? { text.flatMap { NamedTexts(parsing: .split($0)) } }
}
