// SPDX-License-Identifier: Apache-2.0

package import SchemaRegistry

/// A change to try on a topic's recent records: either `schema` and `rules`, or `validation`.
package struct TrialWish: APIBody {
    package var format: SchemaFormat?
    /// Absent: that of the latest version.
    package var schema: String?
    package var references: [ReferenceBody]?
    package var rules: String?
    package var validation: SchemaValidation?
    /// A time such as `1h` or `2027-12-31`; absent: the newest records.
    package var from: String?
    package var limit: Int?

    package static let example = TrialWish(
        format: .avro, schema: #""long""#, references: [.example], rules: "positive: message > 0",
        validation: .payload, from: "1h", limit: 10_000)
}

/// How a topic's recent records fare under a change. All texts of records are masked.
package struct TrialBody: APIBody {
    package struct Cause: Codable, Sendable {
        /// As in the header `myelin.dead.letter.error`.
        package var kind: String
        package var cause: String
        package var records = 0
        package var examples: [Example] = []

        package init(kind: String, cause: String) { (self.kind, self.cause) = (kind, cause) }
    }

    package struct Example: Codable, Sendable {
        package var partition: Int32
        package var offset: Int64
        package var timestamp: Moment
        package var key, value: String?
        /// The validator's message; absent if it could quote what the caller may not see.
        package var reason: String?

        package init(partition: Int32, offset: Int64, timestamp: Moment) {
            (self.partition, self.offset, self.timestamp) = (partition, offset, timestamp)
        }
    }

    /// All that a stored record tells of its writer.
    package struct Producer: Codable, Sendable {
        /// Absent for the producers without idempotence, which cannot be told apart.
        package var id: Int64?
        /// The one that has this producer id at present.
        package var transactionalID: String?
        package var records = 0
        package var failed = 0

        package init(id: Int64?) { self.id = id }
    }

    /// A user that has written to the topic, or an application that may.
    package struct Writer: Codable, Sendable {
        package var name: String
        /// Absent unless the user is an application with write access.
        package var tenant, contact: String?
        /// Absent if the brokers have reported no write.
        package var lastWrittenAt: Moment?

        package init(name: String) { self.name = name }
    }

    package var verdict: VerdictView
    /// The records that were read. `failed`, `unjudged` and `empty` are among them, and the others have passed.
    package var records = 0
    package var failed = 0
    package var unjudged = 0
    /// Tombstones and null keys, which give a validator nothing to check.
    package var empty = 0
    /// The earliest and the latest timestamp of the records; absent if there are none.
    package var from, to: Moment?
    /// The most frequent one first.
    package var causes: [Cause] = []
    /// Those with records that fail.
    package var producers: [Producer] = []
    /// Empty unless records fail. Nothing says which of them wrote those.
    package var writers: [Writer] = []

    package init(verdict: VerdictView) { self.verdict = verdict }

    package static var example: TrialBody {
        var example = Example(partition: 0, offset: 41, timestamp: .example)
        (example.key, example.value) = ("4711", #"{"cents":-5,"email":"•••"}"#)
        example.reason = "the value does not match the proposed schema: /cents: -5 is less than 0."
        var cause = Cause(kind: "invalid_payload", cause: "the value does not match the proposed schema at cents")
        (cause.records, cause.examples) = (3, [example])
        var producer = Producer(id: 1_004)
        (producer.transactionalID, producer.records, producer.failed) = ("payments.billing-1", 120, 3)
        var writer = Writer(name: "payments.billing")
        (writer.tenant, writer.contact, writer.lastWrittenAt) = ("payments", "#payments", .example)
        var body = TrialBody(verdict: .example)
        (body.records, body.failed, body.from, body.to) = (120, 3, .example, .example)
        (body.causes, body.producers, body.writers) = ([cause], [producer], [writer])
        return body
    }

    package static let schemaName = "Trial"
}
