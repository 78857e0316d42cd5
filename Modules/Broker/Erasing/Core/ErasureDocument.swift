// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import FoundationEssentials
package import Metadata
internal import Primitives
internal import Settings
internal import Text
package import WireProtocol

/// An order as it leaves the metadata: for `__erasures`, for a link's target, or for an operator's export.
///
/// - SeeAlso: docs/contributing/formats/erasures.md
package struct ErasureDocument: Codable {
    private struct Topic: Codable {
        var name: String
        var id: String
        var ends: [Int64]
        var lettersOf: [String]
        var subjectField: String?
        var isDerived: Bool?
        var knownEnds: [Int64]?
        var sourceID: String?
        var sharesOffsets: Bool?
        var erasedKeys: String?
    }

    /// An order of version 1 compares raw bytes, and one of version 2 decodes the records.
    private static let (rawVersion, decodingVersion) = (1, 2)
    private static let digitCount = 32
    /// Every dead-letter topic of an order lists the topics that its letters come from: a few in a real order.
    private static let originCountMax = 1_000

    private var version: Int
    private var id: String
    private var topics: [Topic]
    private var subjectField: String
    /// In hexadecimal, because most readers of JSON round large numbers.
    private var key: String
    private var hashes: [String]
    /// In Base64, which keeps the largest order well below the size of a batch.
    private var digests, lowercaseHashes, stampSecrets: String?
    private var reference: String
    private var orderedBy: String
    private var orderedAt: Int64
    private var rootTime: Int64?
    var certificate: String?
    /// The topics with records that the order could not decode. It comes with the certificate of version 2.
    package var unreadTopics: [String]?

    /// Returns nil once the order has lost its subjects.
    package init?(_ order: ErasureOrder) {
        guard let subjects = order.subjects else { return nil }
        version = subjects.decodes ? Self.decodingVersion : Self.rawVersion
        (id, subjectField, reference, orderedBy) = (order.id, order.subjectField, order.reference, order.orderedBy)
        topics = order.scopes.map {
            Topic(
                name: $0.name, id: "\($0.id)", ends: $0.ends.map(\.rawValue), lettersOf: $0.lettersOf,
                subjectField: subjects.decodes ? $0.subjectField : nil, isDerived: $0.isDerived,
                knownEnds: $0.knownEnds?.map(\.rawValue), sourceID: $0.source.map { "\($0.id)" },
                sharesOffsets: $0.source?.sharesOffsets,
                erasedKeys: $0.erasedKeys.map { Base64.encode(ErasedKey.bytes(of: $0).array) })
        }
        (key, hashes) = (Self.digits(of: subjects.key), subjects.hashes.map(Self.digits))
        digests = subjects.digestHashes.map(Self.base64)
        lowercaseHashes = subjects.lowercaseHashes.map(Self.base64)
        stampSecrets = order.stampSecrets.map(Self.base64)
        (orderedAt, rootTime) = (order.orderedAt.rawValue, order.rootTime?.rawValue)
    }

    /// One line of JSON.
    package var text: String {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        do { return String(decoding: try encoder.encode(self), as: UTF8.self) } catch {
            preconditionFailure("erasure \(id) does not encode: \(error)")
        }
    }

    package static func order(in text: String) throws(RPCError) -> ErasureOrder { try read(text).order() }

    static func read(_ text: String) throws(RPCError) -> ErasureDocument {
        guard let document = try? JSONDecoder().decode(Self.self, from: Data(text.utf8)) else {
            throw invalid("it is not a JSON object with the fields of an order")
        }
        return document
    }

    /// The id in a document's text, found without parsing its hashes. A quote within a JSON string is escaped, and the
    /// sorted keys put this one before the topics.
    static func id(in text: String) -> String? {
        guard let key = text.utf8.firstRange(of: #""id":""#.utf8) else { return nil }
        return String(text.utf8[key.upperBound...].prefix { $0 != UInt8(ascii: "\"") })
    }

    func order() throws(RPCError) -> ErasureOrder {
        let decodes = version == Self.decodingVersion
        guard decodes || version == Self.rawVersion else {
            throw Self.invalid("this release does not know version \(version)")
        }
        let field = try Self.field(subjectField, decodes: decodes)
        let numbers = hashes.compactMap(Self.number)
        guard let key = Self.number(key), !hashes.isEmpty, numbers.count == hashes.count else {
            throw Self.invalid("its key and hashes must have \(Self.digitCount) hexadecimal digits each")
        }
        guard numbers.count <= Admin.ErasureStartRequest.subjectCountMax else {
            throw Self.invalid("it has more than \(Admin.ErasureStartRequest.subjectCountMax) subjects")
        }
        let digestHashes = try Self.numbers(inBase64: digests)
        guard digests == nil || digestHashes?.count == numbers.count else {
            throw Self.invalid("its digests must have 16 bytes for each hash")
        }
        var scopes = topics.compactMap { topic in
            TopicID(topic.id).map {
                ErasureScope(name: topic.name, id: $0, ends: topic.ends.map { Offset($0) }, lettersOf: topic.lettersOf)
            }
        }
        guard !topics.isEmpty, scopes.count == topics.count, topics.allSatisfy({ ($0.ends.min() ?? -1) >= 0 }) else {
            throw Self.invalid("each of its topics needs an id and end offsets")
        }
        for (number, topic) in topics.enumerated() {
            scopes[number].isDerived = topic.isDerived == true ? true : nil
            scopes[number].knownEnds = topic.knownEnds?.map { Offset(max(0, $0)) }
            scopes[number].source = topic.sourceID.flatMap { TopicID($0) }.map {
                ErasureScope.Source($0, sharesOffsets: topic.sharesOffsets == true)
            }
            if let text = topic.erasedKeys {
                guard let keys = Base64.decode(text).flatMap({ ErasedKey.list(in: SharedBytes($0)) }) else {
                    throw Self.invalid("its erasedKeys are damaged")
                }
                scopes[number].erasedKeys = keys
            }
            guard decodes, let own = topic.subjectField else { continue }
            scopes[number].subjectField = try Self.field(own, decodes: true)
        }
        let origins = Set(topics.flatMap(\.lettersOf))
        guard Set(topics.map(\.name)).count == topics.count, origins.count <= Self.originCountMax,
            origins.allSatisfy({ TopicName.problem(of: $0) == nil })
        else {
            throw Self.invalid(
                "it repeats a topic, or its lettersOf are not at most \(Self.originCountMax) topic names")
        }
        var order = ErasureOrder(
            id: id.onOneLine, scopes: scopes, subjectField: field,
            subjects: HashedSubjects(
                key: key, hashes: decodes ? numbers : Set(numbers).sorted(), decodes: decodes,
                digestHashes: digestHashes))
        (order.reference, order.orderedBy) = (reference.onOneLine, orderedBy.onOneLine)
        (order.orderedAt, order.rootTime) = (Timestamp(orderedAt), rootTime.map { Timestamp($0) })
        order.subjects?.lowercaseHashes = try Self.numbers(inBase64: lowercaseHashes)
        order.stampSecrets = try Self.numbers(inBase64: stampSecrets)
        guard order.erasedKeyCount <= ErasedKey.countMax else { throw Self.invalid("it has too many erasedKeys") }
        return order
    }

    private static func field(_ text: String, decodes: Bool) throws(RPCError) -> String {
        switch ErasureSubject.read(text) {
        case nil, .unnamed: throw invalid("its subjectField is not key, header:NAME or field:PATH")
        case .field where !decodes: throw invalid("version \(rawVersion) has no subjectField field:PATH")
        case let field?: return "\(field)"
        }
    }

    private static func base64(_ numbers: [UInt128]) -> String { Base64.encode(SubjectHash.bytes(of: numbers).array) }

    private static func numbers(inBase64 text: String?) throws(RPCError) -> [UInt128]? {
        guard let text else { return nil }
        guard let numbers = Base64.decode(text).flatMap({ SubjectHash.numbers(in: SharedBytes($0)) }),
            numbers.count <= Admin.ErasureStartRequest.subjectCountMax
        else { throw invalid("its digests and other lists in Base64 must have 16 bytes for each hash") }
        return numbers
    }

    private static func digits(of number: UInt128) -> String {
        let digits = String(number, radix: 16)
        return String(repeating: "0", count: digitCount - digits.utf8.count) + digits
    }

    private static func number(_ digits: String) -> UInt128? {
        digits.utf8.count == digitCount ? UInt128(digits, radix: 16) : nil
    }

    private static func invalid(_ reason: String) -> RPCError {
        RPCError(
            .invalidRequest, "the order cannot be read: \(reason)",
            remedy: "Pass a line of 'myelin erase export' unchanged.")
    }
}

extension String {
    /// Without control characters, so that text from elsewhere cannot forge a line of a certificate.
    var onOneLine: String {
        let breaks: [Unicode.GeneralCategory] = [.control, .lineSeparator, .paragraphSeparator]
        return String(
            UnicodeScalarView(unicodeScalars.map { breaks.contains($0.properties.generalCategory) ? " " : $0 }))
    }
}
