// SPDX-License-Identifier: Apache-2.0

internal import Text

/// Settings of topics that say how records are read, and checked against the schema registry (docs/guides/schemas.md).
let schemaValidationSettings: [TopicSetting] = [
    .keySchemaValidation, .valueSchemaValidation, .keySubjectStrategy, .valueSubjectStrategy, .schemaContext,
    .schemaValidation, .deadLetterTopic, .keyFormat, .isAggregate, .isAggregateLoading,
]

extension TopicSetting {
    public static let keySchemaValidation = TopicKey<Bool>(
        "confluent.key.schema.validation", .boolean, default: "false", link: .validation,
        meaning: "Whether keys must name a schema that is registered under their subject.")
    public static let valueSchemaValidation = TopicKey<Bool>(
        "confluent.value.schema.validation", .boolean, default: "false", link: .validation,
        meaning: "Whether values must name a schema that is registered under their subject.")
    public static let keySubjectStrategy = TopicKey<SubjectStrategyChoice>(
        "confluent.key.subject.name.strategy", .string, default: SubjectStrategyChoice.topicName.className,
        SubjectStrategyChoice.allowedValues, link: .validation,
        meaning: "How the subject of a key's schema is named.")
    public static let valueSubjectStrategy = TopicKey<SubjectStrategyChoice>(
        "confluent.value.subject.name.strategy", .string, default: SubjectStrategyChoice.topicName.className,
        SubjectStrategyChoice.allowedValues, link: .validation,
        meaning: "How the subject of a value's schema is named.")
    public static let keyFormat = TopicKey<String>(
        KeyFormat.settingName, .string, default: KeyFormat.auto.rawValue,
        .oneOfInAnyCase(KeyFormat.allCases.map(\.rawValue)), link: .behaviour,
        meaning: "How pages, searches, tables and the tool read and write keys. int, long and uuid: in 4, 8 or 16 "
            + "bytes. schema: by their schema id. auto: the same, but a key of 8 or 16 bytes only by a subject of "
            + "this topic.")
    public static let isAggregate = TopicKey<Bool>(
        "myelin.aggregate", .boolean, default: "false", link: .binding, needs: [SettingGate(.derivedAggregates)],
        meaning: "Whether the topic has the rows of a GROUP BY. Its keys are then percent-encoded groups, and in SQL "
            + "its name means each group's latest row. The portal sets it on the output of such a derived topic.")
    public static let isAggregateLoading = TopicKey<Bool>(
        "myelin.aggregate.loading", .boolean, default: "false", link: .binding,
        needs: [SettingGate(.derivedAggregates)],
        meaning: "Whether an aggregate has yet to write its first totals to the topic. A lookup of a missing key then "
            + "gets 503 instead of 404. The portal sets it, and the lake worker removes it.")
    public static let schemaContext = TopicKey<String>(
        "confluent.schema.validation.context.name", .string, default: "default", .topicName, link: .reference,
        meaning: "Context of the schema registry in which subjects and ids are looked up, such as .staging.")
    public static let schemaValidation = TopicKey<SchemaValidationChoice>(
        "myelin.schema.validation", .string, default: "none", SchemaValidationChoice.allowedValues, link: .validation,
        meaning:
            "With id, values must name a schema of their subject. With payload, their bytes must also match it, as must "
            + "those of keys that are checked. With none, the confluent settings decide.")
    public static let deadLetterTopic = TopicKey<String>(
        "myelin.schema.dead.letter.topic", .string, default: "", .applicationTopicName, link: .reference,
        meaning: "Topic that receives the records that fail validation. Empty: their whole batch is refused.")
}

/// How deeply brokers check the values of a topic.
public enum SchemaValidationChoice: String, SettingChoice {
    case off = "none"
    case id, payload
}

/// A subject name strategy, written as Confluent's class or shorter: `TopicNameStrategy`, `TopicName`.
public enum SubjectStrategyChoice: String, CaseIterable, SettingReadable {
    case topicName = "TopicName"
    case recordName = "RecordName"
    case topicRecordName = "TopicRecordName"

    public static func read(_ text: String?) -> Self? { allCases.first { $0.spellings.contains(text ?? "") } }

    fileprivate static var allowedValues: AllowedValues { .oneOf(allCases.flatMap(\.spellings)) }
    fileprivate var className: String { "io.confluent.kafka.serializers.subject.\(rawValue)Strategy" }
    private var spellings: [String] { [rawValue, "\(rawValue)Strategy", className] }
}
