// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import AdminProtocol
internal import Groups
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import StorageEngine
internal import Text
internal import Transactions
internal import WireProtocol

/// One thing the doctor looks at. The name is stable: people filter and alert by it.
enum DoctorCheck: String, CaseIterable, Sendable {
    case logDirectory = "log-directory"
    case metadataLog = "metadata-log"
    case offlinePartitions = "offline-partitions"
    case underReplicatedPartitions = "under-replicated-partitions"
    case unopenedPartitions = "unopened-partitions"
    case damagedPartitions = "damaged-partitions"
    case failedReads = "failed-reads"
    /// The only check that writes. It runs if it is named, or if the caller allows writing.
    case readBack = "read-back"
    case scrub
    case uncleanablePartitions = "uncleanable-partitions"
    case groupCoordinators = "group-coordinators"
    case transactionCoordinators = "transaction-coordinators"
    case openTransactions = "open-transactions"
    case diskSpace = "disk-space"
    case openFiles = "open-files"
    case producerStates = "producer-states"
    case syncLatency = "sync-latency"
    case diskMechanism = "disk-mechanism"
    case strayFolders = "stray-folders"
    /// Checks all groups, not only idle ones. The name is kept because users alert on it.
    case groupLag = "idle-group-lag"
    case strandedGroups = "stranded-groups"
    case deadLetterTopics = "dead-letter-topics"
    case blockedGroups = "blocked-groups"
    case clock = "clock"
    case settingsWithoutEffect = "settings-without-effect"
    case unknownVariables = "unknown-variables"
    case accessControl = "access-control"
    case loginSettings = "login-settings"
    case registryLogin = "registry-login"
    case caseTwins = "case-twins"
    case quorum
    case fencedBrokers = "fenced-brokers"
    case brokerFitness = "broker-fitness"
    case unreachableBrokers = "unreachable-brokers"
    case underMinInSync = "under-min-in-sync"
    case singleCopies = "single-copies"
    case unevenReplication = "uneven-replication"
    case losses
    case clockSkew = "clock-skew"
    case leaderBalance = "leader-balance"
    case objectStore = "object-store"
    case storeSetup = "store-setup"
    case tierUploads = "tier-uploads"
    case snapshots
    case forgottenErasures = "forgotten-erasures"
    case stoppedMirrors = "stopped-mirrors"
    case standby
    case tables

    /// Whether the check covers the whole cluster and runs once, on the broker that was asked. Every broker runs the
    /// other checks for itself.
    var isOfCluster: Bool {
        switch self {
        case .offlinePartitions, .underReplicatedPartitions, .quorum, .fencedBrokers, .brokerFitness,
            .unreachableBrokers,
            .underMinInSync, .singleCopies, .unevenReplication, .losses, .clockSkew, .leaderBalance, .caseTwins,
            .deadLetterTopics, .storeSetup, .stoppedMirrors, .standby, .tables:
            true
        case .logDirectory, .metadataLog, .unopenedPartitions, .damagedPartitions, .scrub, .uncleanablePartitions,
            .groupCoordinators, .transactionCoordinators, .openTransactions, .diskSpace, .syncLatency, .diskMechanism,
            .strayFolders, .groupLag, .blockedGroups, .clock, .settingsWithoutEffect, .unknownVariables, .accessControl,
            .loginSettings, .registryLogin, .objectStore, .tierUploads, .snapshots, .failedReads, .readBack,
            .strandedGroups, .forgottenErasures, .openFiles, .producerStates:
            false
        }
    }

    /// Whether each broker is asked. Only an elected broker knows that a partition still waits for it to lead.
    var asksEveryBroker: Bool { !isOfCluster || self == .offlinePartitions }

    /// Whether the check depends on the active controller's decisions, which are stale if there is none.
    var needsController: Bool {
        switch self {
        case .offlinePartitions, .underReplicatedPartitions, .fencedBrokers, .brokerFitness, .underMinInSync,
            .singleCopies,
            .leaderBalance:
            true
        default: false
        }
    }

