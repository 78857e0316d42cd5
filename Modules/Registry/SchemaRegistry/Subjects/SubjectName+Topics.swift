// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension RecordPart {
    /// The subject under the topic name strategy, which is the default of all serializers.
    public func subject(of topic: String) -> SubjectName { SubjectName("\(topic)-\(rawValue)") }
}

extension SubjectName {
    /// Whether it names the keys or the values of a topic under the topic name strategy.
    package var isOfRecordPart: Bool { RecordPart.allCases.contains { $0.subject(of: topic()).name == name } }

    /// The topic whose access rules apply to this subject: `orders` for `orders-value` and `orders-key`.
    ///
    /// Any other subject counts as a topic of its own name, which need not exist, so that prefixed rules cover it.
    /// - Parameter exists: With it, `orders-com.example.Order` belongs to `orders` too if there is such a topic.
    public func topic(where exists: (String) -> Bool = { _ in false }) -> String {
        let name = name
        guard let hyphen = name.utf8.lastIndex(of: UInt8(ascii: "-")) else { return name }
        let (topic, rest) = (Substring(name.utf8[..<hyphen]), Substring(name.utf8[hyphen...].dropFirst()))
        return RecordPart(rawValue: String(rest)) != nil || exists(String(topic)) ? String(topic) : name
    }

    /// Whether its name connects it with the keys of a topic, as `orders-key` and `orders-com.example.Id` do.
    ///
    /// - Parameter topics: The topic, and those whose records it holds.
    package func describesKeys(ofAny topics: [String]) -> Bool {
        let owner = topic { _ in true }
        guard owner != name, name != RecordPart.value.subject(of: owner).name else { return false }
        // A link puts its prefix before the name of a mirror, and the source's subjects into a context.
        return topics.contains { $0 == owner || context != .default && $0.hasSuffix(".\(owner)") }
    }
}
