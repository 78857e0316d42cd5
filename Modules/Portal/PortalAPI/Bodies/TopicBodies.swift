// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

extension OwnedTopic.Classification: Choice {}
extension TopicAccess.Operation: Choice {}

/// The records that were written to a topic in the minute that begins at `time`.
package struct TrafficSample: APIBody {
    package var time: Moment
    package var records: Int64

    package init(time: Moment, records: Int64) {
        self.time = time
        self.records = records
    }

    package static let example = TrafficSample(time: .example, records: 1_200)
}

package struct NewTopic: APIBody {
    /// The tenant's prefix is optional.
    package var name: String
    /// nil takes the cluster's default.
    package var partitions: Int32?
    package var settings: [String: SettingText]?
    package var description: String?
    package var classification: OwnedTopic.Classification?
    /// Fields of records whose values the portal hides.
    package var maskedFields: [String]?
    package var environment: String?
    /// Why the topic needs an exception, if it breaks a policy. The platform's administrators read it.
    package var reason: String?
    /// Stands for the settings that keep every record in the object store, and the last day also on disks.
    package var keepForEver: Bool?
    /// Serves only for the `storageCost` of a check.
    package var expectedBytesPerDay: Int64?
    /// The regions where the topic and its copies may be. It stands for the setting `myelin.residency`.
    package var residency: String?

    package init(
        name: String, partitions: Int32? = nil, settings: [String: SettingText]? = nil, description: String? = nil,
        classification: OwnedTopic.Classification? = nil, maskedFields: [String]? = nil, environment: String? = nil,
        reason: String? = nil, keepForEver: Bool? = nil, expectedBytesPerDay: Int64? = nil, residency: String? = nil
    ) {
        (self.name, self.partitions, self.settings) = (name, partitions, settings)
        (self.description, self.classification, self.maskedFields) = (description, classification, maskedFields)
        (self.environment, self.reason, self.keepForEver) = (environment, reason, keepForEver)
        (self.expectedBytesPerDay, self.residency) = (expectedBytesPerDay, residency)
    }

    package static let example = NewTopic(
        name: "orders", partitions: 6, settings: ["retention.ms": "604800000"], description: "Orders as they come in",
        classification: .internal, maskedFields: ["email"], environment: "production",
        reason: "The law demands ten years", keepForEver: false, expectedBytesPerDay: 5_000_000_000, residency: "eu-*")
    package static let rules: [String: JSONValue] = [
        "name": ["pattern": "^[a-z][a-z0-9._-]{0,119}[a-z0-9]$"], "reason": .text(1_000), "description": .text(1_000),
        "partitions": ["minimum": 1, "maximum": 10_000], "maskedFields": ["maxItems": 100],
    ]
}

package struct CreatedTopic: APIBody {
    package var name: String
    package var state: ProvisioningState
    /// What masks cannot protect against; absent if the request has set none.
    package var maskWarning: String?

    package init(name: String, state: ProvisioningState, maskWarning: String? = nil) {
        self.name = name
        self.state = state
        self.maskWarning = maskWarning
    }

    package static let example = CreatedTopic(name: "payments.orders", state: .ready, maskWarning: MaskWarning.text)
}

extension CreatedTopic {
    package init(_ topic: OwnedTopic) {
        self.init(name: topic.name, state: topic.state, maskWarning: MaskWarning.text(for: topic.maskedFields))
    }
}

/// The request waits for a decision.
package struct AskedTopic: APIBody {
    package var request: String
    /// What masks cannot protect against; absent if the request has set none.
    package var maskWarning: String?

    package init(request: String, maskWarning: String? = nil) {
        self.request = request
        self.maskWarning = maskWarning
    }

    package static let example = AskedTopic(request: "fJ2bx7Kq", maskWarning: MaskWarning.text)
}

