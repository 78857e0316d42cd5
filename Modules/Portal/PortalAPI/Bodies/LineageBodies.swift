// SPDX-License-Identifier: Apache-2.0

package import Tenancy

// MARK: Lineage

package struct LineageBody: APIBody {
    package var topic, tenant, environment: String
    /// The first and the last day of the volumes.
    package var from, to: String
    package var producers, consumers: [LineageUser]
    package var graph: LineageGraphBody
    /// Absent unless the topic is derived, or a derived topic reads it.
    package var columns: [ColumnEdge]?
    /// The topics between which people have copied records; absent if there are none.
    package var copies: [CopyArrow]?

    package init(
        topic: String, tenant: String, environment: String, from: String, to: String, producers: [LineageUser],
        consumers: [LineageUser], graph: LineageGraphBody, columns: [ColumnEdge]? = nil, copies: [CopyArrow]? = nil
    ) {
        (self.columns, self.copies) = (columns, copies)
        (self.topic, self.tenant, self.environment, self.from) = (topic, tenant, environment, from)
        (self.to, self.producers, self.consumers, self.graph) = (to, producers, consumers, graph)
    }

    package static let example = LineageBody(
        topic: "payments.orders", tenant: "payments", environment: "production", from: "2027-12-02", to: "2027-12-31",
        producers: [.example], consumers: [.example], graph: .example, columns: [.example], copies: [.example])
    package static let schemaName = "Lineage"
}

/// Points from a topic to one into which its records were copied.
package struct CopyArrow: APIBody {
    package var from, to: String

    package init(from: String, to: String) { (self.from, self.to) = (from, to) }

    package static let example = CopyArrow(from: "payments.orders", to: "payments.orders-test")
}

/// A producer or consumer of the topic.
package struct LineageUser: APIBody {
    package var application, principal, tenant: String
    package var bytes, records: Int64
    package var lastSeen: Moment
    /// Consumers only.
    package var groups: [String]?
    /// Present if there is exactly one.
    package var group: String?

    package init(
        application: String, principal: String, tenant: String, bytes: Int64, records: Int64, lastSeen: Moment,
        groups: [String]? = nil, group: String? = nil
    ) {
        (self.application, self.principal, self.tenant, self.bytes) = (application, principal, tenant, bytes)
        (self.records, self.lastSeen, self.groups, self.group) = (records, lastSeen, groups, group)
    }

    package static let example = LineageUser(
        application: "reports.daily", principal: "User:reports.daily", tenant: "reports", bytes: 1_048_576,
        records: 4_096, lastSeen: .example, groups: ["reports.totals"], group: "reports.totals")
}

package struct LineageGraphBody: APIBody {
    package var nodes: [LineageNode]
    package var edges: [LineageArrow]
    package var isTruncated: Bool
    /// What lies beyond the applications that are connectors.
    package var systems: [LineageSystem]?

    package init(nodes: [LineageNode], edges: [LineageArrow], isTruncated: Bool, systems: [LineageSystem]? = nil) {
        self.systems = systems
        (self.nodes, self.edges, self.isTruncated) = (nodes, edges, isTruncated)
    }

    package static let example = LineageGraphBody(
        nodes: [.example], edges: [.example], isTruncated: false, systems: [.example])
}

/// The system from which a connector fills a topic, or to which it delivers one.
package struct LineageSystem: APIBody {
    package var connector, application, topic: String
    package var isSink: Bool
    /// Absent if the portal does not know the connector's settings.
    package var product: String?
    /// Only for the teams of the connector and of the topic.
    package var location: String?

    package static let example = LineageSystem(
        connector: "reports.archive", application: "reports.archive", topic: "payments.orders", isSink: true,
        product: "MongoDB", location: "mongo:27017/reports")
}

extension LineageSystem {
    package init(_ flow: ConnectorFlow, at topic: String, showsLocation: Bool) {
        self.init(
            connector: flow.name, application: flow.user, topic: topic, isSink: flow.isSink,
            product: flow.system?.product, location: showsLocation ? flow.system?.location : nil)
    }

    package var name: String { product ?? "another system" }
    package var title: String { location.map { "\(name) \($0)" } ?? name }
}

