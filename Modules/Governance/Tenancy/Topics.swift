// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings

/// The portal's record of a topic: its owner, its description and its desired configuration.
public struct OwnedTopic: ProvisionedRow {
    public static let kind = "topic"
    /// The setting that names the topic for records that do not fit the schema.
    public static let deadLetterSetting = TopicSetting.deadLetterTopic.name

    /// How sensitive the topic's data is.
    public enum Classification: String, Codable, CaseIterable, Sendable {
        case open, `internal`, confidential, personal

        /// The words by which pages show it and the search finds it.
        public var tag: String { self == .personal ? "personal data" : rawValue }
        /// Whether only the owner and tenants with access see the topic's schemas.
        public var isRestricted: Bool { self == .confidential || self == .personal }
    }

    public var environment: String
    /// The full topic name, as in the cluster.
    public var name: String
    /// The cluster's id of the topic; nil until the portal has seen the topic there.
    public var topicID: TopicID?
    /// The folder of the object store that the topic is being restored from; nil once it has its id.
    public var restoredFolder: TopicID?
    /// The takeover after which the portal has last seen the topic in its cluster; nil if there was none.
    public var seenAfter: TopicID?
    /// True while the topic exists only in the cluster from which this one has taken over.
    public var isLeftBehind: Bool?
    /// True while it is withheld as the storage of a Kafka Connect worker, and false once a platform administrator
    /// has opened it.
    public var isWorkerStorage: Bool?
    /// The owning tenant; empty if unknown.
    public var tenant: String
    /// The tenant that the name points to, if another one owns the topic.
    public var takenFrom: String?
    public var description: String
    public var classification = Classification.internal
    /// The fields of its records whose values pages and masked grants hide.
    public var maskedFields: [String] = []
    /// For each mask that the portal has compared with the schemas and the records, whether it has matched a field.
    public var maskMatches: [String: Bool]?
    /// True if it had the setting `myelin.aggregate` in its cluster at the last look.
    public var hasAggregateMark: Bool?
    /// The columns of the aggregate whose output it is or mirrors, if this portal has run that query.
    public var groupColumns: [DerivedDefinition.Column]?
    /// The desired partition count. 0 means the cluster's default for a new topic, and no change for an existing one.
    public var partitionCount: Int32 = 0
    /// The settings that users have set. An empty value means the cluster's default.
    public var settings: [String: String] = [:]
    /// The `protectionSettings` that the topic had in its cluster at the last look; nil if it had none.
    public var inCluster: [String: String]?
    /// The id of the approved request that exempts the topic from the cluster's policies.
    public var exception: String?
    public var state = ProvisioningState.requested
    public var trouble: ProvisioningTrouble?
    /// Empty for a topic that was discovered in the cluster.
    public var createdBy: String
    public var createdAt: Timestamp

    public var id: String { Self.id(environment, name) }

    /// Whether it has the rows of an aggregate, so that its name in SQL means each group's latest row. The columns
    /// count too, because a link can leave settings out.
    public var isAggregate: Bool { hasAggregateMark == true || groupColumns != nil }

    /// Whether these settings of a topic mark it as an aggregate's output.
    public static func marksAggregate(_ settings: [String: String]) -> Bool {
        settings[TopicSetting.isAggregate.name]?.lowercased() == "true"
    }

    public static func id(_ environment: String, _ name: String) -> String { "\(environment)/\(name)" }

    public mutating func takeNotes(from current: OwnedTopic) {
        (trouble, topicID) = (current.trouble, topicID ?? current.topicID)
        (seenAfter, isLeftBehind, inCluster) = (current.seenAfter, current.isLeftBehind, current.inCluster)
        isWorkerStorage = current.isWorkerStorage
        maskMatches = current.maskMatches
        (hasAggregateMark, groupColumns) = (current.hasAggregateMark, current.groupColumns)
    }

    /// All settings of the row are applied again after an edit, which must not undo what others have set in the
    /// cluster.
    fileprivate mutating func follow(_ live: [String: String], alsoIn edited: some Sequence<String>) {
        guard state == .ready else { return }
        for name in Set(settings.keys).union(edited) where name != "myelin.owner" {
            if !Self.protectionSettings.contains(name) { settings[name] = live[name] ?? "" }
        }
    }

    mutating func give(to owner: String) {
        let claimant = NameClaim.tenant(ofTopic: name)
        (tenant, takenFrom) = (owner, owner.isEmpty || owner == claimant ? nil : claimant)
    }
}

