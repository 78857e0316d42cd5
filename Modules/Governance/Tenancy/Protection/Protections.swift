// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Settings

/// The protection of topics: what a change would take away from it, and which administrator has to agree.
///
/// - SeeAlso: docs/reference/copies.md
public struct Protections<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension NoticeType {
    public static let protectionChanged = Self(rawValue: "protection.changed")
}

extension Protections {
    /// A sentence for each way in which `new` is protected less than `old`.
    public func losses(from old: OwnedTopic, to new: OwnedTopic) throws -> [String] {
        let (before, after) = (old.shownProtection, new.shownProtection)
        var losses = after.weakenings(from: before).map(\.consequence)
        if before.subject != .unnamed, after.subject != .unnamed, before.subject != after.subject {
            losses.append("Erasures look for people in \(after.subject), and no longer in \(before.subject).")
        }
        let ended = old.origins.filter { !new.origins.contains($0) }.map(\.topic)
        if !ended.isEmpty { losses.append("The protection and the erasures of \(listing(ended)) no longer reach it.") }
        if let letters = new.settings[OwnedTopic.deadLetterSetting],
            letters != old.settings[OwnedTopic.deadLetterSetting],
            case let readers = try furtherReaders(of: letters, beyond: new), !readers.isEmpty
        {
            losses.append("Its invalid records go to \(letters), where \(listing(readers)) can read more than here.")
        }
        return losses
    }

    /// The applications that would learn more of a sensitive topic's records from a copy, or from its mirrors, than
    /// their grants for the topic itself allow.
    package func furtherReaders(of name: String, beyond origin: OwnedTopic) throws -> [String] {
        guard origin.isSensitive, let copy = try find(OwnedTopic.self, OwnedTopic.id(origin.environment, name))
        else { return [] }
        let own = try readGrants(of: origin.name, in: origin.environment)
        let grants =
            try readGrants(of: name, in: origin.environment)
            + rows.regions.mirrors(of: copy).flatMap { try readGrants(of: $0.name, in: $0.environment) }
        let further = grants.filter { grant in
            let hidesAll = grant.isMasked && !origin.classification.isRestricted
            return !hidesAll
                && !own.contains { $0.application == grant.application && (grant.isMasked || !$0.isMasked) }
        }
        return Set(further.map(\.application.readerName)).sorted()
    }

    private func readGrants(of topic: String, in environment: String) throws -> [TopicAccess] {
        try rows.access.grants(in: AccessScope(environment: environment, topic: topic))
            .compactMap { try find(TopicAccess.self, $0.id) }.filter { $0.operation == .read && $0.state != .removing }
    }

    /// Refuses settings by which a tenant would get round the catalogue, or tie its topic to a stranger's.
    ///
    /// - Parameter known: The origins that the topic has already.
    func check(_ settings: [String: String], of tenant: String, in environment: String, known: [CopyOrigin] = []) throws
    {
        for (name, member) in OwnedTopic.catalogueSettings.sorted(by: <) where settings[name] != nil {
            throw TenancyRefusal.invalid(field: name, "is set by '\(member)', and not as a setting", validValue: "")
        }
        if MaskedKeys(setting: settings[MaskedKeys.settingName]) == .visible {
            throw TenancyRefusal.invalid(
                field: MaskedKeys.settingName, "can be made visible only by an operator of the cluster",
                validValue: MaskedKeys.checked.rawValue)
        }
        if settings[Protection.knownColumnsName] != nil {
            throw TenancyRefusal.invalid(
                field: Protection.knownColumnsName, "can be changed only by an operator of the cluster", validValue: "")
        }
        if case let mark = TopicSetting.hasForeignSchemaIDs.name, settings[mark] ?? "true" != "true" {
            throw TenancyRefusal.invalid(
                field: mark, "can be removed only by an operator of the cluster", validValue: "true")
        }
        for entry in [String].split(settings[CopyOrigin.settingName] ?? "") {
            guard let origin = CopyOrigin(entry),
                try known.contains(origin) || mayDeclare(origin, for: tenant, in: environment)
            else {
                throw TenancyRefusal.invalid(
                    field: CopyOrigin.settingName,
                    "has to list derived:TOPIC or dead-letters:TOPIC, with topics that tenant '\(tenant)' owns or reads",
                    validValue: "derived:\(tenant).orders")
            }
        }
    }

