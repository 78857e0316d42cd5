// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import LakeWorker
import MaskedReading
import MyelinClient
import Primitives
import SchemaRegistry
import SimulatedCluster
import WireProtocol

struct BrokersPort: SourceBrokers, RegistrySource {
    let process: WorkerProcess

    private func call<Answer>(_ body: (Installation) -> Answer) async throws(RPCError) -> Answer {
        let answer = process.losesMessage ? nil : body(process.site)
        await process.travel()
        guard let answer, !process.losesMessage else { throw .lostMessage }
        return answer
    }

    func learnBrokers() async throws(RPCError) { try await call { _ in } }
    func close() {}
    func clusterInfo() async throws(RPCError) -> Admin.ClusterInfoResponse { try await call { $0.cluster.info } }

    // MARK: The topic

    func describeTopics(_ names: [String]) async throws(RPCError) -> [Admin.TopicDescription] {
        if names == [Stage.topic] { process.describedAt = process.wallClock }
        return try await call { names.map($0.cluster.describe) }
    }

    func removeSetting(_ name: String, of topic: String) { preconditionFailure("no table removes \(name)") }

    func partitions(of topics: [String]) async throws(RPCError) -> [Admin.PartitionInfo] {
        try await call { $0.cluster.partitions }
    }

    func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int) async
        -> [TopicPartition: Continuation]
    {
        let count: Int64 = byteCountMax == 0 ? 0 : process.world.streams.network.pick([2, 100, 100])
        let fetched = try? await call { site in
            positions.map {
                site.cluster.logs[Int($0.partition.rawValue)].fetch(after: $1, count: count, using: site.compressor)
            }
        }
        let answers = fetched ?? positions.map { _ in .refused(ClientError(.timedOut, "a message is lost")) }
        let isEmpty = zip(positions, answers).allSatisfy {
            if case .batches(_, let next) = $1 { next == $0.1 } else { false }
        }
        if isEmpty, count > 0 { await process.stage.tasks.sleep(.milliseconds(500)) }
        return Dictionary(uniqueKeysWithValues: zip(positions.map(\.0), answers))
    }

    // MARK: The registry

    var registry: any RegistrySource { self }

    func latest() async throws -> RegistryImage { try await call { $0.cluster.schemas.image } }
    func doubts(aboutIDsIn topic: String) -> (areForeign: Bool, areAwaited: Bool) { (false, false) }
    func context(of id: SchemaID, in part: RecordPart, ofTopic topic: String) -> ContextName? { .default }

    // MARK: Copies and erasures

    func linkStatus(_ request: Admin.LinkStatusRequest) async throws(RPCError) -> Admin.LinkStatusResponse {
        try await call { site in
            var status = Admin.LinkStatusResponse()
            status.copies = site.cluster.copies.sorted().map(ModelCluster.copy)
            status.formerCopies = site.cluster.formerCopies.sorted().map { name in
                .with { $0.copy = ModelCluster.copy(name) }
            }
            return status
        }
    }

    func announceCopies(_ request: Admin.CopyAnnounceRequest) async throws(RPCError) -> Admin.CopyAnnounceResponse {
        try await call { site in
            if request.copies.contains(where: { $0.topicID == site.cluster.topicID }) {
                site.cluster.copies.insert(request.link)
            } else {
                site.cluster.copies.remove(request.link)
                site.cluster.formerCopies.insert(request.link)
            }
            return Admin.CopyAnnounceResponse()
        }
    }

    func forgetCopies(_ request: Admin.LinkForgetRequest) async throws(RPCError) -> [Admin.TopicCopyInfo] {
        try await call { site in
            site.cluster.copies.remove(request.name)
            site.cluster.formerCopies.remove(request.name)
            return []
        }
    }

    func describeTransactions(_ ids: [String]) async throws(RPCError) -> [Admin.TransactionDescription] {
        preconditionFailure("the scene of tables has no derived topics")
    }

    func logIn(as user: String, password: String) -> any ApplicationBrokers {
        preconditionFailure("the scene of tables has no derived topics")
    }

    func erasureOrders(_ request: Admin.ErasureOrdersRequest) async throws(RPCError) -> Admin.ErasureOrdersResponse {
        try await call { $0.cluster.answer(request) }
    }

    func erasures(_ ids: [String]) async throws(RPCError) -> [Admin.ErasureDescription] {
        try await call { site in
            site.cluster.orders.filter { ids.contains($0.id) }.map { order in
                var finding = Admin.ErasureFinding()
                finding.topic = Stage.topic
                finding.foundBitmap = SharedBytes(order.hasFound ? [1] : [])
                var described = Admin.ErasureDescription()
                described.id = order.id
                described.tracksSubjects = true
                described.findings = [finding]
                return described
            }
        }
    }

    func confirmErasure(_ request: Admin.ErasureConfirmRequest) async throws(RPCError) {
        try await call { $0.confirm(request) }
    }
}