    /// Whether the check contributes to the `Health` verdict. The others need to read records, or only give advice.
    var decidesHealth: Bool {
        switch self {
        case .logDirectory, .metadataLog, .offlinePartitions, .underReplicatedPartitions, .unopenedPartitions,
            .damagedPartitions, .groupCoordinators, .transactionCoordinators, .diskSpace, .quorum, .fencedBrokers,
            .unreachableBrokers, .underMinInSync:
            true
        case .brokerFitness, .scrub, .uncleanablePartitions, .openTransactions, .syncLatency, .diskMechanism,
            .strayFolders,
            .groupLag, .blockedGroups, .clock, .settingsWithoutEffect, .unknownVariables, .accessControl, .singleCopies,
            .unevenReplication, .losses, .clockSkew, .leaderBalance, .loginSettings, .registryLogin, .caseTwins,
            .deadLetterTopics, .objectStore, .storeSetup, .tierUploads, .snapshots, .stoppedMirrors, .standby,
            .failedReads, .forgottenErasures, .tables, .openFiles, .producerStates,
            .readBack, .strandedGroups:
            false
        }
    }
}

extension DoctorCheck {
    /// Whether the check has to read records.
    var readsRecords: Bool { self == .groupLag || self == .strandedGroups || self == .clock }
    var isOfTier: Bool { self == .objectStore || self == .storeSetup || self == .tierUploads }
    var isOfLinks: Bool { self == .stoppedMirrors || self == .standby }
}

/// Turns facts into findings. Each finding says what is wrong, why it matters, and what to do.
struct Doctor {
    /// How far a record's timestamp may be in the future. Synchronized clocks differ by less.
    static let clockToleranceMilliseconds: Int64 = 300_000
    /// Room for one more segment of the default size (`log.segment.bytes`, 1 GiB).
    static let freeByteCountMin: Int64 = 1 << 30
    /// The fewest synchronizes from which a percentile is computed.
    static let syncCountMin = 100

    let facts: DoctorFacts
    /// Whether partitions with a replica on a fenced broker are reported only in that broker's finding.
    var countsByBroker = false
    /// Whether only this broker's own part of each check is wanted.
    var isLocalOnly = false

    func isKnown(_ check: DoctorCheck) -> Bool { obstacle(to: check) == nil }

    /// Why a check cannot be made on this broker's metadata.
    func obstacle(to check: DoctorCheck) -> String? { check.needsController ? facts.staleness : nil }

    func findings(of check: DoctorCheck) -> [Admin.Finding] {
        switch check {
        case .logDirectory: logDirectory()
        case .metadataLog: metadataLog()
        case .offlinePartitions: (isLocalOnly ? [] : offlinePartitions()) + waitingPartitions()
        case .underReplicatedPartitions: underReplicatedPartitions()
        case .unopenedPartitions: unopenedPartitions()
        case .damagedPartitions: conflictingReplicas() + damagedPartitions()
        case .failedReads: failedReads()
        case .readBack: readBack()
        case .scrub: scrub()
        case .uncleanablePartitions: uncleanablePartitions() + heldTombstones()
        case .groupCoordinators: groupCoordinators()
        case .transactionCoordinators: transactionCoordinators()
        case .openTransactions: openTransactions()
        case .diskSpace: diskSpace()
        case .syncLatency: syncLatency()
        case .openFiles: openFiles()
        case .producerStates: producerStates()
        case .diskMechanism: diskMechanism()
        case .strayFolders: strayFolders()
        case .groupLag: abridged(groupLag() + groupsBehindTrims(), of: .groupLag) + unreadPartitions()
        case .strandedGroups: strandedGroups()
        case .deadLetterTopics: deadLetterTopics()
        case .blockedGroups: blockedGroups() + MaskedStopCheck(doctor: self).findings
        case .clock: clock()
        case .settingsWithoutEffect: settingsWithoutEffect()
        case .accessControl: accessControl()
        case .loginSettings: tokenAudience() + groupsWithoutIssuer() + certificateSpelling()
        case .registryLogin: registryLogin()
        case .caseTwins: caseTwins()
        case .unknownVariables: unknownVariables()
        case .quorum: quorum()
        case .fencedBrokers: fencedBrokers()
        case .brokerFitness: FitnessCheck(doctor: self).findings
        case .unreachableBrokers: unreachableBrokers()
        case .underMinInSync: underMinInSync()
        case .singleCopies: singleCopies()
        case .unevenReplication: unevenReplication()
        case .losses: losses()
        case .clockSkew: clockSkew()
        case .leaderBalance: leaderBalance()
        case .objectStore: objectStore()
        case .storeSetup: storeSetup()
        case .tierUploads: tierUploads()
        case .snapshots: snapshots()
        case .forgottenErasures: forgottenErasures()
        case .stoppedMirrors: stoppedMirrors()
        case .standby: standby()
        case .tables: tables()
        }
    }

