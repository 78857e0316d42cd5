// SPDX-License-Identifier: Apache-2.0

package import Text

package enum ErasureStage: String, Codable, Choice {
    case erasing, scanning, awaitingMirrors, recording, certified
    /// The order is open, and its cluster does not answer.
    case unknown
    /// The cluster has forgotten the order, and the portal has no certificate.
    case lost
    /// The order has ended, and data is known to remain.
    case failed

    package var isFinal: Bool { [.certified, .lost, .failed].contains(self) }
}

package struct ErasureWish: APIBody {
    package var topic: String
    /// As the topic's `myelin.erasure.subject` has them. Results name a subject by its position here, from 1.
    package var subjects: [String]
    /// For the certificate, such as the number of a ticket. It must name nobody.
    package var reference: String?

    package init(topic: String, subjects: [String], reference: String?) {
        (self.topic, self.subjects, self.reference) = (topic, subjects, reference)
    }

    package static let example = ErasureWish(
        topic: "payments.orders", subjects: ["customer-4711"], reference: "PRIVACY-128")
    package static let rules: [String: JSONValue] = [
        "subjects": ["minItems": 1, "maxItems": 10_000], "reference": .text(200),
    ]
}

/// What an order would cover.
package struct ErasurePreview: APIBody {
    package var subjectCount: Int
    /// The topic, and then its copies in the cluster.
    package var topics: [String]

    package init(subjectCount: Int, topics: [String]) { (self.subjectCount, self.topics) = (subjectCount, topics) }

    package static let example = ErasurePreview(subjectCount: 1, topics: ["payments.orders"])
}

package struct ErasureItem: APIBody {
    package var id, environment, topic, tenant: String
    package var subjectCount: Int
    package var reference, orderedBy: String
    package var orderedAt: Moment
    package var stage: ErasureStage
    /// So far. Each replica and each other place counts its own copy of a record.
    package var erasedRecords: Int64 = 0
    /// What holds the order back, as sentences.
    package var awaited: [String] = []
    package var certifiedAt: Moment?
    /// The SHA-256 of the certificate, as the cluster's audit log has it.
    package var certificateHash: String?
    /// That of the verdict, once the order is certified. The erasure is complete only if this is `passed`.
    package var result: VerdictResult?
    /// The subjects that had records; absent until the order is certified, and if the cluster does not know.
    package var foundCount: Int?
    /// The positions of the others, and the verdict. A list of erasures has neither.
    package var notFound: [Int]?
    package var verdict: VerdictView?
    /// What the teams of the sinks in the verdict have confirmed, which never changes the result. A list has none.
    package var sinks: [SinkErasureView]?

    package init(
        id: String, environment: String, topic: String, tenant: String, subjectCount: Int, reference: String,
        orderedBy: String, orderedAt: Moment, stage: ErasureStage
    ) {
        (self.id, self.environment, self.topic, self.tenant) = (id, environment, topic, tenant)
        (self.subjectCount, self.reference, self.orderedBy) = (subjectCount, reference, orderedBy)
        (self.orderedAt, self.stage) = (orderedAt, stage)
    }

    package static var example: ErasureItem {
        var item = ErasureItem(
            id: "fJ2bx7KqTzWa", environment: "production", topic: "payments.orders", tenant: "payments",
            subjectCount: 1, reference: "PRIVACY-128", orderedBy: "ann@example.com", orderedAt: .example,
            stage: .failed)
        (item.erasedRecords, item.awaited) = (42, ["Broker 3 is unavailable."])
        (item.certifiedAt, item.certificateHash) = (.example, String(repeating: "5e", count: 32))
        (item.result, item.foundCount, item.notFound, item.verdict) = (.failed, 0, [1], .example)
        item.sinks = [.example]
        return item
    }

    package static let schemaName = "Erasure"
}

package struct CertificateView: APIBody {
    package var certificate: String
    /// The SHA-256 of `certificate`.
    package var hash: String
    /// What it cannot vouch for.
    package var limits: [String]

    package init(certificate: String, hash: String, limits: [String]) {
        (self.certificate, self.hash, self.limits) = (certificate, hash, limits)
    }

    package static let example = CertificateView(
        certificate: "Certificate of erasure …", hash: String(repeating: "5e", count: 32), limits: ["Backups"])
    package static let schemaName = "ErasureCertificate"
}
