// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard

struct FetchHandler {
    let shard: BrokerShard
    private var kafka: KafkaService { .of(shard) }

    func handle(_ request: FetchRequest, _ context: RequestContext) {
        // Replicas use the framed RPC, so a client that claims to be a replica is refused (CVE-2018-1288).
        guard request.replicaID < 0, request.replicaState.replicaID < 0 else {
            return refuseFetch(.clusterAuthorizationFailed, context)
        }
        // A session serves one fetch at a time.
        if request.sessionEpoch <= 0 || context.connection.isInTurn(context.slot) { return serve(request, context) }
        context.connection.whenInTurn(context.slot) { serve(request, context) }
    }

    private func serve(_ request: FetchRequest, _ context: RequestContext) {
        let usesTopicIDs = context.version >= 13
        var (targets, forgotten) = ([FetchTarget](), [FetchSession.Key]())
        for topic in request.topics {
            let name = usesTopicIDs ? FetchTopic.id(topic.topicID) : .name(topic.topic)
            for partition in topic.partitions { targets.append(FetchTarget(partition, of: name)) }
        }
        for topic in request.forgottenTopicsData {
            let name = usesTopicIDs ? FetchTopic.id(topic.topicID) : .name(topic.topic)
            for index in topic.partitions { forgotten.append(FetchSession.Key(name, PartitionIndex(index))) }
        }
        do throws(FetchSessions.Refusal) {
            let named =
                context.version < 7 || !targets.allSatisfy(\.topic.canExist)
                ? nil
                : try kafka.sessions.begin(
                    session: request.sessionID, epoch: request.sessionEpoch, targets: targets, forgotten: forgotten,
                    usesTopicIDs: usesTopicIDs, at: context.arrival)
            let session = named ?? unnamedSession(for: targets, of: context.connection)
            context.connection.fetchSession = session
            let route = FetchRoute.of(FetchRoute.Head(of: request, context, on: shard), context, on: shard)
            LongPoll(context, by: route, in: session, waitMilliseconds: request.maxWaitMs, on: shard).begin()
            context.connection.noteOwners(session.parts.indices.lazy.filter { session.parts[$0] != nil })
        } catch {
            refuseFetch(error.kafkaCode, context)
        }
    }

    private func unnamedSession(for targets: [FetchTarget], of connection: KafkaConnection) -> FetchSession {
        let session = connection.fetchSession.flatMap { $0.id == 0 && !$0.isBusy ? $0 : nil } ?? FetchSession()
        session.replace(with: targets)
        return session
    }

    private func refuseFetch(_ code: ErrorCode, _ context: RequestContext) {
        var response = FetchResponse()
        response.errorCode = code.rawValue
        context.respond(response, records: [])
    }
}

extension FetchTopic {
    /// Whether the name is short enough for a topic. Sessions store no longer names, which would waste memory.
    fileprivate var canExist: Bool {
        guard case .name(let name) = self else { return true }
        return name.utf8.count <= TopicName.byteCountMax
    }
}

extension FetchTarget {
    fileprivate init(_ partition: FetchRequest.FetchPartition, of topic: FetchTopic) {
        self.init(
            topic: topic, index: PartitionIndex(partition.partition),
            fetchOffset: Offset(partition.fetchOffset), byteCountMax: max(0, Int(partition.partitionMaxBytes)),
            currentLeaderEpoch: LeaderEpoch(partition.currentLeaderEpoch),
            lastFetchedEpoch: LeaderEpoch(partition.lastFetchedEpoch))
    }
}
