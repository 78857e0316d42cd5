// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
internal import Primitives
internal import Settings
package import Tenancy
internal import Usage
internal import WireProtocol

/// A topic as its cluster has it.
package struct LiveTopic: Sendable {
    var id: TopicID?
    package var partitionCount: Int
    package var replicationFactor: Int
    /// The total size of the leaders' logs.
    package var byteCount: Int64
    /// All settings, defaults included, by their Kafka names.
    package var settings: [String: String]
    /// The names of the settings that the topic overrides, sorted.
    package var ownSettings: [String]
    /// nil if records are kept for ever.
    package var retentionMilliseconds: Int64?
    /// Groups that read it, by id.
    package var readers: [TopicReader] = []
    /// nil unless the topic is tiered.
    package var tier: TierView?
    /// An upper bound, because it counts offsets; nil if a partition does not answer.
    package var recordCount: Int64?
    /// How many brokers lead its partitions.
    var leaderCount = 1

    /// The settings that the topic overrides, apart from its classification, masks and known columns.
    package var overrides: [String: String] {
        settings.filter { ownSettings.contains($0.key) && OwnedTopic.catalogueSettings[$0.key] == nil }
            .filter { $0.key != Protection.knownColumnsName }
    }

    /// Comparable with `OwnedTopic.inCluster`.
    var protection: [String: String]? {
        let found = settings.filter { OwnedTopic.protectionSettings.contains($0.key) && !$0.value.isEmpty }
        return found.isEmpty ? nil : found
    }

    /// Removes the settings that name fields.
    mutating func withholdFieldNames() {
        settings[Protection.maskedFieldsName] = nil
        settings[Protection.knownColumnsName] = nil
        if case .field = Protection(settings: settings).subject { settings[Protection.subjectName] = nil }
    }

    package var isEmpty: Bool { byteCount == 0 && tier?.sizeBytes ?? 0 == 0 }
}

extension OwnedTopic {
    /// The row with the partition count and the settings that the topic has in its cluster.
    package func with(_ live: LiveTopic) -> OwnedTopic {
        var topic = self
        topic.partitionCount = Int32(clamping: live.partitionCount)
        (topic.settings, topic.inCluster) = (live.overrides, live.protection)
        return topic
    }
}

/// A consumer group, and how far behind it is in a topic.
package struct TopicReader: Sendable {
    package var group: String
    /// The group's state as Kafka names it, for example `Stable`.
    package var state: String
    /// nil where it is not known.
    package var recordLag: Int64?
    package var timeLagMilliseconds: Int64?
}

/// Why a topic cannot simply be created.
package struct TopicViolation: Codable, Hashable, Sendable {
    /// `name`, `partitions`, a setting.
    package var field: String
    package var message: String
    /// A value that would be accepted; empty if the portal cannot suggest one.
    package var validValue: String
    /// Whether the platform's administrators may make an exception.
    package var isNegotiable: Bool

    package var refusal: TenancyRefusal { .invalid(field: field, message, validValue: validValue) }
}

extension TopicViolation {
    /// nil for a refusal that is not about the topic's name, partitions or settings.
    init?(_ refusal: TenancyRefusal) {
        switch refusal {
        case .invalid(let field, let message, let validValue):
            self.init(field: field, message: message, validValue: validValue, isNegotiable: false)
        case .alreadyExists(_, let name):
            self.init(field: "name", message: "'\(name)' exists already", validValue: "", isNegotiable: false)
        case .notFound, .forbidden, .conflict: return nil
        }
    }
}

// MARK: Reading

