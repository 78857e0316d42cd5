// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Settings

// A row says what protection its topic is to have, and `inCluster` what the cluster had when the two last agreed. So
// what the cluster has beyond both is somebody else's addition and stays, and what only the row lacks was given up.
extension OwnedTopic {
    /// The settings that `inCluster` holds.
    public static let protectionSettings =
        Protection.settingNames + [CopyOrigin.settingName, Protection.knownColumnsName]
    /// The settings that stand for `classification` and `maskedFields`, and so are never among a row's `settings`.
    public static let catalogueSettings = [
        Protection.classificationName: "classification", Protection.maskedFieldsName: "maskedFields",
    ]
    /// A cluster of any metadata level has these, and its operators may change them in either direction.
    static let plainProtectionSettings = [Protection.subjectName, Residency.settingName]

    public var protection: Protection {
        // Nobody has chosen the class of a topic that a client has made, so the portal writes none into its settings.
        let isUnclassified =
            classification == .internal && createdBy.isEmpty && inCluster?[Protection.classificationName] == nil
        let plain = Protection(reading: setting)
        return Protection(
            classification: isUnclassified ? nil : Protection.Classification(rawValue: classification.rawValue),
            maskedFields: maskedFields, subject: plain.subject, residency: plain.residency)
    }

    /// Its protection with the class that the catalogue shows, whether or not anybody has chosen that.
    var shownProtection: Protection {
        var shown = protection
        shown.classification = Protection.Classification(rawValue: classification.rawValue)
        return shown
    }

    /// The value of `myelin.masked.columns`.
    public var knownColumns: String { inCluster?[Protection.knownColumnsName] ?? "" }

    /// The masks that have matched no field so far. While there is one, masked readers get no records.
    public var unmatchedMasks: [String] { maskedFields.filter { maskMatches?[$0] == false } }

    /// The topics whose records it holds.
    public var origins: [CopyOrigin] { CopyOrigin.list(setting(CopyOrigin.settingName)) }

    /// The regions where the topic may be; nil if its settings name none.
    public var residency: String? { setting(Residency.settingName).flatMap { $0.isEmpty ? nil : $0 } }

    /// Whether a grant reveals more than the catalogue shows to everybody.
    public var isSensitive: Bool { classification.isRestricted || !maskedFields.isEmpty }

    /// Whether people have given it a residency or an erasure subject, which brokers let any client with AlterConfigs
    /// take away.
    var hasPlainProtection: Bool { Self.plainProtectionSettings.contains { settings[$0]?.isEmpty == false } }

    /// The classification, the masks and the origins that the cluster lacked at the last look, as values to add.
    public var missingInCluster: [String: String] {
        let (wanted, found) = (protection, Protection(settings: inCluster ?? [:]))
        var missing: [String: String] = [:]
        for weakening in found.weakenings(from: wanted) {
            if case .classification(let value, _) = weakening { missing[weakening.settingName] = value.rawValue }
            if case .unmasked(let fields) = weakening { missing[weakening.settingName] = fields.joined(separator: ",") }
        }
        let recorded = CopyOrigin.list(inCluster?[CopyOrigin.settingName])
        missing[CopyOrigin.settingName] = CopyOrigin.text(of: origins.filter { !recorded.contains($0) })
        return missing.filter { !$0.value.isEmpty }
    }

    /// The settings to send to the cluster so that it has what the row asks for. An empty value removes one.
    ///
    /// - Parameter present: The topic's own settings in the cluster.
    public func settingsToSend(over present: [String: String]) -> [String: String] {
        var sent = settings.filter { name, value in
            let isKnown = Self.plainProtectionSettings.contains(name) && inCluster.map { $0[name] ?? "" } == value
            return name != CopyOrigin.settingName && !isKnown
        }
        let (found, known) = (Protection(settings: present), Protection(settings: inCluster ?? [:]))
        var wanted = protection
        for addition in known.weakenings(from: found) {
            if case .classification = addition {
                wanted = wanted.joined(with: Protection(classification: found.classification))
            }
            if case .unmasked(let fields) = addition { wanted = wanted.joined(with: Protection(maskedFields: fields)) }
        }
        if wanted.classification != found.classification {
            sent[Protection.classificationName] = wanted.classification?.rawValue ?? ""
        }
        if Set(wanted.maskedFields) != Set(found.maskedFields) {
            sent[Protection.maskedFieldsName] = wanted.maskedFields.joined(separator: ",")
        }
        let recorded = CopyOrigin.list(present[CopyOrigin.settingName])
        let knownOrigins = CopyOrigin.list(inCluster?[CopyOrigin.settingName])
        let kept = origins + recorded.filter { !knownOrigins.contains($0) }
        if Set(kept) != Set(recorded) { sent[CopyOrigin.settingName] = CopyOrigin.text(of: kept) }
        return sent
    }

