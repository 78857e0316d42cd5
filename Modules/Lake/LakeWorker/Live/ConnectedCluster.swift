// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
package import AdminProtocol
package import MaskedReading
package import MyelinClient
package import Primitives
internal import ServiceSettings
package import Settings
package import Transport
package import WireProtocol

/// The connections to the brokers of one environment.
package struct ConnectedCluster: SourceBrokers {
    package struct Address: Sendable {
        let environment: String
        /// RPC addresses of some brokers.
        let bootstrap: String
        var credentials: RPCCredentials
        /// The worker's own rack.
        let rack: String?

        /// The environments of a portal with these settings.
        package static func all(in settings: BrokerSettings, first: String, _ credentials: RPCCredentials) throws
            -> [Self]
        {
            let rack = settings[.rack]
            let further = try settings[.portalEnvironments].names.map { name in
                let bootstrap = settings[.portalEnvironments][name].joined(separator: ",")
                var address = Address(environment: name, bootstrap: bootstrap, credentials: credentials, rack: rack)
                guard let keystore = settings[.portalEnvironmentKeystores][name].last else { return address }
                address.credentials.tls = try TLSContext(
                    TLSSettings(
                        certificatePath: keystore, trustPath: settings[.tlsTrustPath],
                        revocationPath: settings[.tlsRevocationPath]))
                return address
            }
            let home = Address(
                environment: settings[.portalEnvironment], bootstrap: first, credentials: credentials, rack: rack)
            return [home] + further
        }
    }

    let admin: AdminClient
    let client: MyelinClient
    package let registry: any RegistrySource
    private let address: Address

    package init(_ address: Address) throws {
        admin = try AdminClient(
            address: address.bootstrap, hello: .portal, deadlineMilliseconds: SourceCluster.callMilliseconds,
            credentials: address.credentials)
        client = try MyelinClient(
            bootstrap: address.bootstrap, clientID: "myelin-lake", createsTopics: false, hello: .portal,
            credentials: address.credentials)
        self.address = address
        registry = RegistryCopy(admin: admin, client: client)
    }

    package func close() async {
        await client.close()
        await admin.close()
    }

    package func logIn(as user: String, password: String) async throws -> any ApplicationBrokers {
        try ApplicationLogin(at: address, await clusterInfo(), user: user, password: password)
    }

    package func learnBrokers() async throws(RPCError) {
        let info = try await admin.learnBrokers(withinMilliseconds: SourceCluster.callMilliseconds / 4)
        await client.use(brokers: info.rpcAddresses, answering: info.answeringNodeID)
    }

    package func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int)
        async -> [TopicPartition: Continuation]
    {
        await client.continuations(
            of: positions, in: topic, byteCountMax: byteCountMax, rack: address.rack,
            withinMilliseconds: SourceCluster.callMilliseconds)
    }

    package func awaitBatch(after positions: [TopicPartition: ReadPosition], in topic: TopicID) async {
        let watch = TopicWatch(client, topic: topic)
        _ = await watch.next(after: positions, withinMilliseconds: SourceCluster.callMilliseconds)
        // This ends the fetches that still wait.
        _ = await watch.next(after: [:], withinMilliseconds: 0)
    }

    package func clusterInfo() async throws(RPCError) -> Admin.ClusterInfoResponse {
        try await admin.clusterInfo()
    }

    package func describeTopics(_ names: [String]) async throws(RPCError) -> [Admin.TopicDescription] {
        try await admin.describeTopics(names)
    }

    package func partitions(of topics: [String]) async throws(RPCError) -> [Admin.PartitionInfo] {
        try await admin.partitions(of: topics)
    }

    package func removeSetting(_ name: String, of topic: String) async throws(RPCError) {
        let removal = Admin.ConfigAlteration.with {
            $0.name = name
            $0.operation = .delete
        }
        _ = try await admin.alterTopic(topic, configs: [removal])
    }

    package func describeTransactions(_ ids: [String]) async throws(RPCError) -> [Admin.TransactionDescription] {
        try await admin.call(Admin.transactionDescribe, .with { $0.transactionalIDs = ids }).transactions
    }

    package func linkStatus(_ request: Admin.LinkStatusRequest) async throws(RPCError) -> Admin.LinkStatusResponse {
        try await admin.call(Admin.linkStatus, request)
    }

    package func announceCopies(_ request: Admin.CopyAnnounceRequest) async throws(RPCError)
        -> Admin.CopyAnnounceResponse
    {
        try await admin.call(Admin.copyAnnounce, request)
    }

    package func forgetCopies(_ request: Admin.LinkForgetRequest) async throws(RPCError) -> [Admin.TopicCopyInfo] {
        try await admin.call(Admin.linkForget, request).copies
    }

    package func erasureOrders(_ request: Admin.ErasureOrdersRequest) async throws(RPCError)
        -> Admin.ErasureOrdersResponse
    {
        try await admin.call(Admin.erasureOrders, request)
    }

    package func erasures(_ ids: [String]) async throws(RPCError) -> [Admin.ErasureDescription] {
        try await admin.erasures(ids)
    }

    package func confirmErasure(_ request: Admin.ErasureConfirmRequest) async throws(RPCError) {
        try await admin.call(Admin.erasureConfirm, request)
    }
}
