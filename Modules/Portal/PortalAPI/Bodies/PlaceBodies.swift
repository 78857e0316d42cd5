// SPDX-License-Identifier: Apache-2.0

/// One place that has records of a topic, or may have them.
package struct PlaceItem: APIBody {
    /// How the records get there: `topic` for the topic itself, `tier`, `mirror`, `dead-letters`, `unmirrored`,
    /// `archive`, `copied`, `derived`, `deleted`, `former-mirror`, `table`, `sink`, `relay` or `inferred` by lineage.
    package var kind: String
    /// The position in the list of the earlier place that it hangs on; absent for the topic itself.
    package var parent: Int?
    /// Whether the records come from there to its parent, and not the other way.
    package var isOrigin = false
    /// Whether nothing proves that it has records: it is inferred, or an earlier release may have made it.
    package var isUncertain = false
    package var topic: String
    /// False for the name of a topic that no longer exists, or does not yet.
    package var exists = true
    /// Absent if its cluster is none of the portal's environments; `cluster` then has the id.
    package var environment, cluster: String?
    /// Absent if none is named.
    package var region: String?
    /// Only for the topic itself.
    package var replicas: Int?
    /// The application that reads the parent and writes an inferred topic.
    package var application: String?
    /// Absent if it is not known.
    package var protection: PlaceProtection?
    /// Why it is less protected than the topic, or gets no records.
    package var warnings: [String] = []

    package init(kind: String, topic: String) { (self.kind, self.topic) = (kind, topic) }

    package static var example: PlaceItem {
        var item = PlaceItem(kind: "inferred", topic: "reports.totals")
        (item.parent, item.isUncertain, item.environment, item.cluster) = (
            0, true, "production", "q1Sh-9_ISia_zwGINzRvyQ"
        )
        (item.region, item.replicas, item.application) = ("eu-west", 3, "reports.daily")
        item.protection = .example
        item.warnings = ["It lacks the classification 'personal'."]
        return item
    }

    package static let schemaName = "Place"
}

package struct PlaceProtection: APIBody {
    package var classification, residency: String?
    package var hasMasks: Bool
    /// Absent unless the caller may see the topic's schemas.
    package var maskedFields: [String]?
    package var erasureSubject: String?

    package init(classification: String?, residency: String?, hasMasks: Bool) {
        (self.classification, self.residency, self.hasMasks) = (classification, residency, hasMasks)
    }

    package static var example: PlaceProtection {
        var protection = PlaceProtection(classification: "internal", residency: "eu-*", hasMasks: true)
        (protection.maskedFields, protection.erasureSubject) = (["email"], "key")
        return protection
    }

    /// Such as `personal, masked, stays in eu-*`.
    package var words: String {
        [classification ?? "not classified", hasMasks ? "masked" : nil, residency.map { "stays in \($0)" }]
            .compactMap(\.self).joined(separator: ", ")
    }
}

/// Where the records of a topic are.
package struct PlacesView: APIBody {
    /// The first is the topic itself.
    package var places: [PlaceItem]
    /// Why there may be more places than are listed; empty if there is no such reason.
    package var gaps: [String]

    package init(places: [PlaceItem], gaps: [String]) { (self.places, self.gaps) = (places, gaps) }

    package static let example = PlacesView(places: [.example], gaps: ["There are more places than can be listed."])
    package static let schemaName = "Places"
}

extension PlaceItem {
    /// The kind of a mirror that no link feeds any more.
    package static let formerMirror = "former-mirror"

    /// Whether clients can read it, unlike the objects of a tiered or a deleted topic.
    package var isTopic: Bool { exists && !["tier", "relay", "deleted", "table", "sink"].contains(kind) }

    /// What the place is, such as `dead letters`.
    package var role: String {
        if isOrigin { return "a source of its records" }
        let words =
            switch kind {
            case "topic": replicas.map { "\($0) \($0 == 1 ? "replica" : "replicas")" } ?? "replicas"
            case "tier": "tiered storage"
            case "relay": "replication objects"
            case "table": "Iceberg table"
            case "sink": "connector or subscription"
            case Self.formerMirror: "former mirror"
            case "dead-letters": "dead letters"
            case "copied": "copied records"
            case "unmirrored": "unmirrored records"
            case "deleted": "deleted, restorable"
            case "inferred": "inferred"
            default: kind
            }
        return !exists ? "\(words), does not exist" : isUncertain && kind != "inferred" ? "possibly \(words)" : words
    }

    /// Its region, and its environment or cluster.
    package var location: String {
        let other = cluster?.isEmpty == false ? "cluster \(cluster ?? "")" : "another cluster"
        let home = kind == "table" ? "the lake" : kind == "sink" ? "another system" : environment ?? other
        return region.map { $0 == home ? home : "\($0) (\(home))" } ?? home
    }
}