/// The topics of one cluster.
package struct ClusterTopics: ClusterPart {
    let cluster: ClusterEnvironment
    let activity: ActivityMemory

    /// Like `requireAnswers`, but gives a cluster that has just come back a moment to show it.
    func probeIfSilent() async throws {
        if !health.answers { try await cluster.within(.unwellCluster) { _ = try await admin.clusterInfo() } }
    }

    /// - Parameter readers: Whether to fetch the lag of the topic's consumer groups too.
    package func describe(_ name: String, readers: Bool) async throws -> LiveTopic {
        async let lags = readers ? admin.groupLag(topics: [name], memberlessCountMax: ClusterGroups.readerCountMax) : []
        let topic = try await admin.describeTopic(name)
        let own = topic.configs.filter { $0.origin == .topic }.map(\.name)
        let settings = Dictionary(topic.configs.compactMap { config in config.value.map { (config.name, $0) } }) { $1 }
        let retention = settings["retention.ms"].flatMap { Int64($0) } ?? -1
        var live = LiveTopic(
            id: topic.topicID, partitionCount: topic.partitions.count, replicationFactor: Int(topic.replicationFactor),
            byteCount: topic.partitions.reduce(0) { $0 + max(0, $1.byteCount) }, settings: settings, ownSettings: own,
            retentionMilliseconds: retention < 0 || settings["cleanup.policy"] == "compact" ? nil : retention)
        if topic.partitions.allSatisfy({ $0.error == nil }) {
            live.recordCount = topic.partitions.clampedSum { $0.highWatermark.distance(from: $0.logStartOffset) }
        }
        live.leaderCount = Set(topic.partitions.map(\.leaderID)).count
        let local = settings["local.retention.ms"].flatMap { Int64($0) }.map { $0 == -2 ? retention : $0 } ?? -1
        live.tier = topic.tier.map {
            TierView(
                sizeBytes: $0.byteCount, localRetentionMilliseconds: local < 0 ? nil : local,
                restorableMilliseconds: $0.restorableMilliseconds)
        }
        live.readers = try await lags.compactMap { TopicReader($0, of: name) }
        return live
    }

    /// Asks the cluster too, because the rows lack the settings that were changed without the portal.
    /// A cluster that has been silent is asked as well: a wrong "no" can make a producer write records twice.
    func anyReplicatesThroughStore(_ topics: [OwnedTopic]) async throws -> Bool {
        if topics.contains(where: { ReplicationVia(settings: $0.settings) == .store }) { return true }
        guard !topics.isEmpty, cluster.tier.hasStore else { return false }
        let resources = topics.map { topic -> Admin.ConfigResource in
            var resource = Admin.ConfigResource()
            resource.type = .topic
            resource.name = topic.name
            return resource
        }
        let described = try await admin.describeConfigs(resources, names: [ReplicationVia.settingName])
        return described.flatMap(\.entries).contains { ReplicationVia.isStore($0.name, $0.value ?? "") }
    }
}

extension TopicReader {
    /// nil if the group has neither a committed offset nor an assignment in the topic.
    fileprivate init?(_ lag: Admin.GroupLag, of topic: String) {
        let partitions = lag.partitions.filter {
            $0.topic == topic && ($0.committedOffset != nil || !$0.memberID.isEmpty)
        }
        guard !partitions.isEmpty else { return nil }
        var own = lag
        own.partitions = lag.partitions.filter { $0.topic == topic }
        own.sumUp()
        let isKnown = own.recordLag >= 0 && partitions.contains { $0.recordLag != nil }
        self.init(
            group: lag.groupID, state: lag.state, recordLag: isKnown ? own.recordLag : nil,
            timeLagMilliseconds: isKnown && own.timeLagMilliseconds >= 0 ? own.timeLagMilliseconds : nil)
    }
}

// MARK: Changing

extension ClusterTopics {
    /// Throws if the cluster answers that it deletes no topics, or that this one has records which it will not upload.
    /// The portal asks before it ends the access to a topic.
    ///
    /// Any other failure is left to the deletion itself, which the cluster checks again.
    func requireDeletable(of name: String) async throws {
        let outcomes = try? await cluster.ask(within: .topicNews) {
            try await $0.deleteTopics([name], validateOnly: true)
        }
        guard let error = outcomes?.first?.error else { return }
        if error.reason == Admin.TopicDeleteRequest.uploadPendingReason {
            throw TenancyRefusal.conflict(
                .upstreamRefused, "\(error.message). Resume or disable its tiered storage first")
        }
        guard error.reason == "TOPIC_DELETION_DISABLED" else { return }
        throw TenancyRefusal.conflict(
            .upstreamRefused, "topic '\(name)' cannot be deleted, because its cluster has delete.topic.enable=false")
    }
}