    private func mayDeclare(_ origin: CopyOrigin, for tenant: String, in environment: String) throws -> Bool {
        guard origin.kind == .derived || origin.kind == .copied || origin.kind.isDeadLetters else { return false }
        let owner = try find(OwnedTopic.self, OwnedTopic.id(environment, origin.topic))?.tenant
        return try owner ?? NameClaim.tenant(ofTopic: origin.topic) == tenant
            || readGrants(of: origin.topic, in: environment).contains { $0.application.hasPrefix("\(tenant).") }
    }

    /// The names of the topics whose rows differ from their cluster.
    ///
    /// - Parameter found: The `OwnedTopic.protectionSettings` of the topics to compare, by name.
    public func outdatedTopics(in environment: String, given found: [String: [String: String]]) throws -> [String] {
        try rows.catalogue.topics(named: Set(found.keys), in: environment).filter { topic in
            guard topic.state == .ready, let own = found[topic.name] else { return false }
            var noted = topic
            noted.takeOverProtection(from: own)
            return try noted != topic || !repairs(of: topic).isEmpty
        }.map(\.name)
    }

    /// The values to add to a topic's settings in its cluster. A link does that for a mirror that follows its source.
    public func repairs(of topic: OwnedTopic) throws -> [String: String] {
        let missing = topic.missingInCluster
        guard !missing.isEmpty, topic.state == .ready, topic.topicID != nil, topic.isLeftBehind != true,
            try !rows.regions.followsSource(topic)
        else { return [:] }
        return missing
    }
}

extension Protections<Draft> {
    /// Takes over the protection that a topic has in its cluster, and tells its administrators what they would not
    /// expect.
    ///
    /// - Parameter seen: The row as it was before the portal asked the cluster. If its protection has changed since,
    ///   the answer may be older than the row.
    mutating func note(_ own: [String: String], of id: String, seen: OwnedTopic?) throws {
        guard let before = try find(OwnedTopic.self, id) else { return }
        if let seen {
            guard seen.state == before.state, seen.protection == before.protection, seen.origins == before.origins,
                seen.inCluster == before.inCluster
            else { return }
        }
        var topic = before
        let isMirror = try draft.regions.mirror(topic) != nil
        // Only its link can weaken a mirror, and does so after the source's owners have.
        if isMirror, topic.state == .ready { topic.giveUp(whatIsGoneFrom: own) }
        topic.takeOverProtection(from: own)
        guard topic != before else { return }
        try put(topic, after: before)
        guard topic.state == .ready, seen?.topicID == topic.topicID, !isMirror else { return }
        let found = Protection(settings: own)
        let lacking = found.weakenings(from: before.protection).map(\.settingName)
        let lost = found.weakenings(from: Protection(settings: before.inCluster ?? [:]))
            .filter { lacking.contains($0.settingName) }
        if !lost.isEmpty {
            let isRepaired = lost.contains { OwnedTopic.catalogueSettings[$0.settingName] != nil }
            try tellAdmins(
                of: topic, step: "lost",
                "\(topic.name) has lost \(lost.sentence) by a change outside the portal."
                    + (isRepaired ? " The portal puts its classification and its masks back." : ""))
        }
        let isRaised = topic.classification != before.classification || topic.maskedFields != before.maskedFields
        guard isRaised, topic.isSensitive else { return }
        let readers = Set(
            try readGrants(of: topic.name, in: topic.environment).filter { !$0.isMasked }.map(\.application))
        guard !readers.isEmpty else { return }
        try tellAdmins(
            of: topic, step: "raised",
            "\(topic.name) is now \(topic.classification.rawValue)\(topic.maskedFields.isEmpty ? "" : " with masks"), "
                + "as a copy of another topic or by an operator. \(listing(readers.sorted())) can still read it in "
                + "full: check that access.")
    }

    /// Raises a topic's classification and masks without anybody's request, and tells its administrators why.
    ///
    /// The cluster gets them as `repairs`.
    public mutating func raise(_ id: String, to protection: Protection, because reason: String) throws {
        guard let before = try find(OwnedTopic.self, id), before.state != .removing else { return }
        var topic = before
        topic.raise(to: protection)
        if topic != before { try put(topic, after: before) }
        try tellAdmins(of: topic, step: "schema", reason)
    }

