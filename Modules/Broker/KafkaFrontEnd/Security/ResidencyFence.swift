// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import Shard

/// Keeps the records of a topic from links and users that take them to a region outside its residency,
/// from mirrors that do not have its protection yet, and from sinks that are not among its copies.
///
/// Any other client pays two comparisons of its client id for each fetch, and one look-up if any user has a region.
/// - SeeAlso: docs/guides/residency.md
struct ResidencyFence {
    /// Where a client takes records.
    struct Destination {
        /// The link's name; nil for another client.
        let link: String?
        /// Those of the client id and of the user. A link that names no region has nil.
        let regions: [String?]
        /// The name of a sink that the portal manages; nil for another client.
        var sink: String?
    }

    /// By the user's name.
    private var userRegions: [String: [String]] = [:]
    private var userRegionsText: String?
    /// Of the topics that clients with a destination have asked for.
    private var protections: [TopicID: Protection] = [:]

    /// nil for a client that is not known to copy records elsewhere.
    func destination(of request: RequestContext) -> Destination? {
        let isLink = request.clientID?.utf8.starts(with: Link.clientIDPrefix.utf8) ?? false
        let ofUser = userRegions.isEmpty ? nil : userRegions[request.connection.client.principal.name]
        if let clientID = request.clientID, clientID.utf8.starts(with: CopyKind.sinkClientIDPrefix.utf8) {
            let sink = String(clientID.dropFirst(CopyKind.sinkClientIDPrefix.count))
            return Destination(link: nil, regions: ofUser ?? [], sink: sink)
        }
        guard isLink, let clientID = request.clientID else { return ofUser.map { Destination(link: nil, regions: $0) } }
        let parts = clientID.dropFirst(Link.clientIDPrefix.count)
            .split(separator: "@", maxSplits: 1, omittingEmptySubsequences: false).map { String($0) }
        let region = parts.count == 2 && !parts[1].isEmpty ? parts[1] : nil
        return Destination(link: parts[0], regions: [region] + (ofUser ?? []))
    }

    /// The part of a topic's protection that binds its mirrors.
    mutating func protection(of id: TopicID, in image: MetadataImage) -> Protection {
        if let known = protections[id] { return known }
        guard let topic = image.topic(id) else { return Protection() }
        let protection = image.protection(of: topic.name).binding
        protections[id] = protection
        return protection
    }

    /// Takes in a new image, and returns whether fetches that wait have to be checked again.
    mutating func follow(_ image: MetadataImage, _ settings: BrokerSettings) -> Bool {
        let count = protections.count
        protections = protections.filter {
            image.topic($0.key).map { image.protection(of: $0.name).binding } == $0.value
        }
        let text = settings.text(of: BrokerSetting.userRegions.name)
        guard text != userRegionsText else { return protections.count != count }
        let users = settings[.userRegions]
        userRegionsText = text
        userRegions = [:]
        for name in users.names {
            // People write users as access rules show them, and put blanks around the equals sign.
            let user = Self.trimmed(name.hasPrefix("User:") ? name.dropFirst(5) : name[...])
            userRegions[user, default: []] += users[name].map { Self.trimmed($0[...]) }
        }
        return true
    }

    private static func trimmed(_ text: Substring) -> String {
        text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
}

extension ResidencyFence.Destination {
    /// Those of the topics that must not go here. The audit is told of them.
    func barred(_ topics: some Sequence<TopicID>, of request: RequestContext, on shard: BrokerShard) -> Set<TopicID> {
        var barred: Set<TopicID> = []
        for id in topics where !barred.contains(id) {
            guard let objection = objection(to: id, on: shard), let topic = shard.image.topic(id) else { continue }
            barred.insert(id)
            shard.audit(
                AuditEvent(
                    request.api.name, by: request.connection.client, at: shard.wallClock, on: ["topic:\(topic.name)"],
                    .denied, detail: objection), of: request.label)
        }
        return barred
    }

    private func objection(to id: TopicID, on shard: BrokerShard) -> String? {
        // The controller records no sink outside the residency, and narrows no residency against a recorded one.
        if let sink, !shard.image.copies(of: id).contains(where: { $0.isSink && $0.link == sink }) {
            return "the sink is not among the topic's copies"
        }
        let residency = KafkaService.of(shard).fence.protection(of: id, in: shard.image).residency
        guard let place = regions.firstIndex(where: { !residency.allows($0) }) else { return nil }
        let reader = link.map { "link '\($0)'" } ?? "the user"
        let region = regions[place].map { "is in region \($0)" } ?? "has no region"
        return "\(Residency.settingName) is \(residency), and \(reader) \(region)"
    }

    /// Those of the topics whose mirrors, as the link has announced them, would protect the records less.
    ///
    /// - Parameter cluster: The id of the link's cluster.
    func unprotected(_ topics: some Sequence<TopicID>, in cluster: String?, on shard: BrokerShard) -> Set<TopicID> {
        guard let link else { return [] }
        return Set(topics).filter { id in
            let protection = KafkaService.of(shard).fence.protection(of: id, in: shard.image)
            guard !protection.isEmpty else { return false }
            let copy = shard.image.copies(of: id).first { $0.cluster == cluster && $0.link == link }
            // A mirror that has announced nothing may be tiered abroad, for all that this cluster knows.
            return !protection.shortfall(ofMirrorWith: copy?.protection ?? Protection()).isEmpty
        }
    }

    /// A link tells a residency from a missing right by this code. Other clients know only the usual one.
    var refusalCode: ErrorCode { link == nil ? .topicAuthorizationFailed : .policyViolation }
}
