// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import MaskedReading
package import MyelinClient
package import Primitives
package import WireProtocol

/// The brokers of one environment. The calls mean what those of `AdminClient` and `MyelinClient` mean, and each has a
/// deadline.
package protocol SourceBrokers: Sendable {
    var registry: any RegistrySource { get }

    /// Finds the present brokers, and fails soon if none answers.
    func learnBrokers() async throws(RPCError)
    func close() async

    /// Makes connections of their own for the application of a derived topic. The caller closes them.
    func logIn(as user: String, password: String) async throws -> any ApplicationBrokers

    /// One fetch of committed batches. It takes some time if it brings nothing.
    func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int) async
        -> [TopicPartition: Continuation]

    /// Waits until a partition has a committed batch after its position, the brokers cannot tell, or the task is
    /// cancelled. It holds up no other call.
    func awaitBatch(after positions: [TopicPartition: ReadPosition], in topic: TopicID) async

    func clusterInfo() async throws(RPCError) -> Admin.ClusterInfoResponse
    /// A topic that does not exist has the error `.notFound` in its description.
    func describeTopics(_ names: [String]) async throws(RPCError) -> [Admin.TopicDescription]
    /// Throws `.notFound` if one of the topics does not exist.
    func partitions(of topics: [String]) async throws(RPCError) -> [Admin.PartitionInfo]
    /// Gives the topic the cluster's default for a setting.
    func removeSetting(_ name: String, of topic: String) async throws(RPCError)
    func describeTransactions(_ ids: [String]) async throws(RPCError) -> [Admin.TransactionDescription]
    func linkStatus(_ request: Admin.LinkStatusRequest) async throws(RPCError) -> Admin.LinkStatusResponse
    func announceCopies(_ request: Admin.CopyAnnounceRequest) async throws(RPCError) -> Admin.CopyAnnounceResponse
    func forgetCopies(_ request: Admin.LinkForgetRequest) async throws(RPCError) -> [Admin.TopicCopyInfo]
    func erasureOrders(_ request: Admin.ErasureOrdersRequest) async throws(RPCError) -> Admin.ErasureOrdersResponse
    func erasures(_ ids: [String]) async throws(RPCError) -> [Admin.ErasureDescription]
    func confirmErasure(_ request: Admin.ErasureConfirmRequest) async throws(RPCError)
}
