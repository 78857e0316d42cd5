// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

// What the forms that create and change a topic share. A field has the name that refusals use for it.

extension FormField {
    /// The settings that have a field of their own, or that follow from the owner.
    static let separateSettings = [
        "retention.ms", "cleanup.policy", "myelin.owner", Residency.settingName, ReplicationVia.settingName,
    ]

    static func catalogueFields(_ values: FormValues) -> [FormField] {
        [
            .text("description", "Description", values, help: "Others find the topic by this."),
            .choice(
                "classification", "Classification", values.filled("classification") ?? "internal",
                OwnedTopic.Classification.allCases.map { ($0.rawValue, $0.meaning) }),
        ]
    }

    /// - Parameter hasStore: Whether the environment has an object store.
    /// - Parameter isKept: Whether the topic is kept for ever there already.
    static func clusterFields(_ values: FormValues, isNew: Bool, hasStore: Bool, isKept: Bool = false) -> [FormField] {
        var policies = [
            ("delete", "Delete records when the retention is over"),
            ("compact", "Compact: keep the latest record of each key forever"),
            ("compact,delete", "Compact, and delete when the retention is over"),
        ]
        if !policies.contains(where: { $0.0 == values["cleanup.policy"] }) {
            policies.insert(("", isNew ? "Cluster default" : "Neither delete nor compact"), at: 0)
        }
        var others = FormField.long(
            "settings", "Other settings", values,
            help: "One on each line, by Kafka’s names: compression.type=zstd, retention.bytes=10GiB.", isOptional: true)
        others.isCode = true
        let place =
            isKept
            ? " Older records are in the object store."
            : hasStore ? "" : " There is no object store here, so all records stay on the brokers’ disks."
        let retention = FormField.text(
            "retention.ms", "Retention", values,
            help: "Such as 7 days, 36 hours or “forever”. Empty: the default.\(place)")
        let keeping = hasStore && !isKept ? keepingFields(values) : []
        var fields: [FormField] = [
            .choice("cleanup.policy", "Cleanup policy", values["cleanup.policy"], policies),
            .text(
                "partitions", "Partitions", values,
                help: "As many members of a consumer group can share the reading. "
                    + (isNew ? "Empty: the cluster’s default." : "Their number can only grow.")),
            .residency(values),
        ]
        if hasStore || values.filled(ReplicationVia.settingName) != nil { fields.append(replication(values)) }
        fields.append(others)
        return [retention] + keeping + fields
    }

    private static func replication(_ values: FormValues) -> FormField {
        FormField.choice(
            ReplicationVia.settingName, "Replication between zones", values[ReplicationVia.settingName],
            help: "The store pays only for a busy topic. The topic’s overview estimates the saving.",
            [
                (ReplicationVia.network.settingValue, "Network: the fastest writes"),
                (ReplicationVia.store.settingValue, "Object store: a write can take a second or more"),
            ])
    }
}

extension FormValues {
    func classification(_ field: String = "classification") throws -> OwnedTopic.Classification? {
        guard let word = filled(field) else { return nil }
        guard let classification = OwnedTopic.Classification(rawValue: word.lowercased()) else {
            throw TenancyRefusal.invalid(
                field: field, "has to be open, internal, confidential or personal", validValue: "")
        }
        return classification
    }

    func partitionCount() throws -> Int32? {
        try number("partitions", unit: "partitions", in: 1...10_000, else: "has to be a whole number from 1 to 10,000")
            .map { Int32($0) }
    }

    /// The lines of the field "settings". Times and sizes may have a unit.
    func otherSettings() throws -> [String: String] {
        var settings: [String: String] = [:]
        for line in self["settings"].split(whereSeparator: \.isNewline) where !line.allSatisfy(\.isWhitespace) {
            func refusal(_ rule: String) -> TenancyRefusal { .invalid(field: "settings", rule, validValue: "") }
            let parts = line.split(maxSplits: 1, omittingEmptySubsequences: false) { "=:".contains($0) }
                .map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }
            guard parts.count == 2 else { throw refusal("“\(line)” has to be written name=value") }
            let (name, text) = (parts[0].lowercased(), parts[1].filter { !$0.isWhitespace })
            guard !FormField.separateSettings.contains(name) else {
                throw refusal("“\(name)” cannot be set in this field")
            }
            let number =
                name.hasSuffix(".ms")
                ? DurationText.parse(parts[1]) : name.hasSuffix(".bytes") ? SizeText.parse(text) : nil
            guard settings.updateValue(number.map { "\($0)" } ?? parts[1], forKey: name) == nil else {
                throw refusal("“\(name)” is there twice")
            }
        }
        return settings
    }

    /// The text of a field with several lines, on one.
    func oneLine(_ name: String) -> String { self[name].split(whereSeparator: \.isNewline).joined(separator: " ") }
}

extension FormView {
    /// Shows a broken rule beside its field, in that field's unit.
    mutating func note(_ violation: TopicViolation) {
        if violation.field == "retention.ms" {
            note(violation.advice, at: violation.field, remedy: RetentionText.rewriting(violation.validValue))
        } else if violation.field == KeepForEver.tierSetting, isTicked("keepForEver") {
            note(violation.advice, at: "keepForEver")
        } else if violation.field.contains("."),
            !["cleanup.policy", Residency.settingName, Sender.originsSetting, ReplicationVia.settingName]
                .contains(violation.field)
        {
            note("the setting \(violation.advice)", at: "settings")
        } else {
            note(violation.advice, at: violation.field, remedy: violation.validValue)
        }
    }

    private func isTicked(_ name: String) -> Bool {
        groups.contains { $0.fields.contains { $0.name == name && !$0.value.isEmpty } }
    }
}

extension TopicViolation {
    /// The message without its leading topic and policy names, which add nothing beside a form's field.
    var advice: String { Words.rule(message.split(separator: "': ", maxSplits: 1).last.map { String($0) } ?? message) }
}

extension Words {
    /// A policy's message, with a retention in the words of the forms.
    static func rule(_ message: String) -> String {
        message.contains("retention.ms is ") ? RetentionText.rewriting(message) : message
    }

    /// A setting of a topic and its value, as the forms call them.
    static func setting(_ name: String, _ value: String) -> (name: String, value: String) {
        let names = [
            "retention.ms": "Retention", "cleanup.policy": "Cleanup policy", "partitions": "Partitions",
            "description": "Description", "classification": "Classification", "maskedFields": "Masked fields",
            "local.retention.ms": "The time on disks", Residency.settingName: "Residency",
            Sender.originsSetting: "The list of allowed origins",
            ReplicationVia.settingName: "Replication between zones",
            "myelin.erasure.subject": "Erasure subject", OwnedTopic.deadLetterSetting: "Dead-letter topic",
        ]
        let milliseconds = name.hasSuffix("retention.ms") && names[name] != nil && value != "-2" ? Int64(value) : nil
        return (
            names[name] ?? (name.contains(".") ? name : name.prefix(1).uppercased() + name.dropFirst()),
            milliseconds.map(RetentionText.text(milliseconds:)) ?? value
        )
    }
}

extension OwnedTopic.Classification {
    var meaning: String {
        switch self {
        case .open: "Open: it may leave the company"
        case .internal: "Internal: for everybody here"
        case .confidential: "Confidential: for those who need it"
        case .personal: "Personal data: about people, protected by law"
        }
    }
}
