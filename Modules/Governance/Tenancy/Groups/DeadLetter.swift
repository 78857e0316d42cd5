// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// What the headers of a dead letter say about the record that failed.
///
/// Any writer of the dead-letter topic can set these headers, so they prove nothing.
/// - SeeAlso: docs/guides/consumer-groups.md
package struct DeadLetter: Hashable, Sendable {
    /// The software that wrote the letter. Each names its headers in its own way.
    package enum Convention: String, CaseIterable, Sendable {
        case myelin, connect, streams, spring, share

        package var headerPrefix: String {
            switch self {
            case .myelin: "myelin.dead.letter."
            case .connect: "__connect.errors."
            case .streams: "__streams.errors."
            case .spring: "kafka_dlt-"
            case .share: "__dlq.errors."
            }
        }

        /// What follows the prefix in the names of the headers. Of several names, the first that is present counts.
        fileprivate var names: (origin: String, error: [String], reason: String, consumer: String?) {
            switch self {
            case .myelin: ("", ["error"], "reason", nil)
            case .connect: ("", ["exception.class.name"], "exception.message", "connector.name")
            case .streams: ("", ["exception"], "message", nil)
            case .spring:
                (
                    "original-", ["exception-cause-fqcn", "exception-fqcn"], "exception-message",
                    "original-consumer-group"
                )
            case .share: ("", [], "message", "group")
            }
        }
    }

    /// The header of a record that was sent again. It says where its letter is.
    package static let resentHeader = "myelin.resent.from"
    /// The headers that name a letter's original topic.
    package static let originHeaders = OriginHeader.names
    private static let textLengthMax = 500

    package let convention: Convention
    /// Where the record was.
    package let topic: String
    package let partition: Int32?
    package let offset: Int64?
    /// The class of the exception, or another short name of the failure.
    package private(set) var error: String?
    package private(set) var reason: String?
    /// The consumer group or the connector that failed.
    package private(set) var consumer: String?
    /// False if a broker has diverted the record as invalid, so that the original topic has never had it.
    package let wasStored: Bool

    /// Nil if no header names an original topic. A record that failed several times has the headers of each failure,
    /// and the last ones count.
    package init?(headers: [(name: String, value: [UInt8])]) {
        let found = headers.reversed().lazy.compactMap { header in
            Convention.allCases.first { header.name == "\($0.headerPrefix)\($0.names.origin)topic" }
        }
        guard let convention = found.first else { return nil }
        let names = convention.names
        func bytes(_ name: String) -> [UInt8]? { headers.last { $0.name == convention.headerPrefix + name }?.value }
        func text(_ name: String) -> String? {
            bytes(name).flatMap {
                $0.isEmpty ? nil : String(String(decoding: $0, as: UTF8.self).prefix(Self.textLengthMax))
            }
        }
        func number(_ name: String, byteCount: Int) -> Int64? {
            // Spring writes numbers as big-endian bytes, and the others as text.
            guard convention == .spring else { return text(name).flatMap { Int64($0) } }
            return bytes(name).flatMap { $0.count == byteCount ? $0.reduce(0) { $0 << 8 | Int64($1) } : nil }
        }
        guard let topic = text("\(names.origin)topic") else { return nil }
        (self.convention, self.topic) = (convention, topic)
        partition = number("\(names.origin)partition", byteCount: 4).flatMap { $0 < 0 ? nil : Int32(exactly: $0) }
        offset = number("\(names.origin)offset", byteCount: 8).flatMap { $0 < 0 ? nil : $0 }
        wasStored = convention != .myelin || bytes("offset") != nil || bytes("timestamp") == nil
        (error, reason) = (names.error.lazy.compactMap(text).first, text(names.reason))
        consumer = names.consumer.flatMap(text)
    }

    /// The letter for a topic with masked fields. The message of an exception often quotes the record, in a form that
    /// no mask can follow, so it is hidden whole. An error stays if it looks like the name of a class.
    package var masked: DeadLetter {
        var letter = self
        letter.reason = reason.map { _ in FieldMask.placeholder }
        let isName = error?.allSatisfy { $0.isLetter || $0.isNumber || "._$".contains($0) }
        if isName == false { letter.error = FieldMask.placeholder }
        return letter
    }

    /// Whether a header has the message or the stack trace of a failure, which may quote the record.
    package static func mayQuoteRecord(header name: String) -> Bool {
        isAdded(header: name) && ["message", "reason", "stacktrace"].contains(where: name.hasSuffix)
    }

    /// Whether a header was added to a record when it became a dead letter.
    package static func isAdded(header name: String) -> Bool {
        Convention.allCases.contains { name.hasPrefix($0.headerPrefix) }
    }

    /// Whether a topic is named as people and frameworks name dead-letter topics: `orders.DLT`, `dlq-orders`.
    package static func isUsualName(_ topic: String) -> Bool {
        let words = topic.lowercased().split(whereSeparator: ".-_".contains).dropFirst()
        return words.contains { ["dlt", "dlq", "dead", "deadletter", "deadletters"].contains($0) }
    }
}
