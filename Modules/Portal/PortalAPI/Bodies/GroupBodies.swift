// SPDX-License-Identifier: Apache-2.0

package import Text

/// A consumer group. A caller who only owns a topic that it reads gets that topic's partitions, and nameless members.
package struct GroupBody: APIBody {
    package struct Member: Codable, Sendable {
        package var id, clientId, host: String
        package var assignment: [Assignment]

        package init(id: String, clientId: String, host: String, assignment: [Assignment]) {
            self.assignment = assignment
            (self.id, self.clientId, self.host) = (id, clientId, host)
        }
    }

    /// The partitions of one topic that a member reads.
    package struct Assignment: Codable, Sendable {
        package var topic: String
        package var partitions: [Int32]

        package init(topic: String, partitions: [Int32]) { (self.topic, self.partitions) = (topic, partitions) }
    }

    package struct Partition: Codable, Sendable {
        package var topic: String
        package var partition: Int32
        /// `committed` is absent until the first commit, `end` while the leader is down, and `lag` in both cases.
        /// For a share group, `committed` is the offset below which all records are finished.
        package var committed, end, lag: Int64?
        /// Only for a share group: the records that were delivered and are not finished.
        package var inFlight: Int64?
        /// The first offset that can be read, and the age of the oldest unread record.
        package var start, lagMilliseconds: Int64?

        package init(
            topic: String, partition: Int32, committed: Int64?, end: Int64?, lag: Int64?, inFlight: Int64?,
            start: Int64, lagMilliseconds: Int64?
        ) {
            (self.start, self.lagMilliseconds) = (start, lagMilliseconds)
            self.inFlight = inFlight
            (self.topic, self.partition, self.committed, self.end, self.lag) = (topic, partition, committed, end, lag)
        }
    }

    package struct Setting: Codable, Sendable {
        package var name, value: String

        package init(name: String, value: String) { (self.name, self.value) = (name, value) }
    }

    package var name, environment: String
    package var tenant: String?
    /// Kafka's name for it: `Stable`, `Empty` …
    package var state: String
    /// `classic`, `consumer` or `share`.
    package var type: String
    /// The settings that the group has for itself.
    package var settings: [Setting]
    package var members: [Member]
    package var partitions: [Partition]
    /// The unread records, and the age of the oldest. With the cause `unknown`, there may be more.
    package var lag, lagMilliseconds: Int64
    /// The likely cause of the lag in a word or two, and as a sentence.
    package var cause, explanation: String
    package var seenAt: Moment
    /// Present if the cluster has failed to answer since `seenAt`.
    package var isStale: Bool?

    package init(
        name: String, environment: String, tenant: String?, state: String, type: String, settings: [Setting],
        members: [Member], partitions: [Partition], lag: Int64, lagMilliseconds: Int64, cause: String,
        explanation: String, seenAt: Moment, isStale: Bool?
    ) {
        self.isStale = isStale
        (self.name, self.environment, self.tenant, self.state) = (name, environment, tenant, state)
        (self.type, self.settings) = (type, settings)
        (self.members, self.partitions, self.lag, self.lagMilliseconds) = (members, partitions, lag, lagMilliseconds)
        (self.cause, self.explanation, self.seenAt) = (cause, explanation, seenAt)
    }

    package static let schemaName = "Group"
    package static let example = GroupBody(
        name: "payments.billing", environment: "production", tenant: "payments", state: "Stable", type: "share",
        settings: [Setting(name: "share.delivery.count.limit", value: "3")],
        members: [
            Member(
                id: "billing-6f1c", clientId: "billing", host: "10.0.4.17",
                assignment: [Assignment(topic: "payments.orders", partitions: [0])])
        ],
        partitions: [
            Partition(
                topic: "payments.orders", partition: 0, committed: 1_200, end: 1_240, lag: 40, inFlight: 12, start: 0,
                lagMilliseconds: 800)
        ], lag: 40,
        lagMilliseconds: 800, cause: "up to date", explanation: "It keeps up with the writers.", seenAt: .example,
        isStale: true)
}

/// The highest lag of a group in one topic during one step of time.
package struct LagSample: APIBody {
    package var topic: String
    package var time: Moment
    package var lag: Int64

    package init(topic: String, time: Moment, lag: Int64) { (self.topic, self.time, self.lag) = (topic, time, lag) }

    package static let example = LagSample(topic: "payments.orders", time: .example, lag: 40)
}

package struct NewOffsets: APIBody {
    package struct Choice: Codable, Sendable {
        package var topic: String
        /// Absent: all partitions of the topic.
        package var partitions: [Int32]?
        /// The reset is refused unless the group has committed this offset in these partitions.
        package var from: Int64?

        package init(topic: String, partitions: [Int32]? = nil, from: Int64? = nil) {
            (self.topic, self.partitions, self.from) = (topic, partitions, from)
        }
    }

    /// A whole topic. Without it and without `selection`, the reset covers all topics that the group reads.
    package var topic: String?
    package var selection: [Choice]?
    package var to: String
    /// `consumer` or `share`: what the group is, or becomes if it is new.
    package var type: String?
    package var dryRun: Bool?

    package init(topic: String? = nil, selection: [Choice]?, to: String, type: String? = nil, dryRun: Bool?) {
        (self.topic, self.selection, self.to) = (topic, selection, to)
        (self.type, self.dryRun) = (type, dryRun)
    }

    package static let example = NewOffsets(
        topic: "payments.orders", selection: [Choice(topic: "payments.refunds", partitions: [0], from: 1_200)],
        to: "earliest", type: "consumer", dryRun: true)
    package static let rules: [String: JSONValue] = [
        "to": [
            "description":
                "earliest, latest, current, an offset, +N or -N from the committed offset, a time, a date, yesterday, or an age such as 2h"
        ],
        "selection": [
            "description":
                "Topics or some of their partitions. With `from`, the reset is refused unless that offset is committed there"
        ],
        "type": ["description": "consumer or share: what the group is, or becomes if it is new"],
    ]
}

package struct MovedOffsets: APIBody {
    package struct Partition: Codable, Sendable {
        package var topic: String
        package var partition: Int32
        /// Absent if the group had committed nothing here.
        package var from: Int64?
        package var to: Int64

        package init(topic: String, partition: Int32, from: Int64?, to: Int64) {
            (self.topic, self.partition, self.from, self.to) = (topic, partition, from, to)
        }
    }

    package var dryRun: Bool
    /// How many offsets the group reads once more, and how many it never reads.
    package var repeated, skipped: Int64
    package var partitions: [Partition]
    /// Present if the reset creates the group: `consumer` or `share`.
    package var newGroupType: String?

    package init(dryRun: Bool, repeated: Int64, skipped: Int64, partitions: [Partition], newGroupType: String?) {
        (self.dryRun, self.repeated, self.skipped, self.partitions) = (dryRun, repeated, skipped, partitions)
        self.newGroupType = newGroupType
    }

    package static let example = MovedOffsets(
        dryRun: true, repeated: 1_200, skipped: 0,
        partitions: [Partition(topic: "payments.orders", partition: 0, from: 1_200, to: 0)], newGroupType: "consumer")
}