package struct TopicCheck: APIBody {
    /// Empty if the request breaks no rule.
    package var violations: [ViolationView]
    /// Present if the request can be met and makes the topic keep all its records for ever.
    package var storageCost: StorageCost?
    /// Present if the change weakens the topic's protection so that a second person has to approve it.
    package var weakening: WeakeningView?
    /// The id of the open request for this very change.
    package var request: String?
    /// Present if the readers of a product would lose by the change: who loses what, for each product.
    package var readersLose: [String]?
    /// Present if a new mask would delete values from tables: a warning for each.
    package var tablesLose: [String]?
    /// Present if the change would destroy records. It is then refused unless `accept` names this loss.
    package var recordsLost: RecordLossView?
    /// What existing producers need; absent unless the request makes the topic replicate through the store.
    package var producerWarning: String?

    package init(
        violations: [ViolationView], storageCost: StorageCost? = nil, weakening: WeakeningView? = nil,
        request: String? = nil, readersLose: [String]? = nil, tablesLose: [String]? = nil,
        recordsLost: RecordLossView? = nil, producerWarning: String? = nil
    ) {
        (self.recordsLost, self.producerWarning) = (recordsLost, producerWarning)
        self.tablesLose = tablesLose
        self.readersLose = readersLose
        (self.violations, self.storageCost, self.weakening, self.request) = (
            violations, storageCost, weakening, request
        )
    }

    package static let example = TopicCheck(
        violations: [.example], storageCost: .example, weakening: .example, request: "fJ2bx7Kq",
        readersLose: ["The retention of payments.orders goes from 7 days to 1 hour. This concerns reports.daily."],
        tablesLose: ["A new mask also deletes values from the table payments.orders."],
        recordsLost: .example, producerWarning: ReplicationVia.storeCaution)
}

/// The records that a change of a topic would destroy.
package struct RecordLossView: APIBody {
    /// The loss is accepted by this name.
    package var name: String
    package var problem: String

    package init(name: String, problem: String) { (self.name, self.problem) = (name, problem) }

    package static let example = RecordLossView(
        name: "records:payments.orders:retention.ms=3600000",
        problem: "retention.ms=3600000 permanently deletes up to 1200 records of topic 'payments.orders'")
}

package struct ViolationView: APIBody {
    package var field, rule: String
    package var validValue: String
    /// Whether the platform's administrators may make an exception.
    package var isNegotiable: Bool

    package init(field: String, rule: String, validValue: String, isNegotiable: Bool) {
        (self.field, self.rule, self.validValue, self.isNegotiable) = (field, rule, validValue, isNegotiable)
    }

    package static let example = ViolationView(
        field: "partitions", rule: "has to be at most 12", validValue: "12", isNegotiable: true)
    package static let schemaName = "Violation"
}

/// Absent members are left unchanged.
package struct TopicChange: APIBody {
    package var description: String?
    package var classification: OwnedTopic.Classification?
    /// Members of JSON records whose values the portal hides.
    package var maskedFields: [String]?
    /// Those of them that name fields of a schema which the caller registers next.
    package var masksOfNextSchema: [String]?
    /// Must be higher than the current count.
    package var partitions: Int32?
    /// Only those to change; an empty value takes the cluster's default.
    package var settings: [String: SettingText]?
    /// Stands for the settings that keep every record in the object store, and the last day also on disks.
    package var keepForEver: Bool?
    /// Serves only for the `storageCost` of a check.
    package var expectedBytesPerDay: Int64?
    /// The regions where the topic and its copies may be; empty for anywhere.
    package var residency: String?
    /// Why the topic needs less protection. With it, a change that waits for a second person gets status 202, not 409.
    package var reason: String?

    package init(
        description: String? = nil, classification: OwnedTopic.Classification? = nil, maskedFields: [String]? = nil,
        partitions: Int32? = nil, settings: [String: SettingText]? = nil, keepForEver: Bool? = nil,
        expectedBytesPerDay: Int64? = nil, residency: String? = nil, reason: String? = nil,
        masksOfNextSchema: [String]? = nil
    ) {
        (self.reason, self.masksOfNextSchema) = (reason, masksOfNextSchema)
        (self.description, self.classification, self.maskedFields) = (description, classification, maskedFields)
        (self.partitions, self.settings, self.keepForEver) = (partitions, settings, keepForEver)
        (self.expectedBytesPerDay, self.residency) = (expectedBytesPerDay, residency)
    }

    package static let example = TopicChange(
        description: "Orders as they come in", classification: .personal, maskedFields: ["email"], partitions: 12,
        settings: ["retention.ms": "86400000"], keepForEver: false, expectedBytesPerDay: 5_000_000_000,
        residency: "eu-*", reason: "The addresses are no longer written", masksOfNextSchema: ["email"])
    package static let rules: [String: JSONValue] = [
        "reason": .text(1_000), "description": .text(1_000), "partitions": ["minimum": 1, "maximum": 10_000],
        "maskedFields": ["maxItems": 100],
    ]
}

package struct Adoption: APIBody {
    package var tenant: String

    package init(tenant: String) {
        self.tenant = tenant
    }

    package static let example = Adoption(tenant: "payments")
}

