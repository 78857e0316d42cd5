// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import RegistryClient
internal import SchemaRegistry
internal import Settings
internal import Tenancy
internal import Text

/// A topic that is to get records of another one, and what those records have to be like.
///
/// - SeeAlso: docs/reference/copies.md
struct Destination: Sendable {
    /// A record to send, and the one of the source from which it is made.
    struct Item: Sendable {
        let seen: SeenRecord
        var record: Record
        /// Nil for the partition of the key's hash.
        var partition: Int32?
    }

    private static let contextSetting = TopicSetting.schemaContext.name

    let source, topic: OwnedTopic
    let sourceFacts, facts: LiveTopic
    /// The kind of edge that the records make; nil if they stay in their topic.
    let kind: CopyOrigin.Kind?
    /// The tenant with whose right they are written.
    let sender: String
    /// The erasures of the source from before its records were read.
    let erasures: Set<String>
    /// Whether the topic's team may have the values of the source's masked fields.
    var getsMaskedValues = true
    /// The versions of the two topics' subjects, oldest first.
    var sourceSchemas: [RecordPart: [SchemaVersion]] = [:], schemas: [RecordPart: [SchemaVersion]] = [:]
    /// Nil unless the brokers validate the topic's records.
    var judge: RecordJudge?
    /// The entry that the topic's `myelin.copy.of` still lacks.
    var missingEdge: CopyOrigin?

    /// What the first record changes about the topic.
    var effects: [String] {
        guard missingEdge != nil else { return [] }
        let gains = topic.protection.weakenings(from: source.protection).map(\.description)
        return [
            "\(topic.name) becomes a copy of \(source.name), whose masks, residency and erasures reach it from then on."
        ] + (gains.isEmpty ? [] : ["It gets \(listing(gains))."])
    }

    /// Refuses a topic whose settings would change the records, or keep erasures from finding them.
    func checkSettings() throws(TenancyRefusal) {
        if kind == .headers, facts.isCompacted {
            throw refusal("is compacted, which would drop dead letters. Choose another topic")
        }
        guard kind == .copied else { return }
        guard !source.origins.contains(where: { $0.kind.isDeadLetters && $0.topic == topic.name }) else {
            throw refusal("is where these dead letters come from. Use 'Send again' or 'myelin dead-letter resend'")
        }
        // An erasure reads all of a copy by the copy's subject, also the records that it has from elsewhere.
        let (own, inherited) = (topic.protection.subject, source.protection.subject)
        guard own == inherited || own == .unnamed && facts.recordCount == 0 else {
            throw refusal(
                "does not have the same \(Protection.subjectName) as '\(source.name)', so an erasure would miss the "
                    + "copies or remove other records. Give both the same, or copy to a new topic")
        }
    }

    /// Why the topic cannot take a record, as the rest of a sentence about the topic; nil if it can.
    ///
    /// - Parameter seen: The record of the source from which `record` is made.
    func obstacle(to record: Record, from seen: SeenRecord, at now: Timestamp) -> String? {
        if kind != nil, seen.hasMasks, !getsMaskedValues { return Self.maskedValuesObstacle(source, topic.tenant) }
        if kind != nil, case .unknownColumn? = seen.failure {
            return "could show a column that the masks of '\(source.name)' hide until its review. Try again later"
        }
        if record.key == nil, facts.isCompacted { return "is compacted, and takes no record without a key" }
        if record.timestamp == seen.timestamp, facts.settings["message.timestamp.type"] == "LogAppendTime" {
            return "would replace the time. Set its message.timestamp.type to CreateTime"
        }
        if let kept = facts.retentionMilliseconds, record.timestamp.rawValue >= 0,
            record.timestamp < now.advanced(byMilliseconds: -kept)
        {
            return "would delete the record at once, because it keeps records for "
                + "\(Wording.duration(milliseconds: kept)). Raise its retention.ms, or choose later records"
        }
        guard kind == .copied else { return nil }
        return RecordPart.allCases.lazy.compactMap { schemaObstacle(to: $0, of: record, from: seen) }.first
    }

    static func maskedValuesObstacle(_ source: OwnedTopic, _ team: String) -> String {
        "would give the applications of '\(team)' the masked values of '\(source.name)'. Request full access "
            + "for one of them, or choose a topic of '\(source.tenant)'"
    }

    private func schemaObstacle(to part: RecordPart, of record: Record, from seen: SeenRecord) -> String? {
        guard let tagged = TaggedPart(part, of: record) else { return nil }
        let (own, theirs) = (schemas[part] ?? [], sourceSchemas[part] ?? [])
        let subject = part.subject(of: topic.name)
        let isEncoded = part == .key ? !theirs.isEmpty : ["avro", "protobuf", "json"].contains(seen.format)
        guard let tag = tagged.tag else {
            // Without an id, only the latest version of the topic's own subject says what the bytes mean.
            let needsSchema =
                own.last.map { $0.definition.format != .json } ?? (isEncoded && seen.format != "json" && part == .value)
            guard needsSchema, own.last?.guid != theirs.last?.guid else { return nil }
            return
                "could not be read, because the \(part.rawValue) names no schema, and '\(subject)' does not have the "
                + "latest schema of the source. Give both topics the same schema"
        }
        if isEncoded, facts.settings[Self.contextSetting] != sourceFacts.settings[Self.contextSetting] {
            return "has another \(Self.contextSetting), in which the id of the schema means something else"
        }
        guard !own.isEmpty, !own.contains(where: { tag == .id($0.id) || tag == .guid($0.guid) }) else { return nil }
        return "has readers that expect a version of '\(subject)', and the \(part.rawValue) has another schema. "
            + "Register that schema there, or copy to a topic without one"
    }

    func refusal(_ obstacle: String) -> TenancyRefusal { .conflict(.protected, "topic '\(topic.name)' \(obstacle)") }

    /// The versions of a topic's own subjects.
    static func schemas(of topic: String, _ facts: LiveTopic, in client: RegistryClient) async throws
        -> [RecordPart: [SchemaVersion]]
    {
        let setting = facts.settings[contextSetting] ?? "default"
        let context = setting == "default" ? .default : ContextName(setting)
        var schemas: [RecordPart: [SchemaVersion]] = [:]
        for part in RecordPart.allCases {
            schemas[part] = try await client.versions(of: SubjectName(part.subject(of: topic).rawValue, in: context))
        }
        return schemas
    }
}
