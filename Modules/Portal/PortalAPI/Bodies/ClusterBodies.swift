// SPDX-License-Identifier: Apache-2.0

package enum HealthState: String, Choice, Codable {
    case healthy
    /// The cluster serves, but something needs attention.
    case degraded
    /// Most of its brokers do not answer.
    case down
}

package struct HealthView: APIBody {
    package var environment: String
    package var state: HealthState
    /// What is wrong; empty while the cluster is healthy.
    package var summary: String
    /// When the portal that answers first saw this state.
    package var since: Moment

    package init(environment: String, state: HealthState, summary: String, since: Moment) {
        (self.environment, self.state, self.summary, self.since) = (environment, state, summary, since)
    }

    package static let example = HealthView(
        environment: "production", state: .degraded, summary: "1 of 3 brokers does not answer.", since: .example)
    package static let schemaName = "Health"
}

/// The nodes of a cluster, and what `myelin doctor` finds in it.
package struct ClusterView: APIBody {
    package var health: HealthView
    /// If no broker answers, these are the nodes that were last seen.
    package var brokers: [BrokerView]
    package var controllers: [ControllerView]
    package var topicCount, partitionCount, underReplicatedCount, offlineCount: Int
    /// The worst first; absent until the doctor has finished once.
    package var findings: [FindingView]?
    package var examinedAt: Moment?
    /// The doctor's checks that have passed, and those that could not run. Absent like `findings`.
    package var passedChecks, unknownChecks: [String]?

    package init(
        health: HealthView, brokers: [BrokerView], controllers: [ControllerView], topicCount: Int, partitionCount: Int,
        underReplicatedCount: Int, offlineCount: Int, findings: [FindingView]?, examinedAt: Moment?
    ) {
        (self.health, self.brokers, self.controllers) = (health, brokers, controllers)
        (self.topicCount, self.partitionCount) = (topicCount, partitionCount)
        (self.underReplicatedCount, self.offlineCount) = (underReplicatedCount, offlineCount)
        (self.findings, self.examinedAt) = (findings, examinedAt)
    }

    package static let example = {
        var view = ClusterView(
            health: .example, brokers: [.example], controllers: [.example], topicCount: 40, partitionCount: 240,
            underReplicatedCount: 80, offlineCount: 0, findings: [.example], examinedAt: .example)
        view.passedChecks = ["quorum"]
        view.unknownChecks = ["disk-space"]
        return view
    }()
    package static let schemaName = "Cluster"
}

package struct BrokerView: APIBody {
    package enum State: String, Choice, Codable { case running, draining, stopping, fenced, silent }

    package var id: Int
    package var state: State
    /// Empty where it is not set or not known.
    package var address, rack, version: String
    package var leaderCount, replicaCount, inSyncCount: Int
    /// Absent if the broker did not answer.
    package var storedBytes, freeBytes: Int64?
    package var startedAt: Moment?
    /// Absent unless the broker is unfit.
    package var unfitReason: String?
    /// Each is absent while it is unknown. The CPU's share is of the processors that the broker may use.
    package var cpuPercent, diskUsedPercent, bytesInPerSecond, bytesOutPerSecond: Double?

    package init(
        id: Int, state: State, address: String, rack: String, version: String, leaderCount: Int, replicaCount: Int,
        inSyncCount: Int, storedBytes: Int64?, freeBytes: Int64?, startedAt: Moment?, unfitReason: String?
    ) {
        (self.id, self.state, self.address) = (id, state, address)
        (self.rack, self.version, self.leaderCount) = (rack, version, leaderCount)
        (self.replicaCount, self.inSyncCount, self.storedBytes) = (replicaCount, inSyncCount, storedBytes)
        (self.freeBytes, self.startedAt) = (freeBytes, startedAt)
        self.unfitReason = unfitReason
    }

    package static let example = {
        var view = BrokerView(
            id: 1, state: .running, address: "broker-1:9190", rack: "a", version: "0.1.0", leaderCount: 80,
            replicaCount: 240, inSyncCount: 240, storedBytes: 1 << 30, freeBytes: 1 << 40, startedAt: .example,
            unfitReason: "disk_slow")
        view.cpuPercent = 38
        view.diskUsedPercent = 52
        view.bytesInPerSecond = 161_000
        view.bytesOutPerSecond = 421_000
        return view
    }()
    package static let schemaName = "Broker"
}

