// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Ledger
internal import PortalAPI
internal import Primitives
package import Tenancy
package import Text
internal import Usage
internal import UsageStore

extension LineageService {
    /// An OpenLineage `JobEvent` for each application and connector that was seen in the last days, sorted by name.
    ///
    /// - Parameters:
    ///   - tenant: Nil for all users of the cluster, which only platform administrators may see.
    ///   - namespace: The namespace of the datasets; nil for the address of the cluster's first broker.
    package func openLineageEvents(
        of tenant: String?, in environment: String? = nil, dayCount: Int = 30, namespace: String? = nil,
        from first: Int, atMost count: Int, for account: Account
    ) async throws -> Page<JSONValue> {
        let environment = try self.environment(environment)
        if let tenant {
            _ = try await store.read { try $0.tenant(tenant, for: account, as: .viewer) }
        } else if !account.isPlatformAdmin {
            throw TenancyRefusal.forbidden(needs: "a platform administrator")
        }
        let contacts = try await environment.usage.read { usage in
            try usage.contacts(of: tenant.map { .principals(prefix: "\($0).") } ?? .all)
        }
        let storage = try await store.read { try $0.storageTopics(in: environment.name) }
        let start = clock.days(last: dayCount).lowerBound.start
        let edges = (contacts.edges(.read) + contacts.edges(.write)).filter {
            $0.isOneApplication && $0.lastSeen >= start && !storage.contains($0.topic)
        }
        let namespace = if let namespace { namespace } else { try await environment.datasetNamespace() }
        return try await store.read { rows in
            let outside = try connectors.ends(in: environment.name, of: rows)
            var jobs: [String: [LineageEdge]] = [:]
            var flows: [String: ConnectorFlow] = [:]
            for edge in edges {
                let found = outside.flows(over: edge)
                for flow in found { flows[flow.name] = flow }
                for name in found.isEmpty ? [edge.principal] : found.map(\.name) {
                    jobs[name, default: []].append(edge)
                }
            }
            let rest = jobs.sorted { $0.key < $1.key }.dropFirst(first)
            let events = try rest.prefix(count).map { name, edges in
                let derived = try rows.find(DerivedTopic.self, DerivedTopic.id(environment.name, name))
                return OpenLineageJob(
                    name: name, tenant: try rows.tenures.tenant(prefixing: name), environment: environment.name,
                    edges: edges, connector: flows[name], query: try derived.flatMap(rows.derivedLineage.current)
                ).event(datasetNamespace: namespace)
            }
            return Page(items: events, next: rest.count > count ? first + count : nil)
        }
    }
}

extension ClusterEnvironment {
    /// OpenLineage names a Kafka cluster by one bootstrap address. This takes the one that applications are given.
    fileprivate func datasetNamespace() async throws -> String {
        let endpoints = try await brokers().flatMap(\.endpoints)
        guard let endpoint = endpoints.first(where: { $0.securityProtocol.hasPrefix("SASL") }) ?? endpoints.first
        else { throw ClusterTrouble.unable(environment: name, because: "it has no broker") }
        return "kafka://\(endpoint.host):\(endpoint.port)"
    }
}

/// An application with all its edges. Brokers see no runs, so it is reported as static lineage.
private struct OpenLineageJob {
    private static let producer: JSONValue = "urn:myelin:portal"
    private static let specification = "https://openlineage.io/spec"

    let name: String
    let tenant: String
    let environment: String
    let edges: [LineageEdge]
    let connector: ConnectorFlow?
    /// Set for a derived topic, whose output has the name of its application.
    let query: QueryLineage?

    func event(datasetNamespace: String) -> JSONValue {
        func datasets(_ direction: LineageEdge.Direction) -> JSONValue {
            var all = edges.filter { $0.direction == direction }.map { (namespace: datasetNamespace, name: $0.topic) }
            if let connector, connector.isSink == (direction == .write) {
                all += connector.datasets(behind: edges.filter { $0.direction != direction }.map(\.topic))
            }
            return .array(
                all.map {
                    let dataset: JSONValue = ["namespace": .string($0.namespace), "name": .string($0.name)]
                    guard let query, $0.name == name else { return dataset }
                    return dataset.adding(["facets": ["columnLineage": columnFacet(of: query, in: datasetNamespace)]])
                })
        }
        return [
            "eventTime": .string(Moment(edges.map(\.lastSeen).max() ?? .none).text), "producer": Self.producer,
            "schemaURL": .string("\(Self.specification)/2-0-2/OpenLineage.json#/$defs/JobEvent"),
            "job": ["namespace": .string("myelin-\(environment)"), "name": .string(name), "facets": facets],
            "inputs": datasets(.read), "outputs": datasets(.write),
        ]
    }

    private func columnFacet(of query: QueryLineage, in namespace: String) -> JSONValue {
        let fields = query.columns.map { column in
            let inputs = column.sources.map { field -> JSONValue in
                ["namespace": .string(namespace), "name": .string(field.topic), "field": .string(field.name)]
            }
            return JSONMember(column.name, ["inputFields": .array(inputs)])
        }
        return facet("ColumnLineageDatasetFacet", version: "1-2-0", ["fields": .object(fields)])
    }

    private var facets: JSONValue {
        let type: JSONValue = ["processingType": "STREAMING", "integration": "MYELIN", "jobType": "JOB"]
        let owners: JSONValue = ["owners": [["name": .string("team:\(tenant)")]]]
        return JSONValue(omittingEmpty: [
            "jobType": facet("JobTypeJobFacet", version: "2-0-4", type),
            "ownership": tenant.isEmpty ? nil : facet("OwnershipJobFacet", version: "1-0-1", owners),
        ])
    }

    private func facet(_ name: String, version: String, _ members: JSONValue) -> JSONValue {
        members.adding([
            "_producer": Self.producer,
            "_schemaURL": .string("\(Self.specification)/facets/\(version)/\(name).json#/$defs/\(name)"),
        ])
    }
}
