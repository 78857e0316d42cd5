// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Synchronization
internal import WireProtocol

/// Limits for the lists of a request in which a few bytes cost much work, such as the description of a large topic.
enum RequestLimits {
    /// Twice the groups that can have settings. Descriptions of more would not fit into a response.
    static let nameCountMax = 20_000
    /// A response has an entry for each repeat, so a few are harmless and stay allowed.
    private static let repeatCountMax = 100

    static func requireSome(_ items: [some Any], _ noun: String) throws(RPCError) {
        guard items.isEmpty else { return }
        throw RPCError(.invalidRequest, "the request names no \(noun)", remedy: "Name at least one.")
    }

    static func check(_ names: [some Hashable], _ noun: String) throws(RPCError) {
        if let refusal = refusal(ofNames: names, noun) { throw RPCError(refusal) }
        try checkRepeats(names, noun)
    }

    /// Repeats do not count, because Kafka's port answers each name once.
    static func refusal(ofNames names: [some Hashable], _ noun: String) -> AdminRefusal? {
        guard names.count > nameCountMax, Set(names).count > nameCountMax else { return nil }
        return AdminRefusal(
            .invalidRequest, "the request has more than \(nameCountMax) \(noun)s", remedy: "Send several requests.")
    }

    /// Only unknown topics count, because programs name all topics of a cluster in one request.
    static func check(topics: [String], in image: MetadataImage) throws(RPCError) {
        if topics.count > nameCountMax { try check(topics.filter { image.topic(named: $0) == nil }, "unknown topic") }
        try checkRepeats(topics, "topic")
    }

    static func check(prefixes: [String]) throws(RPCError) {
        guard prefixes.count > Admin.prefixCountMax else { return }
        throw RPCError(
            .invalidRequest, "the request has more than \(Admin.prefixCountMax) prefixes",
            remedy: "Send several requests.")
    }

    static func checkRepeats(_ names: [some Hashable], _ noun: String) throws(RPCError) {
        guard names.count - Set(names).count > repeatCountMax else { return }
        throw RPCError(
            .invalidRequest, "the request repeats more than \(repeatCountMax) \(noun)s",
            remedy: "Send several requests, and name each \(noun) once.")
    }
}

/// Counts the "Did you mean" of one request. Each compares a name with all known ones, so only the first few get one.
final class Suggestions: Sendable {
    @TaskLocal static var ofRequest: Suggestions?

    private static let countMax = 10
    private let count = Atomic(0)

    static func nearest(to name: String, among known: @autoclosure () -> [String]) -> String? {
        let usedCount = ofRequest?.count.add(1, ordering: .relaxed).oldValue ?? 0
        return usedCount < countMax ? Spelling.nearest(to: name, among: known()) : nil
    }
}
