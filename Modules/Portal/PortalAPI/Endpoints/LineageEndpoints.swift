// SPDX-License-Identifier: Apache-2.0

internal import Text

package enum LineageEndpoints {
    package static let lineage = Endpoint<NoContent, LineageBody>(
        .get, "topics/{topic}/lineage", "Who was seen writing and reading a topic, and the graph around it", .viewer,
        query: [.environment, .lineageDays, .lineageDepth])
    package static let impact = Endpoint<NoContent, ImpactBody>(
        .get, "topics/{topic}/impact", "Who breaks if a topic goes", .viewer, query: [.environment, .lineageDays])
    package static let places = Endpoint<NoContent, PlacesView>(
        .get, "topics/{topic}/places", "Where a topic's records are, and how each place is protected", .account,
        query: [.environment])
    package static let tenantEvents = Endpoint<NoContent, RawContent>(
        .get, "tenants/{tenant}/openlineage", "A tenant's applications as OpenLineage events", .viewer,
        query: [.environment, .lineageDays, .datasetNamespace] + .paging)
    package static let allEvents = Endpoint<NoContent, RawContent>(
        .get, "openlineage", "All applications as OpenLineage events", .platformAdmin,
        query: [.environment, .lineageDays, .datasetNamespace] + .paging)
}

extension Parameter {
    package static let lineageDays = Parameter(
        name: "days", meaning: "The period, in days of UTC up to and including today",
        schema: ["type": "integer", "minimum": 1, "maximum": 400, "default": 30])
    package static let lineageDepth = Parameter(
        name: "depth", meaning: "How many applications in a row the graph follows, upstream and downstream",
        schema: ["type": "integer", "minimum": 1, "maximum": 10, "default": 2])
    package static let datasetNamespace = Parameter(
        name: "namespace", meaning: "The namespace of the datasets; absent: kafka://host:port of the first broker")
}
