// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Settings
public import Tenancy

/// What it takes to make a topic meet a contract, apart from its schemas. What the contract leaves open stays.
public struct TopicChanges: Sendable {
    /// One for each change, for the plan.
    public private(set) var sentences: [String] = []
    /// The changes that lose records or show people more.
    public private(set) var warnings: [String] = []
    /// What the contract says, and the changes do not bring about.
    public private(set) var notes: [String] = []
    public private(set) var edit = TopicEdit()
    /// Both objectives as they will be; nil if neither changes.
    public private(set) var objectives: (completeness: CompletenessTarget?, freshness: FreshnessTarget?)?
    /// Nil if the topic exists.
    public private(set) var creation: TopicPlan?

    private let name: String

    /// - Parameter present: Nil for a topic that is to be made.
    public init(from present: TopicContract?, to wanted: TopicContract) throws(ContractRefusal) {
        name = wanted.name
        if present == nil { sentences.append("Create the topic \(name).") }
        if let text = wanted.description, text != present?.description ?? "" {
            edit.description = text
            sentences.append("Describe \(name) as “\(text)”.")
        }
        compareProtection(from: present, to: wanted)
        compareProtectionSettings(from: present, to: wanted)
        try compareStorage(from: present, to: wanted)
        compareObjectives(from: present, to: wanted)
        guard present == nil else { return }
        var plan = TopicPlan(name: name)
        (plan.description, plan.classification) = (edit.description ?? "", edit.classification ?? .internal)
        (plan.maskedFields, plan.partitionCount) = (edit.maskedFields ?? [], edit.partitionCount ?? 0)
        plan.settings = edit.settings
        creation = plan
    }

    /// A sensitive field is masked, and raises the classification of a topic for which the contract names none.
    private mutating func compareProtection(from present: TopicContract?, to wanted: TopicContract) {
        let (old, oldMasks) = (present?.classification ?? .internal, present?.maskedFields ?? [])
        let asked = wanted.sensitiveFields.map(\.classification) + [old, wanted.markedClassification ?? old]
        let new = wanted.classification ?? OwnedTopic.Classification.allCases.last(where: asked.contains) ?? old
        if new != old {
            edit.classification = new
            sentences.append("Classify \(name) as \(new.tag).")
            if old.isRestricted, !new.isRestricted { warnings.append("Everybody will see the schemas of \(name).") }
        }
        var masks = wanted.maskedFields ?? oldMasks
        let mask = FieldMask(masks)
        masks += wanted.sensitiveFields.map(\.path).filter { !mask.hides(field: $0) }.map(FieldMask.entry)
        // Each field is compared with each mask, and a topic with more masks than this is refused anyway.
        if masks.count <= ODCSReader.maskCountMax { note(wanted.harmlessFields, hiddenBy: FieldMask(masks)) }
        guard masks != oldMasks else { return }
        edit.maskedFields = masks
        sentences.append("Mask \(masks.isEmpty ? "nothing" : masks.joined(separator: ", ")) in \(name).")
        let ended = oldMasks.filter { !masks.contains($0) }
        if !ended.isEmpty {
            warnings.append("Pages and masked grants will show \(ended.joined(separator: ", ")) of \(name).")
        }
    }

    private mutating func compareProtectionSettings(from present: TopicContract?, to wanted: TopicContract) {
        // A new topic gets even `*`, because a policy can require the setting.
        if let regions = wanted.residency, present == nil || Residency(regions) != Residency(present?.residency ?? "") {
            edit.settings[Residency.settingName] = regions
            sentences.append("Set the residency of \(name) to \(regions).")
        }
        if let subject = wanted.erasureSubject,
            ErasureSubject.read(subject) != ErasureSubject.read(present?.erasureSubject)
        {
            edit.settings[Protection.subjectName] = subject
            sentences.append("Set the erasure subject of \(name) to \(subject.isEmpty ? "nothing" : subject).")
        }
    }