    var broker: String { "broker \(facts.view.node.id)" }
    var folder: String { facts.view.node.dataDirectory }

    func finding(
        _ check: DoctorCheck, _ severity: Admin.Severity, _ subject: String, _ summary: String, _ remedy: String,
        command: String = ""
    ) -> Admin.Finding {
        Admin.Finding(check: check.rawValue, severity, subject, summary, remedy, command: command)
    }
}

// MARK: Partitions and groups

extension Doctor {
    private func uncleanablePartitions() -> [Admin.Finding] {
        facts.shards.flatMap(\.uncleanable).map { partition, reason in
            finding(
                .uncleanablePartitions, .warning, "partition \(partition)",
                "\(partition) cannot be compacted: \(reason). Its old records stay and take space.",
                "The broker retries automatically; fix the cause named above.", command: "myelin doctor")
        }
    }

    private func heldTombstones() -> [Admin.Finding] {
        facts.shards.flatMap(\.heldTombstones).sorted { $0 < $1 }.map { partition, follower in
            finding(
                .uncleanablePartitions, .info, "partition \(partition)",
                "\(partition) keeps its expired tombstones until broker \(follower) has caught up.",
                "If the follower does not gain, raise the replication throttle or move its replica.",
                command: "myelin doctor")
        }
    }

    private func groupCoordinators() -> [Admin.Finding] {
        let unloaded = facts.shards.flatMap(\.unloadedCoordinators).sorted()
        return unloaded.map {
            finding(
                .groupCoordinators, .error, "partition \(OffsetsTopic.name)-\($0)",
                "The group coordinator of \(OffsetsTopic.name)-\($0) is not loaded: its groups can neither join nor"
                    + " commit.",
                "Wait if the broker has just started; otherwise its log says why the partition cannot be replayed.")
        }
    }

    private func transactionCoordinators() -> [Admin.Finding] {
        facts.shards.flatMap(\.unloadedTransactionCoordinators).sorted().map {
            finding(
                .transactionCoordinators, .error, "partition \(TransactionStateTopic.name)-\($0)",
                "The transaction coordinator of \(TransactionStateTopic.name)-\($0) is not loaded: its producers can"
                    + " neither begin nor commit.",
                "Wait if the broker has just started; otherwise its log says why the partition cannot be replayed.")
        }
    }

    private func openTransactions() -> [Admin.Finding] {
        facts.shards.flatMap(\.overdueTransactions).sorted { $0.id < $1.id }.map { transaction in
            finding(
                .openTransactions, .warning, "transactional id \(transaction.id)",
                "The transaction of \(transaction.id) is \(transaction.state) past its time-out: consumers of"
                    + " committed records wait behind it.",
                "See which partitions it holds open, and whether they have leaders.",
                command: "myelin txn describe \(transaction.id)")
        }
    }