/// A requested change to a topic. A nil field is left unchanged.
public struct TopicEdit: Codable, Hashable, Sendable {
    public var description: String?
    public var classification: OwnedTopic.Classification?
    public var maskedFields: [String]?
    /// Those of `maskedFields` that name fields of a schema which the caller registers next.
    public var masksOfNextSchema: [String]?
    /// The new partition count, which must exceed the current one.
    public var partitionCount: Int32?
    /// Only the settings to change. An empty value restores the cluster's default.
    @TrimmedSettings public var settings: [String: String] = [:]

    public init() {}

    /// Whether the topic's cluster has to take part in it.
    public func concernsCluster(of topic: OwnedTopic) -> Bool {
        let isReclassified =
            classification ?? topic.classification != topic.classification
            || maskedFields ?? topic.maskedFields != topic.maskedFields
        return partitionCount != nil || !settings.isEmpty || isReclassified && topic.isLeftBehind != true
    }

    var removesAggregateMark: Bool {
        settings[TopicSetting.isAggregate.name] != nil && !OwnedTopic.marksAggregate(settings)
    }

    /// Whether it changes for how long, or where, records are kept.
    public var concernsRetention: Bool {
        settings.keys.contains { $0.contains("retention.") || $0.hasPrefix("remote.") }
    }
}

/// The requested properties of a new topic.
public struct TopicPlan: Hashable, Sendable {
    /// The name, with or without the tenant prefix.
    public var name: String
    public var partitionCount: Int32 = 0
    @TrimmedSettings public var settings: [String: String] = [:]
    public var description = ""
    public var classification = OwnedTopic.Classification.internal
    public var maskedFields: [String] = []
    /// Why the topic needs an exception, if it breaks the cluster's policies.
    public var reason: String?

    public init(name: String) { self.name = name }
}

/// The topics that tenants own, and what remains of deleted ones.
public struct Topics<Base: Rows>: TenancySubject {
    package var rows: Base
    package init(rows: Base) { self.rows = rows }
}

extension Topics<Draft> {
    /// Validates `plan` and builds the row for the new topic, without storing it.
    public func plannedTopic(
        _ plan: TopicPlan, of tenant: String, in environment: String, by account: Account
    ) throws -> OwnedTopic {
        try draft.tenant(tenant, for: account, as: .developer)
        let name = try Self.topicName(plan.name, of: tenant)
        guard (0...10_000).contains(plan.partitionCount) else {
            throw TenancyRefusal.invalid(field: "partitions", "has to be from 1 to 10000", validValue: "6")
        }
        try Self.check(settings: plan.settings, of: tenant)
        try draft.protections.check(plan.settings, of: tenant, in: environment)
        let topic = OwnedTopic(
            environment: environment, name: name, tenant: tenant,
            description: try draft.text(
                plan.description, "description", countMax: 1_000, example: "", isOptional: true),
            classification: plan.classification, maskedFields: try Self.checked(masks: plan.maskedFields),
            partitionCount: plan.partitionCount, settings: plan.settings,
            createdBy: account.email, createdAt: now)
        guard try find(OwnedTopic.self, topic.id) == nil else {
            throw TenancyRefusal.alreadyExists("topic", name: topic.name)
        }
        try checkNew(topic)
        return topic
    }

    /// The checks of a new topic that are made again when it is approved, because other rows may have changed.
    func checkNew(_ topic: OwnedTopic) throws {
        // A team may create a worker's topics itself. Connect takes only compacted ones.
        if let storage = try draft.workers.storage(topic.name, in: topic.environment),
            !storage.isOfConnect || topic.settings["cleanup.policy"] != "compact"
        {
            throw TenancyRefusal.conflict(.nameTaken, "\(storage.reason): choose another name")
        }
        try draft.regions.checkResidency(topic.residency, ofTopicClassified: topic.classification)
        guard let letters = topic.settings[OwnedTopic.deadLetterSetting],
            case let readers = try draft.protections.furtherReaders(of: letters, beyond: topic), !readers.isEmpty
        else { return }
        throw TenancyRefusal.invalid(
            field: OwnedTopic.deadLetterSetting,
            "would show sensitive records to \(listing(readers)), which can read '\(letters)': choose another topic, "
                + "or set it later, which a second person decides", validValue: "")
    }