package struct LineageNode: APIBody {
    package enum Kind: String, Codable, Choice { case topic, application, table }

    package var id: String
    package var kind: Kind
    package var name, tenant: String
    /// The number of edges from the topic in the middle; negative upstream.
    package var distance: Int
    /// Present if it is in another environment than the topic that was asked about.
    package var environment: String?

    package init(id: String, kind: Kind, name: String, tenant: String, distance: Int, environment: String? = nil) {
        (self.id, self.kind, self.name) = (id, kind, name)
        (self.tenant, self.distance, self.environment) = (tenant, distance, environment)
    }

    package static let example = LineageNode(
        id: "application:reports.daily", kind: .application, name: "reports.daily", tenant: "reports", distance: 1,
        environment: "overseas")
}

/// Points the way that the data goes.
package struct LineageArrow: APIBody {
    package var from, to: String
    package var groups: [String]
    /// Absent if the caller may not see them.
    package var bytes, records: Int64?
    package var lastSeen: Moment

    package init(
        from: String, to: String, groups: [String], bytes: Int64? = nil, records: Int64? = nil, lastSeen: Moment
    ) {
        (self.from, self.to, self.groups) = (from, to, groups)
        (self.bytes, self.records, self.lastSeen) = (bytes, records, lastSeen)
    }

    package static let example = LineageArrow(
        from: "topic:payments.orders", to: "application:reports.daily", groups: ["reports.totals"], bytes: 1_048_576,
        records: 4_096, lastSeen: .example)
}

// MARK: Impact

package struct ImpactBody: APIBody {
    package var topic: String
    package var producers: [LineageUser]
    package var consumers: [AffectedConsumer]
    package var topics: [AffectedTopic]
    package var tenants: [AffectedTenant]
    package var isTruncated: Bool
    /// The topic's Iceberg table, as `namespace.name`.
    package var table: String?

    package init(
        topic: String, producers: [LineageUser], consumers: [AffectedConsumer], topics: [AffectedTopic],
        tenants: [AffectedTenant], isTruncated: Bool, table: String? = nil
    ) {
        self.table = table
        (self.topic, self.producers, self.consumers) = (topic, producers, consumers)
        (self.topics, self.tenants, self.isTruncated) = (topics, tenants, isTruncated)
    }

    package static let example = ImpactBody(
        topic: "payments.orders", producers: [.example], consumers: [.example], topics: [.example],
        tenants: [.example], isTruncated: false, table: "payments.orders")
    package static let schemaName = "Impact"
}

package struct AffectedConsumer: APIBody {
    package var application, tenant: String
    /// The topic through which the data reaches it.
    package var reads: String
    package var groups: [String]
    /// 1 for a direct consumer.
    package var hops: Int
    package var lastSeen: Moment
    /// Present if it is in another environment than the topic that was asked about.
    package var environment: String?

    package init(
        application: String, tenant: String, reads: String, groups: [String], hops: Int, lastSeen: Moment,
        environment: String? = nil
    ) {
        (self.application, self.tenant, self.reads, self.groups) = (application, tenant, reads, groups)
        (self.hops, self.lastSeen, self.environment) = (hops, lastSeen, environment)
    }

    package static let example = AffectedConsumer(
        application: "reports.daily", tenant: "reports", reads: "payments.orders", groups: ["reports.totals"], hops: 1,
        lastSeen: .example, environment: "overseas")
}

package struct AffectedTopic: APIBody {
    package var name, tenant, writtenBy: String
    package var hops: Int
    package var lastSeen: Moment
    /// Present if it is in another environment than the topic that was asked about.
    package var environment: String?

    package init(
        name: String, tenant: String, writtenBy: String, hops: Int, lastSeen: Moment, environment: String? = nil
    ) {
        (self.name, self.tenant, self.writtenBy) = (name, tenant, writtenBy)
        (self.hops, self.lastSeen, self.environment) = (hops, lastSeen, environment)
    }

    package static let example = AffectedTopic(
        name: "reports.totals", tenant: "reports", writtenBy: "reports.daily", hops: 1, lastSeen: .example,
        environment: "overseas")
}

package struct AffectedTenant: APIBody {
    package var name, contact: String

    package init(name: String, contact: String) { (self.name, self.contact) = (name, contact) }

    package static let example = AffectedTenant(name: "reports", contact: "#reports")
}
