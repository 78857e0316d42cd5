// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import KafkaAdminProtocol
internal import KafkaClient
internal import KafkaProtocol
internal import KafkaRouting
internal import Linking
internal import Primitives
internal import RecordBatch
internal import Settings
internal import WireProtocol

/// The source of a link, read through its Kafka port.
struct KafkaSource: SourceCluster {
    /// The topics in one DescribeConfigs.
    private static let settingsTopicCountMax = 500
    /// Kafka's `ConfigResource.Type.TOPIC` and `ConfigSource.TOPIC_CONFIG`.
    private static let topicResource: Int8 = 2
    private static let topicSource: Int8 = 1
    /// How long the source may take to get an old batch from its tier.
    private static let waitMilliseconds: Int32 = 3_000
    /// For a managed service that replicates by itself and lists no replicas.
    private static let hiddenReplicaCount = 3

    let cluster: RemoteCluster

    var loginName: String? { cluster.properties.login?.user }
    var securityProtocol: String { cluster.properties["security.protocol"]?.uppercased() ?? "PLAINTEXT" }

    func clusterID(withinMilliseconds milliseconds: Int64) async throws(RemoteFault) -> String {
        try await cluster.metadata(topics: [], withinMilliseconds: milliseconds).clusterID ?? ""
    }

    func checkUsable() async throws(RemoteFault) {
        try cluster.properties.checkPlaintextIsMeant()
        try await cluster.checkVersions()
    }

    func isMyelin(withinMilliseconds milliseconds: Int64) async throws(RemoteFault) -> Bool {
        try await cluster.isMyelin(withinMilliseconds: milliseconds)
    }

    func call<Request, Response>(
        _ method: UnaryMethod<Request, Response>, _ request: Request, withinMilliseconds milliseconds: Int64
    ) async throws(RemoteFault) -> Response {
        try await cluster.call(method, request, withinMilliseconds: milliseconds)
    }

    func offsets(
        of partitions: [TopicPartition], _ end: RemoteCluster.End, withinMilliseconds milliseconds: Int64
    ) async throws(RemoteFault) -> [TopicPartition: Offset] {
        try await cluster.offsets(of: partitions, end, withinMilliseconds: milliseconds)
    }

    func stableOffsets(of partitions: [TopicPartition]) async throws(RemoteFault) -> [TopicPartition: Offset] {
        try await cluster.offsets(of: partitions, .latest, readsCommitted: true)
    }

    func partitionCounts(of topics: [String]) async throws(RemoteFault) -> [String: Int] {
        Dictionary(try await cluster.metadata(topics: topics).topics.map { ($0.name ?? "", $0.partitions.count) }) {
            $1
        }
    }

    func topics(named names: [String]?) async throws(RemoteFault) -> SourceTopics {
        var found = SourceTopics()
        guard names?.isEmpty != true else { return found }
        for topic in try await cluster.metadata(topics: names).topics where !topic.isInternal {
            guard let name = topic.name, topic.errorCode != ErrorCode.unknownTopicOrPartition.rawValue else { continue }
            guard topic.errorCode == 0, let first = topic.partitions.first else {
                found.faults[name] = RemoteFault(code: topic.errorCode, "to describe topic '\(name)'")
                continue
            }
            let leaders = topic.partitions.filter { $0.leaderID >= 0 }.map {
                (PartitionIndex($0.partitionIndex), NodeID($0.leaderID))
            }
            found.topics[name] = SourceTopic(
                name: name, id: topic.topicID, partitionCount: Int32(topic.partitions.count),
                replicationFactor: first.replicaNodes.isEmpty ? Self.hiddenReplicaCount : first.replicaNodes.count,
                leaders: Dictionary(leaders) { first, _ in first })
        }
        return found
    }

    func settings(_ names: [String], of topics: [String]) async throws(RemoteFault) -> SourceSettings {
        var found: SourceSettings = [:]
        for batch in topics.batches(of: Self.settingsTopicCountMax) {
            var request = DescribeConfigsRequest()
            request.resources = batch.map { topic in
                var resource = DescribeConfigsRequest.DescribeConfigsResource()
                (resource.resourceType, resource.resourceName) = (Self.topicResource, topic)
                resource.configurationKeys = names
                return resource
            }
            let response: DescribeConfigsResponse
            do throws(RemoteFault) {
                response = try await cluster.send(request, versions: 1...4)
            } catch {
                // A source that has no such request withholds all settings, and its records are mirrored all the same.
                guard error.kind == .unsupported else { throw error }
                return Dictionary(topics.map { ($0, .failure(error)) }) { first, _ in first }
            }
            for result in response.results {
                let values = result.configs.compactMap { config in
                    let isHeld =
                        config.configSource == SettingOrigin.dynamicDefault.kafkaSource
                        && HeldSettings.names.contains(config.name)
                    let isOwn = isHeld || config.configSource == Self.topicSource
                    return config.value.map { (config.name, MirrorSettings.Value(text: $0, isOwn: isOwn)) }
                }
                found[result.resourceName] =
                    result.errorCode == 0
                    ? .success(Dictionary(values) { first, _ in first })
                    : .failure(RemoteFault(code: result.errorCode, "the settings of topic '\(result.resourceName)'"))
            }
        }
        return found
    }

    func batchHeader(of source: TopicPartition, at offset: Offset, from leader: NodeID) async throws -> BatchHeader? {
        let request = FetchRequest(at: [source: offset], byteCountMax: 1, waitMilliseconds: Self.waitMilliseconds)
        // Up to version 10 the leader answers itself, and never names a replica that is nearer.
        let response = try await cluster.send(request, to: leader, versions: 4...10)
        let answer = response.responses.first?.partitions.first
        let code = answer?.errorCode ?? response.errorCode
        guard code != ErrorCode.offsetOutOfRange.rawValue else { return nil }
        guard code == 0 else { throw RemoteFault(code: code, "the records of \(source)") }
        guard case .inline(let bytes)? = answer?.records, !bytes.isEmpty else {
            guard offset.rawValue < answer?.highWatermark ?? 0 else { return nil }
            throw RemoteFault(.timedOut, "the source has not sent offset \(offset) of \(source) in time")
        }
        let batch = try Batch(parsing: bytes)
        try batch.verifyChecksum()
        return batch.header
    }
}