    /// The full name of a new topic, from one with or without its tenant's prefix.
    private static func topicName(_ typed: String, of tenant: String) throws(TenancyRefusal) -> String {
        let trimmed = typed.split(whereSeparator: \.isWhitespace).joined(separator: " ")
        let name = String(trimmed.trimmingPrefix("\(tenant)."))
        let isValid =
            (2...60).contains(name.utf8.count) && name.first?.isLetter == true && !"-._".contains(name.last ?? ".")
            && name.allSatisfy { $0.isASCII && ($0.isLowercase || $0.isNumber || "-._".contains($0)) }
        guard isValid else {
            let suggestion = NameSuggestion.from(String(name.lowercased().trimmingPrefix("\(tenant).")), keeping: "-._")
            throw .invalid(
                field: "name",
                "has to have 2 to 60 small letters, digits, hyphens, dots and underscores, to begin with a letter, "
                    + "and to end with a letter or digit",
                validValue: suggestion ?? "")
        }
        return "\(tenant).\(name)"
    }

    /// - Parameter present: They stay valid, although a copy of many topics can inherit more than a person may add.
    private static func checked(masks fields: [String], over present: [String] = []) throws(TenancyRefusal) -> [String]
    {
        guard fields.count <= max(100, present.count),
            Set(fields).subtracting(present).allSatisfy({ !$0.isEmpty && $0.utf8.count <= 200 })
        else {
            throw .invalid(field: "maskedFields", "has to have at most 100 names of members", validValue: "email")
        }
        return fields
    }

    private static func check(settings: [String: String], of tenant: String) throws(TenancyRefusal) {
        guard settings["myelin.owner"] ?? tenant == tenant else {
            throw .invalid(field: "myelin.owner", "is the tenant that owns the topic", validValue: tenant)
        }
    }

    /// Stores a new topic for provisioning. The topic must satisfy the cluster's policies.
    public mutating func create(
        _ plan: TopicPlan, of tenant: String, in environment: String, by account: Account
    ) throws -> OwnedTopic {
        let topic = try plannedTopic(plan, of: tenant, in: environment, by: account)
        put(topic)
        return topic
    }

    /// Assigns an existing topic to a tenant, which then decides on its grants and open requests. Only platform
    /// administrators may do this.
    public mutating func adopt(
        _ name: String, of tenant: String, in environment: String, description: String, by account: Account
    ) throws -> OwnedTopic {
        let (topic, former) = try give(name, to: tenant, in: environment, description: description, by: account)
        try passOn(topic, from: former, by: account)
        return topic
    }

    /// The first half of `adopt`, which changes the topic's row.
    mutating func give(
        _ name: String, to tenant: String, in environment: String, description: String, by account: Account
    )
        throws -> (topic: OwnedTopic, former: String)
    {
        guard account.isPlatformAdmin else { throw TenancyRefusal.forbidden(needs: "a platform administrator") }
        try draft.tenant(tenant, for: account, as: .admin)
        var topic =
            try find(OwnedTopic.self, OwnedTopic.id(environment, name))
            ?? OwnedTopic(
                environment: environment, name: name, tenant: tenant, description: "", state: .ready,
                createdBy: account.email, createdAt: now)
        guard topic.state != .removing else { throw TenancyRefusal.conflict(.busy, "topic '\(name)' is being deleted") }
        let former = topic.tenant
        if former != tenant, try draft.regions.followsSource(topic) {
            try draft.regions.requireNoMirror(topic, so: "it has the same owner")
        }
        if former != tenant {
            try draft.derived.requireNoAggregate(reading: topic)
            try draft.terms.requireNoRestriction(on: topic)
            try draft.retirements.end(of: topic, because: "its owner has changed")
            try draft.protections.endRequests(toWeaken: topic, because: "the topic's owner has changed", by: account)
        }
        topic.give(to: tenant)
        topic.settings["myelin.owner"] = nil
        topic.description = try draft.text(description, "description", countMax: 1_000, example: "", isOptional: true)
        put(topic)
        return (topic, former)
    }

    /// The second half, in which its grants, copies and products follow.
    mutating func passOn(_ topic: OwnedTopic, from former: String, keeping readers: [String] = [], by account: Account)
        throws
    {
        try draft.access.passAccess(to: topic)
        if former != topic.tenant { try tellOwners(of: topic, takenFrom: former, keeping: readers, by: account) }
    }

    /// Updates a topic's catalogue details and its desired configuration, unless that weakens its protection. For such
    /// an edit, `Protections.update` asks a second person.
    ///
    /// - Parameter live: The settings that the topic has in its cluster, if the caller knows them.
    public mutating func update(
        _ name: String, in environment: String, _ edit: TopicEdit, over live: [String: String]? = nil,
        by account: Account
    ) throws -> OwnedTopic {
        let (old, new) = try edited(name, in: environment, edit, over: live, by: account)
        if let loss = try draft.protections.losses(from: old, to: new).first {
            throw TenancyRefusal.forbidden(needs: "a second person's approval. \(loss)")
        }
        try draft.protections.put(new, after: old)
        return new
    }

