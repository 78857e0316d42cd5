// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

/// What a connection's produce requests for many partitions have found out: the topics that exist and that the client
/// may write to. Such requests name other partitions each time, so a route is kept for each topic, not for a pattern.
struct TopicRoutes {
    /// The most topics of a connection. Requests that name a further topic take the general path.
    private static let countMax = 1_000

    /// Compared byte by byte, as access rules compare it.
    fileprivate struct Name: Primitives.Name { let rawValue: String }

    fileprivate struct Route {
        let topic: TopicID
        let partitionCount: Int
    }

    private var byName: [Name: Route] = [:]
    private var byID: [TopicID: Route] = [:]
    /// The transactional id that the client last used and may write with.
    fileprivate var transactionalID: Name?

    fileprivate var isFull: Bool { byName.count + byID.count >= Self.countMax }

    fileprivate subscript(topic: ProduceRequest.TopicProduceData, version: Int16) -> Route? {
        get { version >= 13 ? byID[topic.topicID] : byName[Name(topic.name)] }
        set { if version >= 13 { byID[topic.topicID] = newValue } else { byName[Name(topic.name)] = newValue } }
    }
}

extension ProduceHandler {
    /// Gives the connection routes to those topics of `request` that can do without the general path.
    func addTopicRoutes(for request: ProduceRequest, _ context: RequestContext) {
        let (connection, version) = (context.connection, context.version)
        // Ask for the rules themselves. A refusal that is only audited must be audited each time.
        if let id = request.transactionalID {
            guard shard.authorizer?.grants(connection.client, .write, .transactionalID, id) != false else { return }
            connection.topicRoutes.transactionalID = TopicRoutes.Name(id)
        }
        for named in request.topicData where connection.topicRoutes[named, version] == nil {
            guard !connection.topicRoutes.isFull else { return }
            guard let topic = version >= 13 ? shard.image.topic(named.topicID) : shard.image.topic(named: named.name),
                shard.authorizer?.grants(connection.client, .write, .topic, topic.name) != false
            else { continue }
            connection.topicRoutes[named, version] = .init(topic: topic.id, partitionCount: topic.partitions.count)
        }
    }

    /// The parts of a request for many partitions whose topics all have routes. Nil if it needs the general path.
    func routedParts(of request: ProduceRequest, _ terms: ProduceTerms, _ context: RequestContext) -> [ProducedRecords]?
    {
        let count = request.topicData.reduce(0) { $0 + $1.partitionData.count }
        guard count > 1 else { return nil }
        let routes = context.connection.topicRoutes
        if let id = request.transactionalID, TopicRoutes.Name(id) != routes.transactionalID { return nil }
        var parts: [ProducedRecords] = []
        parts.reserveCapacity(count)
        for topic in request.topicData {
            guard let route = routes[topic, context.version] else { return nil }
            for partition in topic.partitionData {
                guard partition.index >= 0, partition.index < route.partitionCount, partition.expectedEndOffset == -1
                else { return nil }
                let id = PartitionID(topic: route.topic, index: PartitionIndex(partition.index))
                parts.append(ProducedRecords(partition.records, to: .known(id), terms))
            }
        }
        return parts
    }
}
