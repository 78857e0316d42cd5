// SPDX-License-Identifier: Apache-2.0

internal import HTTPEvents
package import HTTPRouting
package import KafkaFrontEnd
package import Shard
internal import Synchronization
package import Transport

/// The paths of a broker's HTTP port that write and read topics.
package final class HTTPTopicService: HTTPSection {
    package let prefixes = EventRoute.prefixes
    package let bodyByteCountMax = EventLimits.bodyByteCountMax
    private let requests = OpenRequests()
    private let producing: HTTPProduceService
    private let reading: HTTPReadService
    private let shardCount: Int
    private let turn = Atomic(0)

    /// The service answers with 503 until `open` is called.
    package init(
        of node: BrokerIdentity, shards: ShardSet, _ port: HTTPTerms, logins recent: RecentLogins,
        registry: any SchemaRegistryPort
    ) {
        let (logins, topics) = (HTTPLogins(shards: shards, port, node.settings, recent: recent), RecentTopics())
        producing = HTTPProduceService(
            of: node, shards: shards, requests, logins: logins, topics: topics, registry: registry)
        reading = HTTPReadService(
            of: node, shards: shards, requests, logins: logins, topics: topics, registry: registry)
        shardCount = shards.loops.count
    }

    package var bodies: MemoryBudget { producing.bodies }

    package var currentCounts: (produce: HTTPCounts, read: HTTPCounts) {
        (producing.currentCounts, reading.currentCounts)
    }

    package func open() {
        reading.open()
        requests.open()
    }

    /// Refuses new requests, and gives those in progress a few seconds to be answered. It then tells the streams to
    /// end, and does not wait for them.
    package func drain() async {
        await requests.drain()
        reading.close()
    }

    package func respond(to request: HTTPRequest) async -> HTTPAnswer {
        let home = turn.add(1, ordering: .relaxed).oldValue % shardCount
        guard !ReadRoute.claims(request) else { return await reading.respond(to: request, on: home) }
        return HTTPAnswer(await producing.respond(to: request, on: home))
    }

    package func refuse(status: Int, reason: String, target: String) -> HTTPResponse {
        producing.refuse(status: status, reason: reason, target: target)
    }
}