    /// Finds groups at risk of losing unread records: their oldest unread record is past half its retention time.
    private func groupLag() -> [Admin.Finding] {
        var endangered: [String: [(lag: Lag, topic: String, age: Int64, retention: Int64)]] = [:]
        for (topic, lags) in Dictionary(grouping: facts.lag.lags, by: { $0.position.topic }).sorted(by: {
            $0.key < $1.key
        }) {
            let settings = PartitionSettings(facts.view.configs, topic: topic)
            guard let retention = settings.log.retentionMilliseconds else { continue }
            for each in lags where each.lag.recordCount > 0 {
                guard let age = each.lag.time.milliseconds(at: facts.view.wallClock), age > retention / 2 else {
                    continue
                }
                endangered[each.position.group, default: []].append((each.lag, topic, age, retention))
            }
        }
        return endangered.sorted { $0.key < $1.key }.compactMap { group, lags in
            guard let worst = lags.min(by: { $0.retention - $0.age < $1.retention - $1.age }) else { return nil }
            let recordCount = lags.reduce(0) { $0 + $1.lag.recordCount }
            return finding(
                .groupLag, .warning, "group \(group)",
                "Group \(group) has \(recordCount) unread records that retention is about to delete: the oldest of"
                    + " \(worst.topic) is \(Wording.duration(milliseconds: worst.age)) old, and retention.ms is"
                    + " \(Wording.duration(milliseconds: worst.retention)).",
                "Start its consumers or add some, lengthen retention.ms, or delete the group if nobody needs it.",
                command: "myelin group lag \(group)")
        }
    }

    /// Finds committed offsets beyond a log's end, which a restore from copies of different times leaves behind.
    private func strandedGroups() -> [Admin.Finding] {
        let stranded = Dictionary(grouping: facts.lag.stranded, by: \.position.group).sorted { $0.key < $1.key }
        let found = stranded.map { group, places in
            let (position, end) = places[0]
            let more = places.count > 1 ? " (and in \(places.count - 1) more partitions)" : ""
            return finding(
                .strandedGroups, .warning, "group \(group)",
                "Group \(group) has committed offset \(position.committed ?? end) of \(position.topic)-"
                    + "\(position.partition.index), whose log ends at \(end)\(more), so it will skip new records.",
                "Stop its consumers, and move it to the end before producers write.",
                command: "myelin group reset-offsets \(group) --topic \(position.topic):"
                    + "\(position.partition.index) --to \(end)")
        }
        // The extreme commits stand for the consumer groups that were left out, but not for share groups.
        let groupCount = Set(facts.lag.unanswered.map(\.group)).count + facts.lag.leftOut.share
        let shardCount = facts.lag.unansweredShards.count
        guard groupCount + shardCount > 0 else { return abridged(found, of: .strandedGroups) }
        return abridged(found, of: .strandedGroups) + [
            .notChecked(
                [DoctorCheck.strandedGroups.rawValue], of: broker,
                because: shardCount > 0
                    ? "\(shardCount) of its shards did not answer in time"
                    : "the ends of the partitions of \(groupCount) groups are not known",
                remedy: "Run the doctor again when every partition has a leader.")
        ]
    }

    /// Keeps the findings about the most active groups, and says so if there may be others.
    private func abridged(_ found: [Admin.Finding], of check: DoctorCheck) -> [Admin.Finding] {
        let countMax = 100
        guard !found.isEmpty, found.count > countMax || facts.lag.leftOut.all > 0 else { return found }
        var bySubject = Dictionary(grouping: found, by: \.subject)
        let ranked = facts.lag.lags.flatMap { bySubject.removeValue(forKey: "group \($0.position.group)") ?? [] }
        let rest = finding(
            check, .warning, broker,
            "More groups may be affected: \(max(0, found.count - countMax)) findings are not shown, and of"
                + " \(facts.lag.leftOut.all) less active groups only the lowest and highest offsets were examined.",
            "Delete the groups that nobody needs, or shorten offsets.retention.minutes.", command: "myelin group lag")
        return Array(ranked.prefix(countMax)) + [rest]
    }