package struct TopicItem: APIBody {
    package var name, tenant, owner, description: String
    package var classification: OwnedTopic.Classification
    package var environment: String
    package var state: ProvisioningState
    /// The masked fields that match no field of the latest schemas; absent if there are none, and in lists.
    package var unmatchedMaskedFields: [String]?
    /// Only in lists, and absent until the topic has been measured.
    package var activity: TopicActivityView?
    /// Only in lists that ask for it, for the topics of the caller's tenants that the cluster has.
    package var counts: TopicCounts?
    /// Only in lists, and absent unless the topic is being retired.
    package var isRetiring: Bool?
    /// The fields of its schemas that a search has matched; absent if there are none.
    package var matchedFields: [String]?
    /// What the new owner can read; only after a change of owner, and absent if the topic holds nothing sensitive.
    package var exposure: String?
    /// What masks cannot protect against; absent if the request has set none.
    package var maskWarning: String?
    /// What existing producers need; absent unless the request makes the topic replicate through the store.
    package var producerWarning: String?

    package init(
        name: String, tenant: String, owner: String, description: String, classification: OwnedTopic.Classification,
        environment: String, state: ProvisioningState, unmatchedMaskedFields: [String]? = nil,
        activity: TopicActivityView? = nil, isRetiring: Bool? = nil, matchedFields: [String]? = nil,
        exposure: String? = nil, maskWarning: String? = nil, producerWarning: String? = nil,
        counts: TopicCounts? = nil
    ) {
        self.counts = counts
        self.producerWarning = producerWarning
        self.maskWarning = maskWarning
        (self.name, self.tenant, self.owner) = (name, tenant, owner)
        (self.description, self.classification, self.environment) = (description, classification, environment)
        (self.state, self.unmatchedMaskedFields, self.activity) = (state, unmatchedMaskedFields, activity)
        (self.isRetiring, self.matchedFields, self.exposure) = (isRetiring, matchedFields, exposure)
    }

    package static let example = TopicItem(
        name: "payments.orders", tenant: "payments", owner: "payments", description: "Orders as they come in",
        classification: .internal, environment: "production", state: .ready, unmatchedMaskedFields: ["emial"],
        activity: .example, isRetiring: true, matchedFields: ["iban"], exposure: "It holds personal data.",
        maskWarning: MaskWarning.text, producerWarning: ReplicationVia.storeCaution, counts: .example)
    package static let schemaName = "Topic"
}

/// By what the catalogue is sorted.
package enum TopicOrder: String, Choice { case name, rate, size, written }

/// The signs of life of a topic, which every account may see.
package struct TopicActivityView: APIBody {
    /// The mean since the start of the previous hour.
    package var recordsPerHour: Int64
    /// Behind `recordsPerHour`; absent if that is 0.
    package var observed: ObservedView?
    /// Absent if no write was seen.
    package var lastWrittenAt: Moment?
    /// How many users have read it in the last seven days.
    package var readers: Int
    /// On the leaders' disks; absent if a leader has not told it.
    package var sizeBytes: Int64?
    /// In the object store; absent unless the topic is tiered.
    package var tieredBytes: Int64?

    package init(
        recordsPerHour: Int64, observed: ObservedView?, lastWrittenAt: Moment?, readers: Int, sizeBytes: Int64?,
        tieredBytes: Int64?
    ) {
        (self.recordsPerHour, self.observed, self.lastWrittenAt) = (recordsPerHour, observed, lastWrittenAt)
        (self.readers, self.sizeBytes, self.tieredBytes) = (readers, sizeBytes, tieredBytes)
    }

    package static let example = TopicActivityView(
        recordsPerHour: 72_000, observed: .example, lastWrittenAt: .example, readers: 3, sizeBytes: 1_048_576,
        tieredBytes: 1 << 40)
    package static let schemaName = "TopicActivity"
}