    /// Tells a topic's administrators what the review of its new columns has found.
    public mutating func tell(ofSuspects suspects: [String], unmatchedMasks: [String], in topic: OwnedTopic) throws {
        if !suspects.isEmpty {
            try tellAdmins(
                of: topic, step: "renamed/\(suspects[0].prefix(100))",
                "\(topic.name) now also masks \(listing(suspects)), because a masked column may have been renamed. "
                    + "If that is wrong, request the removal of the mask under Settings.")
        }
        guard !unmatchedMasks.isEmpty else { return }
        try tellAdmins(
            of: topic, step: "unmatched",
            "No column of \(topic.name) matches the mask on \(listing(unmatchedMasks)). If the column has another "
                + "name by now, masked readers see it: add that name under Settings.")
    }

    /// Tells a topic's administrators why the review of its columns does not end soon.
    public mutating func tell(ofWaitIn topic: OwnedTopic, because reason: String) throws {
        try tellAdmins(
            of: topic, step: "waiting",
            "Masked readers and the table of \(topic.name) may wait at new columns, because \(reason). An operator "
                + "can end that by listing the columns in \(Protection.knownColumnsName).")
    }

    /// Notes for some masks of a topic whether each has matched a field. A mask that has matched stays so.
    public mutating func note(maskMatches found: [String: Bool], of id: String) throws {
        guard !found.isEmpty, var topic = try find(OwnedTopic.self, id) else { return }
        let matches = found.merging(topic.maskMatches ?? [:]) { $0 || $1 }
            .filter { topic.maskedFields.contains($0.key) }
        guard matches != topic.maskMatches ?? [:] else { return }
        topic.maskMatches = matches
        put(topic)
    }

    /// Tells a topic's administrators why its masked readers get no records.
    ///
    /// - Parameter mismatch: A clause about the masks that match no field.
    public mutating func tell(ofMismatch mismatch: String, in topic: OwnedTopic) throws {
        try tellAdmins(
            of: topic, step: "mismatch", "Masked readers get no records of \(topic.name), because \(mismatch).")
    }

    /// Stores a topic's row. A new mask applies at once, also to full grants, so the teams that read the topic masked
    /// are told of it.
    ///
    /// The notice names no field, because not every user of a topic may see its schemas.
    mutating func put(_ topic: OwnedTopic, after old: OwnedTopic) throws {
        put(topic)
        try draft.derived.passTiering(of: topic, after: old)
        let added = FieldMask.additions(in: topic.maskedFields, to: old.maskedFields)
        guard !added.isEmpty else { return }
        try draft.grants.mask(readGrants(of: topic.name, in: topic.environment), forNew: added, of: topic)
        guard try readGrants(of: topic.name, in: topic.environment).contains(where: \.isMasked) else { return }
        try draft.notices.announce(
            Notice(
                .protectionChanged, key: "protection/masks/\(topic.id)", to: .topicUsers, about: topic.name,
                text: "\(topic.name) masks more fields. Only applications that its owner has confirmed for them get "
                    + "their values.",
                path: "/topics/\(topic.name)?environment=\(topic.environment)", topic: Notice.Topic(topic)))
    }

    mutating func tellAdmins(of topic: OwnedTopic, step: String, _ text: String) throws {
        try draft.notices.announce(
            Notice(
                .protectionChanged, key: "protection/\(step)/\(topic.id)", to: .admins(of: topic.tenant),
                about: topic.name, text: text, path: "/topics/\(topic.name)?environment=\(topic.environment)",
                topic: Notice.Topic(topic)))
    }
}

extension Protection.Weakening {
    fileprivate var consequence: String {
        switch self {
        case .classification(let from, let to):
            "Its classification falls from \(from.rawValue) to \((to ?? .internal).rawValue)."
        case .unmasked(let fields): "Pages and masked grants show \(fields.joined(separator: ", "))."
        case .subjectRemoved: "People can no longer be erased from it."
        case .residency(let from, let to):
            "Its records may be \(to.isEmpty ? "anywhere" : "in \(to)"), and not only in \(from)."
        }
    }
}