    private mutating func note(_ harmlessFields: [[String]], hiddenBy mask: FieldMask) {
        let hidden = harmlessFields.filter { mask.hides(field: $0) }.map { $0.joined(separator: ".") }
        guard !hidden.isEmpty else { return }
        notes.append(
            "The mask stays on \(hidden.joined(separator: ", ")) of \(name). "
                + "To end a mask, list those that remain in the topic’s custom property 'maskedFields'.")
    }

    private mutating func compareStorage(from present: TopicContract?, to wanted: TopicContract) throws(ContractRefusal)
    {
        if let count = wanted.partitionCount, count != present?.partitionCount {
            if let old = present?.partitionCount {
                guard count > old else {
                    throw ContractRefusal(
                        "\(name) has \(old) partitions, and their number never falls", at: wanted.line)
                }
                warnings.append("New records of a key may go to another partition of \(name) than its earlier ones.")
            }
            edit.partitionCount = count
            sentences.append("Give \(name) \(count) partition\(count == 1 ? "" : "s").")
        }
        if let policy = wanted.cleanupPolicy, policy != present?.cleanupPolicy {
            edit.settings["cleanup.policy"] = policy
            sentences.append("Set the cleanup policy of \(name) to \(policy).")
            if present != nil { warnings.append("The new cleanup policy may delete records of \(name).") }
        }
        if let time = wanted.retentionMilliseconds, time != present?.retentionMilliseconds {
            guard time != 0 else {
                throw ContractRefusal(
                    "a retention of zero would delete the records of \(name) at once: name a time, or unlimited",
                    at: wanted.line)
            }
            let text = RetentionText.text(milliseconds: time)
            edit.settings["retention.ms"] = "\(time)"
            sentences.append("Keep the records of \(name) \(time < 0 ? text : "for \(text)").")
            if let old = present?.retentionMilliseconds, time >= 0, old < 0 || time < old {
                warnings.append("Records of \(name) that are older than \(text) will be deleted.")
            }
        }
    }

    private mutating func compareObjectives(from present: TopicContract?, to wanted: TopicContract) {
        // Each term of an objective stays unless the file names it. An empty group stands for every group.
        func group(_ named: String?, _ old: String?) -> String? { (named ?? old).flatMap { $0.isEmpty ? nil : $0 } }
        var (completeness, freshness) = (present?.completeness, present?.freshness)
        if let new = wanted.completeness {
            completeness = CompletenessTarget(new.percentage, group: group(new.group, completeness?.group))
        }
        if let new = wanted.freshness, case let old = freshness ?? new {
            freshness = FreshnessTarget(
                wanted.hasFreshnessShare ? new.percentage : old.percentage, group: group(new.group, old.group),
                lagMinutesMax: new.lagMinutesMax ?? old.lagMinutesMax,
                silenceMinutesMax: new.silenceMinutesMax ?? old.silenceMinutesMax)
        }
        if freshness != nil, freshness?.lagMinutesMax ?? freshness?.silenceMinutesMax == nil {
            freshness = nil
            notes.append("The freshness of \(name) is left out: it needs a 'latency' or a 'frequency' in minutes.")
        }
        guard completeness != present?.completeness || freshness != present?.freshness else { return }
        objectives = (completeness, freshness)
        func whom(_ group: String?) -> String { group.map { "the consumer group \($0)" } ?? "every consumer group" }
        if let completeness, completeness != present?.completeness {
            sentences.append(
                "Promise that \(completeness.percentage) % of the records of \(name) reach \(whom(completeness.group))."
            )
        }
        if let freshness, freshness != present?.freshness {
            func time(_ minutes: Int64) -> String { RetentionText.text(milliseconds: minutes * 60_000) }
            let terms = [
                freshness.lagMinutesMax.map { "read by \(whom(freshness.group)) within \(time($0))" },
                freshness.silenceMinutesMax.map { "silent for at most \(time($0))" },
            ].compactMap(\.self).joined(separator: " and ")
            sentences.append("Promise that \(name) is \(terms), \(freshness.percentage) % of the time.")
        }
    }
}