    /// Notes the protection that the cluster has. A row that waits to be applied keeps all that it asks for.
    ///
    /// - Parameter own: The topic's own settings there.
    public mutating func takeOverProtection(from own: [String: String]) {
        let found = own.filter { Self.protectionSettings.contains($0.key) && !$0.value.isEmpty }
        let (theirs, recorded) = (Protection(settings: found), CopyOrigin.list(found[CopyOrigin.settingName]))
        if state == .ready {
            raise(to: theirs)
            for name in Self.plainProtectionSettings where settings[name] != nil { settings[name] = found[name] ?? "" }
            if settings[CopyOrigin.settingName] != nil {
                settings[CopyOrigin.settingName] = CopyOrigin.text(of: origins + recorded)
            }
        } else if !protection.isAtLeast(theirs) || !Set(origins).isSuperset(of: recorded) {
            return
        }
        inCluster = found.isEmpty ? nil : found
    }

    /// Drops the classification and the masks that the cluster had at the last look, and has no longer.
    mutating func giveUp(whatIsGoneFrom own: [String: String]) {
        for gone in Protection(settings: own).weakenings(from: Protection(settings: inCluster ?? [:])) {
            if case .classification(let from, let to) = gone, from.rawValue == classification.rawValue {
                classification = Classification(rawValue: to?.rawValue ?? "") ?? .internal
            }
            if case .unmasked(let fields) = gone {
                maskedFields = protection.maskedFields.filter { !fields.contains($0) }
            }
        }
    }

    /// The edit that gives the topic at least this classification and these masks; nil if it has them.
    public func edit(raisingTo other: Protection) -> TopicEdit? {
        var (raised, edit) = (self, TopicEdit())
        raised.raise(to: other)
        (edit.classification, edit.maskedFields) = (raised.classification, raised.maskedFields)
        return raised == self ? nil : edit
    }

    /// Raises the classification and the masks, and leaves the rest. A mask gets the `?` that it has in `other`.
    mutating func raise(to other: Protection) {
        let optional = Set(other.maskedFields).subtracting(maskedFields)
        maskedFields = maskedFields.map { optional.contains("\($0)?") ? "\($0)?" : $0 }
        for lacking in protection.weakenings(from: other) {
            // A topic that nobody has classified counts as internal, which is more than open.
            if case .classification(let higher, _) = lacking, higher != .open {
                classification = Classification(rawValue: higher.rawValue) ?? classification
            }
            if case .unmasked(let fields) = lacking { maskedFields += fields }
        }
    }

    private func setting(_ name: String) -> String? { settings[name] ?? inCluster?[name] }
}

extension OwnedTopic {
    /// What a team gets to read with the topic, in sentences that name no field; nil if it holds nothing sensitive.
    public func exposure(to team: String) -> String? {
        Self.exposure(to: team, of: classification, maskedFields: maskedFields, origins: origins)
    }

    public static func exposure(
        to team: String, of classification: Classification, maskedFields: [String], origins: [CopyOrigin]
    ) -> String? {
        guard classification.isRestricted || !maskedFields.isEmpty else { return nil }
        var text = classification.isRestricted ? "It holds \(classification.rawValue) data. " : ""
        text += "The members of \(team) can read its records in the portal, and their applications read them in full"
        text += maskedFields.isEmpty ? "." : ", with the values of its masked fields."
        let sources = Set(origins.filter { $0 != .anyDeadLetters }.map(\.topic)).sorted()
        guard !sources.isEmpty else { return text }
        return "\(text) That includes records of \(listing(sources))."
    }
}

/// Some names for a sentence, and how many more there are.
package func listing(_ names: [String]) -> String {
    let shownCount = 10
    return names.prefix(shownCount).joined(separator: ", ")
        + (names.count > shownCount ? " and \(names.count - shownCount) more" : "")
}