package struct ControllerView: APIBody {
    package enum State: String, Choice, Codable { case active, following, silent, unknown }

    package var id: Int
    package var state: State
    package var address: String
    /// The records of the metadata log that it lacks.
    package var lag: Int64?
    /// False for an observer, which does not count in the quorum.
    package var isVoter: Bool
    /// Only the active controller has it.
    package var epoch: Int64?
    /// Absent unless the controller is unfit.
    package var unfitReason: String?

    package init(
        id: Int, state: State, address: String, lag: Int64?, isVoter: Bool, epoch: Int64?, unfitReason: String?
    ) {
        (self.id, self.state, self.address, self.lag) = (id, state, address, lag)
        (self.isVoter, self.epoch, self.unfitReason) = (isVoter, epoch, unfitReason)
    }

    package static let example = ControllerView(
        id: 101, state: .active, address: "controller-1:9191", lag: 0, isVoter: true, epoch: 14,
        unfitReason: "disk_slow")
    package static let schemaName = "Controller"
}

package struct FindingView: APIBody {
    /// `severity` is `info`, `warning`, `error` or `critical`.
    package var check, severity, subject, summary, remedy, command: String
    /// Whether it says that something was not checked, and not that something is wrong.
    package var isUnknown: Bool
    package var isAcknowledged: Bool
    /// The `check` and the `subject` of the finding that this one is an effect of, with a space between them.
    package var cause: String?

    package init(
        check: String, severity: String, subject: String, summary: String, remedy: String, command: String,
        isUnknown: Bool = false, isAcknowledged: Bool = false, cause: String? = nil
    ) {
        (self.check, self.severity, self.subject) = (check, severity, subject)
        (self.summary, self.remedy, self.command) = (summary, remedy, command)
        (self.isUnknown, self.isAcknowledged, self.cause) = (isUnknown, isAcknowledged, cause)
    }

    package static let example = FindingView(
        check: "fenced-brokers", severity: "warning", subject: "broker 2", summary: "Broker 2 is fenced.",
        remedy: "Start it.", command: "myelin cluster brokers", cause: "disk-space broker 2")
    package static let schemaName = "Finding"
}

package struct PolicyView: APIBody {
    package var name, topics: String
    package var rules: [String: String]

    package init(name: String, topics: String, rules: [String: String]) {
        (self.name, self.topics, self.rules) = (name, topics, rules)
    }

    package static let example = PolicyView(name: "sizes", topics: "*", rules: ["partitions": "1..12"])
    package static let schemaName = "Policy"
}

package struct PolicyEdit: APIBody {
    /// A topic's name, or a prefix such as `payments.*`; absent: all topics.
    package var topics: String?
    package var rules: [String: String]

    package init(topics: String?, rules: [String: String]) { (self.topics, self.rules) = (topics, rules) }

    package static let example = PolicyEdit(topics: "example.*", rules: ["partitions": "1..12"])
}

package struct AuditRecordView: APIBody {
    package var offset: Int64
    package var time: Moment
    /// A person's address, or a user of the brokers.
    package var user: String
    /// Tells a person's account from earlier and later ones with its address.
    package var accountID: String?
    package var accountCreatedAt: Moment?
    /// Whether that account was deleted since.
    package var isFormerAccount: Bool
    package var host, action, outcome, detail: String
    package var resources: [String]
    /// How many identical events the record stands for.
    package var count: Int

    package init(
        offset: Int64, time: Moment, user: String, accountID: String?, accountCreatedAt: Moment?, isFormerAccount: Bool,
        host: String, action: String, outcome: String, detail: String, resources: [String], count: Int
    ) {
        (self.offset, self.time, self.user) = (offset, time, user)
        (self.accountID, self.accountCreatedAt, self.isFormerAccount) = (accountID, accountCreatedAt, isFormerAccount)
        (self.host, self.action, self.outcome) = (host, action, outcome)
        (self.detail, self.resources, self.count) = (detail, resources, count)
    }

    package static let example = AuditRecordView(
        offset: 17, time: .example, user: "ann@example.com", accountID: "ann@example.com/1830211200000",
        accountCreatedAt: .example, isFormerAccount: false, host: "10.0.0.7", action: "Login", outcome: "done",
        detail: "status 201", resources: ["account:ann@example.com"], count: 1)
    package static let schemaName = "AuditRecord"
}
