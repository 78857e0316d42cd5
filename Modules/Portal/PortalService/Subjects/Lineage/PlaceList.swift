// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import PortalAPI
internal import Primitives
internal import Settings
package import Tenancy

/// Joins a cluster's graph of copies with what lineage suggests, as one account may see it.
package struct PlaceList: Sendable {
    package static let countMax = 500
    /// What only the owner's members know of: deleted topics, and the archives of retired ones.
    private static let privateKinds: Set = ["deleted", "archive"]

    private let topic: OwnedTopic
    private let isMember, seesFields: Bool
    /// Each hangs on an earlier one.
    package private(set) var places: [PlaceItem] = []
    package private(set) var isTruncated = false
    /// What the data that reaches a place needs, by position.
    private var needs: [Protection] = []
    /// The positions of the topics, by the id of their rows.
    private var positions: [String: Int] = [:]

    /// - Parameters:
    ///   - graph: Empty if the cluster did not answer.
    ///   - isMember: Whether the account has a role in the topic's tenant.
    ///   - seesFields: Whether it may see the topic's schemas.
    ///   - environments: The names of the portal's environments, by the ids of their clusters.
    ///   - tenants: The account's. Outside the topic's tenant, it sees only the sinks of these.
    package init(
        of topic: OwnedTopic, replicas: Int?, graph: Admin.CopyGraphResponse, isMember: Bool, seesFields: Bool,
        environments: [String: String], tenants: Set<String> = []
    ) {
        (self.topic, self.isMember, self.seesFields) = (topic, isMember, seesFields)
        let protection = topic.protection.joined(with: graph.nodes.first?.knownProtection ?? Protection())
        var root = PlaceItem(kind: "topic", topic: topic.name)
        (root.environment, root.replicas) = (topic.environment, replicas)
        root.region = graph.nodes.first.flatMap { $0.region.isEmpty ? nil : $0.region }
        root.protection = PlaceProtection(protection, withFields: seesFields)
        add(root, needing: protection)

        var placed: [Int32: Int] = [0: 0]
        for edge in graph.edges where isMember || !edge.isPossible && !Self.privateKinds.contains(edge.kind) {
            let (near, far) = placed[edge.from] == nil ? (edge.to, edge.from) : (edge.from, edge.to)
            guard let parent = placed[near], placed[far] == nil, graph.nodes.indices.contains(Int(far)),
                case let node = graph.nodes[Int(far)], far == edge.to || node.isOrigin
            else { continue }
            guard node.kind != "sink" || isMember || tenants.contains(node.name.tenantPrefix) else { continue }
            let route = node.isFormer && edge.kind == "mirror" ? PlaceItem.formerMirror : edge.kind
            let kind = ["table", "sink"].contains(node.kind) ? node.kind : route
            var place = PlaceItem(kind: kind, topic: node.name)
            (place.parent, place.isOrigin, place.exists) = (parent, node.isOrigin, node.kind != "absent")
            place.isUncertain = edge.isPossible || places[parent].isUncertain
            place.environment = node.isRemote ? environments[node.cluster] : topic.environment
            place.cluster = place.environment == nil && kind != "sink" ? node.cluster : nil
            place.region = node.region.isEmpty ? nil : node.region
            // An origin, or a topic that takes the records of many, may have masks for fields of other teams.
            let isAlike = Set(node.protection.maskedFields).isSubset(of: protection.maskedFields)
            let shown = seesFields && isAlike && !place.isUncertain
            let isStore = ["tier", "relay"].contains(edge.kind)
            place.protection =
                isStore
                ? places[parent].protection : node.knownProtection.map { PlaceProtection($0, withFields: shown) }
            if isMember, !place.isUncertain, !node.problem.isEmpty { place.warnings = [node.problem.asSentence] }
            placed[far] = add(place, needing: protection)
        }
    }

    /// The topics in the portal's environments that have the records, and whose readers may pass them on.
    package var holders: [PlaceItem] {
        places.filter { $0.isTopic && $0.environment != nil && !$0.isOrigin && !$0.isUncertain }
    }

    /// Adds the topics that lineage suggests for one of `holders`.
    ///
    /// - Parameter tenants: Those whose masked fields the account may know.
    package mutating func add(_ inferred: [InferredTopic], below holder: PlaceItem, tenants: Set<String>) {
        for each in inferred where positions[each.topic.id] == nil {
            // The origin is missing if it was deleted since.
            let known = [each.origin, holder.topic].compactMap { positions[OwnedTopic.id(each.topic.environment, $0)] }
            guard let parent = known.first else { continue }
            var needed = needs[parent].binding
            // An application may name people in a way of its own.
            needed.subject = .unnamed
            if each.isReadMasked, !needed.maskedFields.isEmpty { needed = Protection(residency: needed.residency) }
            var place = PlaceItem(kind: "inferred", topic: each.topic.name)
            (place.parent, place.isUncertain, place.application) = (parent, true, each.application)
            (place.environment, place.region) = (each.topic.environment, holder.region)
            place.protection = PlaceProtection(
                each.topic.protection, withFields: tenants.contains(each.topic.tenant))
            let lacking = each.topic.protection.weakenings(from: needed).map { weakening in
                if case .unmasked = weakening, !seesFields { "masks" } else { weakening.description }
            }
            if !lacking.isEmpty {
                place.warnings = ["It lacks \(lacking.joined(separator: " and ")) of \(topic.name)."]
            }
            add(place, needing: needed)
        }
    }

    /// - Returns: Its position; nil if the list is full.
    @discardableResult
    private mutating func add(_ place: PlaceItem, needing protection: Protection) -> Int? {
        guard places.count < Self.countMax else {
            isTruncated = true
            return nil
        }
        if place.isTopic, let environment = place.environment {
            positions[OwnedTopic.id(environment, place.topic)] = places.count
        }
        places.append(place)
        needs.append(protection)
        return places.count - 1
    }
}

extension Admin.CopyNode {
    fileprivate var knownProtection: Protection? {
        guard hasProtection else { return nil }
        return Protection(settings: [
            Protection.classificationName: protection.classification, Protection.subjectName: protection.erasureSubject,
            Protection.maskedFieldsName: protection.maskedFields.joined(separator: ","),
            Residency.settingName: protection.residency,
        ])
    }
}

extension PlaceProtection {
    /// - Parameter withFields: Whether to name the masked fields, and the field that names a person.
    fileprivate init(_ protection: Protection, withFields: Bool) {
        let settings = protection.settings
        self.init(
            classification: settings[Protection.classificationName], residency: settings[Residency.settingName],
            hasMasks: !protection.maskedFields.isEmpty)
        if withFields { (maskedFields, erasureSubject) = (protection.maskedFields, settings[Protection.subjectName]) }
    }
}