    private func unreadPartitions() -> [Admin.Finding] {
        guard facts.lag.unreadPartitionCount > 0 else { return [] }
        return [
            .notChecked(
                [DoctorCheck.groupLag.rawValue], of: broker,
                because:
                    "the oldest unread records of \(facts.lag.unreadPartitionCount) partitions were not read in time",
                remedy: "'myelin group lag' shows their ages.")
        ]
    }

    /// Finds share groups that cannot write their dead letters.
    private func deadLetterTopics() -> [Admin.Finding] {
        let (image, configs) = (facts.view.image, facts.view.configs)
        let setting = "\(TopicSetting.takesDeadLetters.name)=true"
        return image.configuredGroups().compactMap { group in
            let topic = configs[.deadLetterTopic, ofGroup: group]
            let exists = image.topic(named: topic) != nil
            guard !topic.isEmpty, !exists || !configs[.takesDeadLetters, of: topic] else { return nil }
            return finding(
                .deadLetterTopics, .warning, "group \(group)",
                "Share group \(group) cannot write dead letters: topic \(topic) "
                    + (exists ? "does not have \(setting)." : "does not exist."),
                "Prepare the topic, or remove \(GroupSetting.deadLetterTopic.name) from the group's settings.",
                command: "myelin topic \(exists ? "alter" : "create") \(topic) --set \(setting)")
        }
    }

    private func clock() -> [Admin.Finding] {
        let now = facts.view.wallClock
        return facts.futureRecords.map { record in
            let ahead = (record.timestamp.rawValue - now.rawValue) / 1_000
            return finding(
                .clock, .warning, "partition \(record.partition)",
                "The newest record of \(record.partition) is \(ahead) s ahead of the broker's clock: retention keeps it"
                    + " for too long, and lag in time is wrong.",
                "Compare the clocks of broker and producers; message.timestamp.after.max.ms refuses such records.",
                command: "timedatectl status")
        }
    }
}

// MARK: Settings

extension Doctor {
    private func settingsWithoutEffect() -> [Admin.Finding] { ignoredSettings() + overruledSettings() }

    private func ignoredSettings() -> [Admin.Finding] {
        let view = facts.view
        let ofBroker = view.configs.brokerEntries()
            .filter { $0.definition.effect == .none && !$0.isDefault }.map { (broker, $0.name) }
        let ofTopics = view.image.topicsByName().flatMap { topic in
            view.image.configEntries(of: .topic(topic.name))
                .filter { SettingsTable.topic[$0.name]?.effect == SettingEffect.none }
                .map { ("topic \(topic.name)", $0.name) }
        }
        return (ofBroker + ofTopics).map { subject, name in
            finding(
                .settingsWithoutEffect, .info, subject,
                "\(name) is set and changes nothing: it is kept because clients send it.",
                "Remove it, so that it misleads nobody.", command: "myelin config explain \(name)")
        }
    }

    private func overruledSettings() -> [Admin.Finding] {
        let node = facts.view.node
        guard node.settings[.quorumBootstrapServers] != nil else { return [] }
        return OverruledSetting.all(of: node.id, node.settings, in: facts.view.image).map {
            finding(
                .settingsWithoutEffect, $0.isUnsafe ? .warning : .info, broker, "\($0).",
                "Remove it from this broker, or give the whole cluster that value.",
                command: SettingsTable.broker[$0.name]?.scope == .readOnly
                    ? "myelin config explain \($0.name)" : "myelin config alter --broker all --set \($0.name)=\($0.own)"
            )
        }
    }

    private func unknownVariables() -> [Admin.Finding] {
        facts.view.node.settings.unknownVariables.map {
            finding(
                .unknownVariables, .info, "variable \($0)",
                "The environment variable \($0) names no setting: it has no effect.",
                "Correct its name or remove it.", command: "myelin config list")
        }
    }
}