    /// Validates an edit, and returns the topic's row before and after it.
    func edited(
        _ name: String, in environment: String, _ edit: TopicEdit, over live: [String: String]? = nil,
        by account: Account
    ) throws -> (old: OwnedTopic, new: OwnedTopic) {
        var old = try ownedTopic(name, in: environment, for: account, as: .developer)
        guard old.state != .removing else { throw TenancyRefusal.conflict(.busy, "topic '\(name)' is being deleted") }
        try draft.regions.check(edit, ofMirror: old)
        if let live { old.follow(live, alsoIn: edit.settings.keys) }
        var topic = old
        if let description = edit.description {
            topic.description = try draft.text(
                description, "description", countMax: 1_000, example: "", isOptional: true)
        }
        topic.classification = edit.classification ?? topic.classification
        if let fields = edit.maskedFields {
            topic.maskedFields = try Self.checked(masks: fields, over: old.maskedFields)
        }
        try Self.check(settings: edit.settings, of: topic.tenant)
        try draft.derived.check(edit, ofGroupsIn: topic)
        try draft.protections.check(edit.settings, of: topic.tenant, in: environment, known: old.origins)
        if let setting = KeepForEver.settingThatEndsHistory(in: edit.settings, over: live ?? topic.settings),
            try draft.role(of: account, in: topic.tenant) != .admin
        {
            throw TenancyRefusal.forbidden(
                needs: "the role 'admin' in tenant '\(topic.tenant)', because \(setting) would delete records of "
                    + "'\(name)' from the object store permanently")
        }
        topic.partitionCount = edit.partitionCount ?? topic.partitionCount
        topic.settings.merge(edit.settings) { $1 }
        if edit.removesAggregateMark { topic.groupColumns = nil }
        // A topic that is older than the platform's rule can still be changed in other respects.
        if topic.classification != old.classification || topic.residency != old.residency {
            try draft.regions.checkResidency(topic.residency, ofTopicClassified: topic.classification)
        }
        if edit.concernsCluster(of: old) { topic.ask(for: .requested) }
        return (old, topic)
    }

    /// Takes over the values that others have given the row's settings in the cluster.
    public mutating func follow(_ live: [String: String], of id: String) throws {
        guard let before = try find(OwnedTopic.self, id) else { return }
        var topic = before
        topic.follow(live, alsoIn: [])
        if topic != before { put(topic) }
    }

    /// Starts deleting a topic, with its records and all access to it.
    public mutating func delete(_ name: String, in environment: String, by account: Account) throws -> OwnedTopic {
        let topic = try ownedTopic(name, in: environment, for: account, as: .admin)
        try draft.regions.requireNoMirror(
            topic, so: "its link would make it again: end the request for the copy, or ask an operator")
        if let entry = try draft.lake.entry(topic.id), case let count = entry.head.recordCount, count > 0 {
            throw TenancyRefusal.conflict(
                .inUse,
                "topic '\(name)' has the table \(entry.table.fullName) with \(count) row\(count == 1 ? "" : "s"), which "
                    + "no restore brings back: delete the table first")
        }
        try draft.checkWithFeatures(.removeTopic(topic))
        try draft.derived.requireNoWriter(of: topic)
        try draft.retirements.endRestoring(of: name, in: environment)
        return try remove(topic, by: account)
    }

    /// Like `delete`, for a caller that has checked the account's role.
    mutating func remove(_ topic: OwnedTopic, by account: Account?) throws -> OwnedTopic {
        var topic = topic
        try keepMasks(of: topic)
        try draft.lake.end(with: topic)
        topic.ask(for: .removing)
        put(topic)
        try draft.access.endAccess(to: topic, because: "the topic was deleted", by: account)
        return topic
    }
}

extension Topics {
    /// The topic, if the account has at least the `needed` role in the tenant that owns it.
    public func ownedTopic(
        _ name: String, in environment: String, for account: Account, as needed: TenantRole
    ) throws -> OwnedTopic {
        guard let topic = try find(OwnedTopic.self, OwnedTopic.id(environment, name)) else {
            throw TenancyRefusal.notFound("topic", name: name)
        }
        // Every account may know that a topic exists: that is what the catalogue is for.
        guard try rows.role(of: account, in: topic.tenant).map({ $0 >= needed }) ?? false else {
            throw TenancyRefusal.forbidden(
                needs: topic.tenant.isEmpty
                    ? "a platform administrator, since nobody owns the topic"
                    : "the role '\(needed.rawValue)' in tenant '\(topic.tenant)'")
        }
        return topic
    }
}
