// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Settings

/// What it takes to make a topic in one environment like the topic of the same name in another.
///
/// A promotion takes nothing away. The target keeps further partitions, settings, masks and origins, a stricter
/// classification and residency, and its own erasure subject.
public struct Promotion: Sendable {
    /// One difference, for the preview.
    public struct Change: Hashable, Sendable {
        public var field: String
        /// Nil if the target has no value.
        public var from: String?
        public var to: String

        public init(_ field: String, from: String?, to: String) { (self.field, self.from, self.to) = (field, from, to) }
    }

    public private(set) var changes: [Change] = []
    /// For a topic that the target has.
    public private(set) var edit = TopicEdit()
    /// For a topic that the target lacks.
    public private(set) var plan: TopicPlan

    /// Both topics have the partition count and the settings that their clusters report.
    public init(of source: OwnedTopic, over target: OwnedTopic?) {
        plan = TopicPlan(name: source.name)
        (plan.description, plan.classification) = (source.description, source.classification)
        (plan.maskedFields, plan.partitionCount) = (source.maskedFields, source.partitionCount)
        let local = [
            "myelin.owner", CopyOrigin.settingName, MaskedKeys.settingName, TopicSetting.hasForeignSchemaIDs.name,
        ]
        plan.settings = source.settings.filter { !local.contains($0.key) }
        // The tenant's programs make the same copies there. Any other origin says nothing of another cluster.
        let derived = source.origins.filter {
            [.derived, .deadLetters].contains($0.kind) && NameClaim.tenant(ofTopic: $0.topic) == source.tenant
        }
        if case let known = target?.origins ?? [], derived.contains(where: { !known.contains($0) }) {
            plan.settings[CopyOrigin.settingName] = CopyOrigin.text(of: known + derived)
        }

        if !source.description.isEmpty, source.description != target?.description {
            edit.description = source.description
            note("description", from: target?.description, to: source.description)
        }
        if source.classification.strictness > target?.classification.strictness ?? -1 {
            edit.classification = source.classification
            note("classification", from: target?.classification.rawValue, to: source.classification.rawValue)
        }
        let masked = target?.maskedFields ?? []
        let masks = masked + source.maskedFields.filter { !masked.contains($0) }
        if masks != masked {
            edit.maskedFields = masks
            edit.masksOfNextSchema = source.maskedFields.filter { !source.unmatchedMasks.contains($0) }
            note("maskedFields", from: masked.joined(separator: ", "), to: masks.joined(separator: ", "))
        }
        if source.partitionCount > target?.partitionCount ?? 0 {
            edit.partitionCount = source.partitionCount
            note("partitions", from: target.map { "\($0.partitionCount)" }, to: "\(source.partitionCount)")
        }
        edit.settings = plan.settings.filter { $0.value != target?.settings[$0.key] }
        if let kept = target?.protection {
            if kept.subject != .unnamed { edit.settings[Protection.subjectName] = nil }
            if !source.protection.residency.isWithin(kept.residency) { edit.settings[Residency.settingName] = nil }
        }
        for (name, value) in edit.settings.sorted(by: <) { note(name, from: target?.settings[name], to: value) }
    }

    private mutating func note(_ field: String, from old: String?, to new: String) {
        changes.append(Change(field, from: old == "" ? nil : old, to: new))
    }
}

extension OwnedTopic.Classification {
    fileprivate var strictness: Int {
        switch self {
        case .open: 0
        case .internal: 1
        case .confidential: 2
        case .personal: 3
        }
    }
}
