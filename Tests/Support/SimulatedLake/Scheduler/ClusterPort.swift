// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import LakeWorker
import MaskedReading
import MyelinClient
import Primitives
import SchemaRegistry
import Settings
import SimulatedCluster
import Tenancy
import WireProtocol

/// The admin calls of a worker of derived topics, which the real brokers answer. There are no schemas and no erasures.
final class ClusterPort: SourceBrokers, RegistrySource, @unchecked Sendable {
    // Proof of @unchecked: one thread runs everything.
    private let process: WorkerProcess
    private let cluster: DerivedCluster
    private let client: ClientProcess
    private let audit: WorkerAudit
    /// By topic, the settings that a portal gives it when it prepares a derived topic.
    private var protections: [String: KeyValuePairs<String, String>] = [:]

    /// - Throws: As a process does that is short of descriptors.
    init(of process: WorkerProcess, to cluster: DerivedCluster, with topics: [DerivedTopic], _ audit: WorkerAudit)
        throws
    {
        if process.world.has(.loss), process.stage.chance(1, in: 4) {
            process.world.reach("failures to connect")
            throw RPCError(.connectionRefused, "too many open files")
        }
        self.process = process
        self.cluster = cluster
        self.audit = audit
        client = ClientProcess(in: cluster, hasFaults: false)
        for derived in topics {
            let inputs = derived.definition.inputs.map(\.topic)
            func origins(_ kind: CopyOrigin.Kind, _ topics: [String]) -> String {
                CopyOrigin.text(of: topics.map { CopyOrigin(kind, of: $0) })
            }
            protections[derived.topic] = [CopyOrigin.settingName: origins(.derived, inputs)]
            protections[derived.deadLetterTopic] = [CopyOrigin.settingName: origins(.deadLetters, inputs)]
            guard let state = derived.stateTopic else { continue }
            protections[state] = [
                CopyOrigin.settingName: origins(.derived, inputs + [derived.topic]), Protection.maskedFieldsName: "*",
            ]
        }
    }

    private func travel() async throws(RPCError) {
        await process.travel()
        if process.losesMessage { throw .lostMessage }
    }

    private func call<Request, Response>(_ method: UnaryMethod<Request, Response>, _ request: Request)
        async throws(RPCError) -> Response
    {
        try await travel()
        let response = try await client.call(method, request)
        try await travel()
        return response
    }

    func learnBrokers() async throws(RPCError) { _ = try await clusterInfo() }
    func close() { client.close() }

    func logIn(as user: String, password: String) async throws -> any ApplicationBrokers {
        try await travel()
        return ApplicationPort(of: process, to: cluster, audit)
    }

    func clusterInfo() async throws(RPCError) -> Admin.ClusterInfoResponse {
        try await call(Admin.clusterInfo, Admin.ClusterInfoRequest())
    }

    func partitions(of topics: [String]) async throws(RPCError) -> [Admin.PartitionInfo] {
        try await call(Admin.partitionList, .with { $0.topics = topics }).partitions
    }

    func describeTopics(_ names: [String]) async throws(RPCError) -> [Admin.TopicDescription] {
        if names == [InternalTopic.portal.name], audit.isStandby {
            try await travel()
            return [.with { $0.mirror = .with { $0.state = .mirroring } }]
        }
        return try await call(Admin.topicDescribe, .with { $0.topics = names }).topics.map(addingProtection)
    }

    private func addingProtection(to described: Admin.TopicDescription) -> Admin.TopicDescription {
        var topic = described
        for (name, value) in protections[topic.name] ?? [:] {
            topic.configs = topic.configs.filter { $0.name != name } + [.with { ($0.name, $0.value) = (name, value) }]
        }
        return topic
    }

    func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int) async
        -> [TopicPartition: Continuation]
    {
        await process.travel()
        return await client.continuations(of: positions, in: topic, byteCountMax: byteCountMax)
    }

    func erasureOrders(_ request: Admin.ErasureOrdersRequest) async throws(RPCError) -> Admin.ErasureOrdersResponse {
        try await travel()
        return Admin.ErasureOrdersResponse()
    }

    // MARK: The registry

    var registry: any RegistrySource { self }

    func latest() -> RegistryImage { RegistryImage() }
    func doubts(aboutIDsIn topic: String) -> (areForeign: Bool, areAwaited: Bool) { (false, false) }
    func context(of id: SchemaID, in part: RecordPart, ofTopic topic: String) -> ContextName? { .default }

    // MARK: What only tables, lookups and masked grants need

    private func unexpected(_ call: String = #function) -> Never {
        preconditionFailure("the scene of the scheduler has no use for \(call)")
    }

    func describeTransactions(_ ids: [String]) -> [Admin.TransactionDescription] { unexpected() }
    func linkStatus(_ request: Admin.LinkStatusRequest) -> Admin.LinkStatusResponse { unexpected() }
    func announceCopies(_ request: Admin.CopyAnnounceRequest) -> Admin.CopyAnnounceResponse { unexpected() }
    func forgetCopies(_ request: Admin.LinkForgetRequest) -> [Admin.TopicCopyInfo] { unexpected() }
    func erasures(_ ids: [String]) -> [Admin.ErasureDescription] { unexpected() }
    func removeSetting(_ name: String, of topic: String) { unexpected() }
    func confirmErasure(_ request: Admin.ErasureConfirmRequest) { unexpected() }
}