extension OwnedTopic: Provisionable {
    /// Creates or restores the topic, updates it if it exists already, or deletes it, according to the row's state.
    package func apply(to environment: ClusterEnvironment) async throws {
        guard state != .removing else {
            // A later topic of the same name is not this row's to delete.
            if let topicID, try await environment.topics.sightings(of: [name])[name]?.id ?? topicID != topicID {
                return
            }
            if trouble == nil { await environment.topics.awaitEndOfTable(of: name) }
            try await environment.ignoring(.notFound) { () async throws(RPCError) in
                for outcome in try await environment.admin.deleteTopics([name]) { _ = try outcome.checked() }
            }
            return try await environment.schemas.deleteSubjects(of: name)
        }
        if let restoredFolder {
            // Another portal may have restored it, or this one before a crash.
            if try await environment.topics.sightings(of: [name]).isEmpty {
                try await environment.ignoring(.alreadyExists) { () async throws(RPCError) in
                    try await environment.tier.restore(self, from: restoredFolder)
                }
            }
            return try await environment.topics.adjust(to: self)
        }
        // The cluster would record an attempt to create a topic that it has as a failure in its audit log.
        if topicID != nil {
            do throws(RPCError) {
                return try await environment.topics.adjust(to: self)
            } catch {
                guard error.code == .notFound else { throw error }
            }
        }
        do throws(RPCError) {
            try await environment.topics.create(self, ignoresPolicies: exception != nil)
        } catch {
            guard error.code == .alreadyExists else { throw error }
            try await environment.topics.adjust(to: self)
        }
    }

    package var accessScope: AccessScope? { AccessScope(environment: environment, topic: name) }
}

extension ClusterTopics {
    /// Gives a lake worker time to delete a dropped table's files. Until then the brokers refuse to delete its topic.
    fileprivate func awaitEndOfTable(of name: String) async {
        try? await cluster.within(.tableEnd) {
            while try await admin.describeTopic(name).copies.contains(where: \.isTable) {
                try await clock.sleep(for: .milliseconds(200))
            }
        }
    }

    /// The settings that a new topic is created with, including `myelin.owner`.
    private func configs(of topic: OwnedTopic) -> [Admin.ConfigSetting] {
        var settings = FormerValidationSettings.replaced(in: topic.settings).filter { !$0.value.isEmpty }
        settings.merge(topic.protection.settings) { own, _ in own }
        settings["myelin.owner"] = topic.tenant
        return settings.sorted { $0.key < $1.key }.map { name, value in .with { ($0.name, $0.value) = (name, value) } }
    }

    /// Gives an existing topic the partitions, the settings and the protection of its row.
    fileprivate func adjust(to topic: OwnedTopic) async throws(RPCError) {
        let present = Dictionary(try await admin.alterTopic(topic.name, validateOnly: true).configs)
        let settings = FormerValidationSettings.replaced(in: topic.settingsToSend(over: present))
        try await adjust(topic.name, partitionCount: topic.partitionCount, settings)
    }

    /// The policies that a new topic would break.
    ///
    /// - Throws: `TenancyRefusal` for errors that no approval can waive, such as an unknown setting.
    package func violations(of topic: OwnedTopic) async throws -> [TopicViolation] {
        try await cluster.tier.requireStore(for: topic.settings)
        do throws(RPCError) {
            try await create(topic, validateOnly: true, ignoresPolicies: true)
        } catch {
            switch error.code {
            case .alreadyExists: throw TenancyRefusal.alreadyExists("topic", name: topic.name)
            // The replication factor is the cluster's default, so too few brokers must be alive.
            case .invalidRequest where error.reason == "INVALID_REPLICATION_FACTOR":
                throw ClusterTrouble.unable(environment: cluster.name, because: error.message)
            case .invalidRequest, .refused: throw Self.refusal(of: error, settings: topic.settings)
            default: throw error
            }
        }
        return try await violations(of: topic.name, partitionCount: topic.partitionCount, configs(of: topic))
    }

    private func violations(
        of topic: String, partitionCount: Int32, _ configs: [Admin.ConfigSetting]
    ) async throws(RPCError) -> [TopicViolation] {
        let count = partitionCount == 0 ? nil : partitionCount
        return try await admin.testTopic(name: topic, partitions: count, settings: configs).map {
            TopicViolation(
                field: OwnedTopic.catalogueSettings[$0.subject] ?? $0.subject, message: $0.message,
                validValue: $0.validValue, isNegotiable: $0.subject != "name")
        }
    }

    /// The refusal for an error that no policy caused, such as an unknown setting or a value out of range.
    private static func refusal(of error: RPCError, settings: [String: String]) -> TenancyRefusal {
        let inherited = (OwnedTopic.protectionSettings + [OwnedTopic.deadLetterSetting]).first { settings[$0] != nil }
        let unnamed: String? = inherited ?? storeSetting(among: settings)
        let field =
            settings.keys.sorted().first { error.message.contains($0) }
            ?? (error.reason == "INVALID_CONFIG" ? unnamed : nil)
            ?? (error.reason == "INVALID_TOPIC_EXCEPTION" ? "name" : "partitions")
        return .invalid(
            field: OwnedTopic.catalogueSettings[field] ?? field,
            [error.message, error.remedy].filter { !$0.isEmpty }.joined(separator: ". "), validValue: "")
    }