package struct TopicDetails: APIBody {
    package var name, tenant, owner, contact, description: String
    package var classification: OwnedTopic.Classification
    /// Empty if the caller may not see the topic's schemas.
    package var maskedFields: [String]
    package var environment: String
    package var state: ProvisioningState
    /// The caller's role in the owning tenant; absent if the caller is not a member.
    package var role: TenantRole?
    /// The topic's state in the cluster; absent while the cluster does not answer.
    package var live: LiveView?
    /// The access granted to other tenants. Empty unless the caller is a member of the owner.
    package var access: [AccessView]
    /// The masked fields that match no field of the latest schemas; absent if there are none.
    package var unmatchedMaskedFields: [String]?
    /// Absent while the usage cannot be read.
    package var activity: TopicActivityView?
    /// Absent unless the topic is being retired.
    package var isRetiring: Bool?
    /// The regions where the topic and its copies may be; absent for anywhere.
    package var residency: String?
    /// The name of its Iceberg table within its namespace, and the table's lag; absent if it has none.
    package var table: TableWish?

    package init(
        name: String, tenant: String, owner: String, contact: String, description: String,
        classification: OwnedTopic.Classification, maskedFields: [String], environment: String,
        state: ProvisioningState, role: TenantRole? = nil, live: LiveView? = nil, access: [AccessView],
        unmatchedMaskedFields: [String]? = nil, activity: TopicActivityView? = nil, isRetiring: Bool? = nil,
        residency: String? = nil, table: TableWish? = nil
    ) {
        self.table = table
        (self.name, self.tenant, self.owner, self.contact) = (name, tenant, owner, contact)
        (self.description, self.classification, self.maskedFields) = (description, classification, maskedFields)
        (self.environment, self.state, self.role) = (environment, state, role)
        (self.live, self.access, self.unmatchedMaskedFields) = (live, access, unmatchedMaskedFields)
        (self.activity, self.isRetiring, self.residency) = (activity, isRetiring, residency)
    }

    package static let example = TopicDetails(
        name: "payments.orders", tenant: "payments", owner: "payments", contact: "#payments",
        description: "Orders as they come in", classification: .internal, maskedFields: ["email"],
        environment: "production", state: .ready, role: .developer, live: .example, access: [.example],
        unmatchedMaskedFields: ["emial"], activity: .example, isRetiring: true, residency: "eu-*", table: .example)
}

package struct LiveView: APIBody {
    package var partitions, replicationFactor: Int
    /// On the leaders' disks.
    package var sizeBytes: Int64
    /// Absent unless the topic is tiered.
    package var tier: TierView?
    /// Only the settings that the topic overrides.
    package var settings: [String: String]
    /// Absent: records stay for ever.
    package var retentionMilliseconds: Int64?
    package var groups: [GroupView]
    /// Absent unless the topic replicates through the object store.
    package var producerSettings: ProducerTuning?

    package init(
        partitions: Int, replicationFactor: Int, sizeBytes: Int64, settings: [String: String],
        retentionMilliseconds: Int64? = nil, groups: [GroupView], tier: TierView? = nil,
        producerSettings: ProducerTuning? = nil
    ) {
        (self.partitions, self.replicationFactor, self.sizeBytes) = (partitions, replicationFactor, sizeBytes)
        (self.settings, self.retentionMilliseconds) = (settings, retentionMilliseconds)
        (self.groups, self.tier) = (groups, tier)
        self.producerSettings = producerSettings
    }

    package static let example = LiveView(
        partitions: 6, replicationFactor: 3, sizeBytes: 1_048_576, settings: ["retention.ms": "604800000"],
        retentionMilliseconds: 604_800_000, groups: [.example], tier: .example, producerSettings: .example)
}

/// A consumer group that reads the topic.
package struct GroupView: APIBody {
    package var group, state: String
    package var recordLag, timeLagMilliseconds: Int64?

    package init(group: String, state: String, recordLag: Int64? = nil, timeLagMilliseconds: Int64? = nil) {
        (self.group, self.state) = (group, state)
        (self.recordLag, self.timeLagMilliseconds) = (recordLag, timeLagMilliseconds)
    }

    package static let example = GroupView(
        group: "payments.reports", state: "Stable", recordLag: 12, timeLagMilliseconds: 800)
}

package struct AccessView: APIBody {
    /// `tenant.name`, or `person:` and an email address.
    package var application: String
    package var operation: TopicAccess.Operation
    /// Whether a read is masked or full.
    package var masked: Bool?
    /// The id of the request that granted the access. Revoking that request ends the access.
    package var request: String
    package var expires: Moment?

    package static let example = AccessView(
        application: "reports.daily", operation: .read, masked: true, request: "fJ2bx7Kq", expires: .example)
}

extension AccessView {
    package init(_ access: TopicAccess) {
        self.init(
            application: access.application, operation: access.operation, masked: access.maskedIfReading,
            request: access.request,
            expires: access.expiresAt.map(Moment.init))
    }
}
