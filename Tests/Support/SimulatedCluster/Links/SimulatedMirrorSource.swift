// SPDX-License-Identifier: Apache-2.0

import KafkaAdminProtocol
import KafkaProtocol
import Metadata
import Primitives
import Shard

/// The way from one shard to the Kafka ports of the other cluster, over the network of the simulator.
final class SimulatedMirrorSource: MirrorSource {
    fileprivate unowned let broker: SimulatedBroker
    fileprivate let shard: Int
    fileprivate unowned let cluster: LinkedCluster

    init(of broker: SimulatedBroker, shard: Int, to cluster: LinkedCluster) {
        (self.broker, self.shard, self.cluster) = (broker, shard, cluster)
    }

    func connection(to address: String, of link: Link) -> any SourceConnection {
        guard let port = address.split(separator: ":").last.flatMap({ Int32($0) }) else {
            preconditionFailure("\(address) has no port")
        }
        return SimulatedSourceConnection(to: NodeID(port), through: self)
    }

    func copiedKeyNeeds(of link: Link) -> [Int32]? { nil }

    func needsKeys(for mirror: Mirror, in image: MetadataImage) -> Bool { false }

    func copyKeys(for mirror: Mirror, in image: MetadataImage, then reply: @escaping (String?) -> Void) { reply(nil) }
}

private final class SimulatedSourceConnection: SourceConnection {
    private static let answerTime = Nanoseconds.seconds(3)

    private let node: NodeID
    private let source: SimulatedMirrorSource
    private var session: KafkaSession?

    init(to node: NodeID, through source: SimulatedMirrorSource) { (self.node, self.source) = (node, source) }

    func metadata(_ request: MetadataRequest, then reply: @escaping (Result<MetadataResponse, SourceFault>) -> Void) {
        send(request, version: 12, then: reply)
    }

    func fetch(
        _ request: FetchRequest, versionMax: Int16, then reply: @escaping (Result<FetchResponse, SourceFault>) -> Void
    ) { send(request, version: versionMax, then: reply) }

    func listOffsets(
        _ request: ListOffsetsRequest, then reply: @escaping (Result<ListOffsetsResponse, SourceFault>) -> Void
    ) { send(request, version: 7, then: reply) }

    func epochEnds(
        _ request: OffsetForLeaderEpochRequest,
        then reply: @escaping (Result<OffsetForLeaderEpochResponse, SourceFault>) -> Void
    ) { send(request, version: 4, then: reply) }

    func settings(
        _ names: [String], of topics: [String],
        then reply: @escaping (Result<[String: [String: String]], SourceFault>) -> Void
    ) {
        var request = DescribeConfigsRequest()
        request.resources = topics.map { topic in
            var resource = DescribeConfigsRequest.DescribeConfigsResource()
            (resource.resourceType, resource.resourceName, resource.configurationKeys) = (2, topic, names)
            return resource
        }
        send(request, version: 4) { result in
            let described = result.map { response in
                response.results.map { topic in
                    (topic.resourceName, Dictionary(topic.configs.map { ($0.name, $0.value ?? "") }) { $1 })
                }
            }
            reply(described.map { Dictionary($0) { $1 } })
        }
    }

    func close() { session?.end() }

    private func send<Request: ProtocolRequest>(
        _ request: Request, version: Int16, then reply: @escaping (Result<Request.Response, SourceFault>) -> Void
    ) {
        let (process, cluster, shard) = (source.broker.process, source.cluster, source.shard)
        let session = session.flatMap { $0.isOpen ? $0 : nil } ?? KafkaSession(from: process, to: node, in: cluster)
        self.session = session
        var isAnswered = false
        session.call(request, version: version) { [weak broker = source.broker] response in
            isAnswered = true
            let result = response.flatMap { cluster.isCutOff ? nil : Result<_, SourceFault>.success($0) }
            // A connection can end inside a round, and the answer must come in a later one.
            process.after(0) { broker?.round(on: shard) { _ in reply(result ?? .failure(.unreachable("no answer"))) } }
        }
        process.after(Self.answerTime) { if !isAnswered { session.end() } }
    }
}