    /// A residency's refusal names the store's region, but not the setting that would put records there.
    private static func storeSetting(among settings: [String: String]) -> String? {
        if ReplicationVia(settings: settings) == .store { return ReplicationVia.settingName }
        return settings[KeepForEver.tierSetting]?.lowercased() == "true" ? KeepForEver.tierSetting : nil
    }

    @discardableResult
    func create(
        _ topic: OwnedTopic, validateOnly: Bool = false, ignoresPolicies: Bool
    ) async throws(RPCError) -> Admin.TopicOutcome {
        let configs = configs(of: topic)
        let new = Admin.NewTopic.with {
            ($0.name, $0.partitionCount, $0.configs) = (topic.name, topic.partitionCount, configs)
        }
        let outcomes = try await admin.createTopics([new], validateOnly: validateOnly, ignoresPolicies: ignoresPolicies)
        guard let outcome = outcomes.first else { throw RPCError(.internalFault, "no outcome for topic \(topic.name)") }
        return try outcome.checked()
    }

    /// Has the cluster validate an edit without applying it.
    ///
    /// - Throws: `TenancyRefusal` that names the broken rule or the invalid setting.
    func check(_ edit: TopicEdit, of topic: String) async throws {
        // The cluster deletes any name without an error.
        for name in edit.settings.keys.sorted() where edit.settings[name] == "" && SettingsTable.topic[name] == nil {
            // A change that an earlier release has announced to a product's readers may remove these.
            if FormerValidationSettings.contains(name) { continue }
            let error = SettingError.unknown(name: name, nearest: SettingsTable.topic.nearestName(to: name))
            throw TenancyRefusal.invalid(field: name, "\(error)", validValue: "")
        }
        try await cluster.tier.requireStore(for: edit.settings)
        do throws(RPCError) {
            try await adjust(topic, partitionCount: edit.partitionCount ?? 0, edit.settings, validateOnly: true)
        } catch {
            guard error.code != .notFound else {
                throw TenancyRefusal.conflict(.outdated, "cluster '\(cluster.name)' no longer has topic '\(topic)'")
            }
            guard [.invalidRequest, .refused].contains(error.code) else { throw error }
            let live = try await admin.describeTopic(topic)
            var settings = Dictionary(
                live.configs.filter { $0.origin == .topic }.map { ($0.name, $0.value ?? "") }
            ) { $1 }
            settings.merge(edit.settings) { $1 }
            let configs = settings.filter { !$0.value.isEmpty }.map { name, value in
                Admin.ConfigSetting.with { ($0.name, $0.value) = (name, value) }
            }
            let count = edit.partitionCount ?? Int32(clamping: live.partitions.count)
            let edited = edit.settings.keys.map { OwnedTopic.catalogueSettings[$0] ?? $0 }
            let violation = try? await violations(of: topic, partitionCount: count, configs).first {
                edited.contains($0.field) || $0.field == "partitions" && edit.partitionCount != nil
            }
            throw violation?.refusal ?? Self.refusal(of: error, settings: edit.settings)
        }
    }

    /// - Parameter settings: Only those to change. An empty value restores the default.
    func adjust(
        _ name: String, partitionCount: Int32, _ settings: [String: String], validateOnly: Bool = false
    ) async throws(RPCError) {
        let configs = Self.alterations(to: settings)
        let known = try await admin.describeTopic(name).partitions.count
        // The cluster refuses a partition count that is not higher than the current one.
        let partitions = validateOnly || partitionCount > known ? partitionCount : 0
        guard !configs.isEmpty || partitions != 0 else { return }
        _ = try await admin.alterTopic(
            name, configs: configs, partitions: partitions == 0 ? nil : partitions, validateOnly: validateOnly)
    }

    static func alterations(to settings: [String: String]) -> [Admin.ConfigAlteration] {
        settings.sorted { $0.key < $1.key }.map { name, value in
            .with { ($0.name, $0.operation, $0.value) = (name, value.isEmpty ? .delete : .set, value) }
        }
    }
}
