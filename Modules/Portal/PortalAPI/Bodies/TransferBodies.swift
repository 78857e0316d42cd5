// SPDX-License-Identifier: Apache-2.0

package import Text

/// One step of a copy. The conditions on the records are in the query.
package struct NewCopy: APIBody {
    package var target: String
    package var partitions: [Int32]?
    package var untilOffset, last, max: Int64?
    package var position: String?
    package var dryRun: Bool?

    package init(target: String) { self.target = target }

    package static var example: Self {
        var copy = Self(target: "payments.orders-test")
        (copy.partitions, copy.untilOffset, copy.last, copy.max) = ([0, 2], 1_200, 10, 100)
        (copy.position, copy.dryRun) = ("0~AVQ~~~", true)
        return copy
    }

    package static let rules: [String: JSONValue] = [
        "partitions": ["description": "Only these partitions"],
        "untilOffset": ["description": "The offset before which the copy ends in each partition"],
        "last": ["description": "Only the last records of each partition, so many", "minimum": 1],
        "max": ["description": "The copy ends after so many records", "minimum": 1],
        "position": ["description": "`next` of the step before, or `start` of a dry run, with the same selection"],
    ]
}

package struct CopiedRecords: APIBody {
    package var dryRun: Bool
    /// The records of this step and of those before it.
    package var count: Int64
    /// If false, the caller has to go on with `next`.
    package var isComplete: Bool
    package var next: String?
    /// The beginning of this selection, which leaves out the records that arrive later.
    package var start: String
    /// What the copy changes about the target, in sentences.
    package var effects: [String]

    package init(dryRun: Bool, count: Int64, next: String?, start: String, effects: [String]) {
        (self.dryRun, self.count, isComplete) = (dryRun, count, next == nil)
        (self.next, self.start, self.effects) = (next, start, effects)
    }

    package static let example = CopiedRecords(
        dryRun: true, count: 5_000, next: "5000~AVQ~AVI~~", start: "0~AVQ~~~",
        effects: ["payments.orders-test gets the masks of payments.orders."])
}

/// The changes to a record that is sent again. What is absent stays as it is stored.
package struct RecordEdit: APIBody {
    package var target: String?
    /// Each is JSON if the topic has a schema for it. An empty key removes the key.
    package var key, value: String?
    package var isTombstone: Bool?
    /// Each replaces all headers of its name.
    package var headers: [String: String]?
    package var removedHeaders: [String]?

    package init() {}

    package static var example: Self {
        var edit = Self()
        (edit.target, edit.key, edit.value) = ("payments.orders", "4711", #"{"amount": 10}"#)
        (edit.isTombstone, edit.headers, edit.removedHeaders) = (false, ["trace": "7f3a"], ["attempt"])
        return edit
    }

    package static let rules: [String: JSONValue] = [
        "target": ["description": "Absent: the record's topic, or for a dead letter its original topic"]
    ]
}

/// Where a record was sent again. For a dead letter that has returned, only the topic is known.
package struct ResentRecord: APIBody {
    package var topic: String
    package var partition: Int32?
    package var offset: Int64?

    package init(topic: String, partition: Int32? = nil, offset: Int64? = nil) {
        (self.topic, self.partition, self.offset) = (topic, partition, offset)
    }

    package static let example = ResentRecord(topic: "payments.orders", partition: 0, offset: 42)
}

/// A group's next record in one partition, and the topic that gets it as a dead letter.
package struct DeadLetterMove: APIBody {
    package var topic: String
    package var partition: Int32
    package var offset: Int64?
    package var deadLetterTopic: String?
    package var dryRun: Bool?

    package init(topic: String, partition: Int32, offset: Int64?, deadLetterTopic: String?, dryRun: Bool?) {
        (self.topic, self.partition, self.offset) = (topic, partition, offset)
        (self.deadLetterTopic, self.dryRun) = (deadLetterTopic, dryRun)
    }

    package static let example = DeadLetterMove(
        topic: "payments.orders", partition: 2, offset: 1_200, deadLetterTopic: "payments.orders.dlt", dryRun: true)

    package static let rules: [String: JSONValue] = [
        "offset": ["description": "The move is refused unless this is the next record. Only a dry run needs none"],
        "deadLetterTopic": ["description": "Absent in a request: the dead-letter topic of the group or of the topic"],
    ]
}

/// The records with one id in the topics of a lineage.
package struct RecordTrace: APIBody {
    package struct Topic: Codable, Sendable {
        package var name: String
        /// How many topics lie between; negative upstream.
        package var distance: Int
        /// Oldest first.
        package var records: [RecordView]
        /// Why the topic was not searched, or only in part.
        package var gap: String?

        package init(name: String, distance: Int, records: [RecordView], gap: String?) {
            (self.name, self.distance, self.records, self.gap) = (name, distance, records, gap)
        }
    }

    /// In the order of their first records. Those without a record follow.
    package var topics: [Topic]
    /// Why the lineage may have further topics.
    package var gaps: [String]
    /// Whether nothing has a gap.
    package var isComplete: Bool

    package init(topics: [Topic], gaps: [String]) {
        (self.topics, self.gaps) = (topics, gaps)
        isComplete = gaps.isEmpty && topics.allSatisfy { $0.gap == nil }
    }

    package static let example = RecordTrace(
        topics: [Topic(name: "payments.orders", distance: 0, records: [.example], gap: "It has more matches.")],
        gaps: ["The lineage has more topics than one search covers."])
}
