// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

/// A system outside the cluster that has records of topics.
package struct SinkView: APIBody {
    package static let erasureCountMax = 100

    package var name, tenant, environment: String
    package var hasConnector: Bool
    /// That of the connector's worker.
    package var region: String?
    /// All systems that it has written to, and all topics that it may have read.
    package var systems, topics: [String]
    /// The topics that the cluster lets it read now.
    package var reading: [String]
    /// How the residencies of other topics forbid it.
    package var refusals: [String]
    /// The first 100 erasures that its team has yet to confirm.
    package var openErasures: [SinkErasureView]

    package static let example = SinkView(
        name: "reports.archive", tenant: "reports", environment: "production", hasConnector: true, region: "eu-west",
        systems: ["MongoDB mongo:27017/reports"], topics: ["payments.orders"], reading: ["payments.orders"],
        refusals: ["myelin.residency keeps topic 'payments.cards' in ch, …"], openErasures: [.example])
    package static let schemaName = "Sink"
}

extension SinkView {
    package init(_ sink: Sink, owing erasures: [SinkErasure]) {
        self.init(
            name: sink.name, tenant: sink.tenant, environment: sink.environment, hasConnector: sink.demand != nil,
            region: sink.demand?.region, systems: sink.systems, topics: sink.topics, reading: sink.reading,
            refusals: sink.refusals.values.sorted(), openErasures: erasures.map(SinkErasureView.init))
    }

    /// Its state in a few words.
    package var standing: String {
        !hasConnector
            ? "deleted" : !refusals.isEmpty ? "outside a residency" : reading.isEmpty ? "no access" : "active"
    }
}

package struct SinkErasureView: APIBody {
    package var sink, erasure, topic: String
    package var systems: [String]
    package var since: Moment
    /// Absent until a person has stated that the people are erased there.
    package var confirmedBy, note: String?
    package var confirmedAt: Moment?

    package static let example = SinkErasureView(
        sink: "reports.archive", erasure: "fJ2bx7KqTzWa", topic: "payments.orders",
        systems: ["MongoDB mongo:27017/reports"],
        since: .example, confirmedBy: "bob@example.com", note: "PRIVACY-128", confirmedAt: .example)
    package static let schemaName = "SinkErasure"
}

extension SinkErasureView {
    package init(_ row: SinkErasure) {
        self.init(
            sink: row.sinkName, erasure: row.order, topic: row.topic, systems: row.systems,
            since: Moment(row.createdAt),
            confirmedBy: row.confirmedBy, note: row.note, confirmedAt: row.confirmedAt.map(Moment.init))
    }
}

package struct SinkConfirmation: APIBody {
    /// The ids of the orders whose people are erased in the sink's systems.
    package var erasures: [String]
    /// Such as the number of a ticket. It must name nobody.
    package var note: String?

    package init(erasures: [String], note: String?) {
        self.erasures = erasures
        self.note = note
    }

    package static let example = SinkConfirmation(erasures: ["fJ2bx7KqTzWa"], note: "PRIVACY-128")
    package static let rules: [String: JSONValue] = ["erasures": ["minItems": 1], "note": .text(200)]
}
