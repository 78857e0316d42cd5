// SPDX-License-Identifier: Apache-2.0

/// The names and the documentation of the fields in a topic's latest schemas, by which the search finds the topic.
///
/// A job copies them from the registry, which remains the only source of schemas.
public struct TopicFields: Row, Equatable {
    public static let kind = "topic-fields"
    private static let nameCountMax = 1_000
    private static let documentationLengthMax = 300
    /// A search reads the documentation of each of its hits.
    private static let documentationByteCountMax = 16_384

    /// That of the `OwnedTopic`.
    public var id: String
    public var environment: String
    /// The registry's ids of the schemas that the names are from, ascending.
    public var schemas: [Int32]
    /// The masks under which the names were read; nil if there were none.
    public var masks: [String]?
    /// Sorted.
    public var names: [String]
    /// The later words of the names in camel case, which the search would not find by themselves.
    public var parts: [String]
    /// The beginning of what the schemas say of a field, by its name. Nil in a row from before it was searched.
    public var documentation: [String: String]?

    /// - Parameter documentation: That of a field which is not among `names` is left out.
    public init(
        of topic: String, in environment: String, schemas: [Int32], names: Set<String>,
        documentation: [String: String] = [:]
    ) {
        (id, self.environment, self.schemas) = (OwnedTopic.id(environment, topic), environment, schemas)
        self.names = Array(names.filter { $0.utf8.count <= 200 }.sorted().prefix(Self.nameCountMax))
        parts = Set(self.names.flatMap(Self.laterWords)).sorted()
        var (kept, byteCount) = ([String: String](), 0)
        for name in self.names {
            // The index reads the stored JSON, in which an escaped line break would join the next word.
            let text = String(documentation[name, default: ""].unicodeScalars.prefix(Self.documentationLengthMax))
                .split(whereSeparator: \.isWhitespace).joined(separator: " ")
            byteCount += text.utf8.count
            if !text.isEmpty, byteCount <= Self.documentationByteCountMax { kept[name] = text }
        }
        self.documentation = kept
    }

    /// The names that have a word which begins with one of `words`. If there are none, the first few whose
    /// documentation has the longest of `words`.
    public func names(matching words: [String]) -> [String] {
        let named = names.filter { name in
            (TopicSearch.words(of: name) + Self.laterWords(of: name)).contains { words.contains(where: $0.hasPrefix) }
        }
        guard named.isEmpty, let documentation, let word = words.max(by: { $0.count < $1.count }) else { return named }
        var documented: [String] = []
        for name in names where documented.count < 3 {
            if TopicSearch.words(of: documentation[name] ?? "").contains(where: { $0.hasPrefix(word) }) {
                documented.append(name)
            }
        }
        return documented
    }

    /// `customerPostCode` gives `postcode` and `code`.
    private static func laterWords(of name: String) -> [String] {
        zip(name, name.indices.dropFirst()).filter { $0.isLowercase && name[$1].isUppercase }
            .map { name[$1...].lowercased() }
    }
}

/// What a person has typed to find a topic.
public struct TopicSearch: Sendable {
    /// Each word costs a query.
    private static let wordCountMax = 8

    /// In small letters. A topic has to match each of them.
    public let words: [String]

    public init(_ text: String) { words = Array(Self.words(of: text).prefix(Self.wordCountMax)) }

    /// Whether there are words, and each begins a word of `text`.
    public func matches(_ text: String) -> Bool {
        let found = Self.words(of: text)
        return !words.isEmpty && words.allSatisfy { word in found.contains { $0.hasPrefix(word) } }
    }

    /// The classification whose tag `word` is a part of. "data" stands for one only beside "personal".
    public func classification(namedBy word: String) -> OwnedTopic.Classification? {
        OwnedTopic.Classification.allCases.first {
            words.contains($0.rawValue) && Self.words(of: $0.tag).contains(word)
        }
    }

    fileprivate static func words(of text: String) -> [String] {
        text.lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
    }
}
