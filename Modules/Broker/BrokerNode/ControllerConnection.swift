// SPDX-License-Identifier: Apache-2.0

internal import ControllerNode
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import Transport
internal import WireProtocol

/// This broker's connection to the controllers of its cluster. It is created before the shards.
final class ControllerConnection: @unchecked Sendable {
    // Proof of @unchecked: `stored` is touched on `loop` only, which `client` and `start` check.
    private let loop: ShardLoop
    private var stored: ControllerClient?

    /// - Parameter cluster: Nil if the data folder is new.
    init(to servers: [RPCEndpoint], from node: NodeID, of cluster: ClusterID?, on loop: ShardLoop, log: EventLog) {
        self.loop = loop
        loop.execute { [self] in
            stored = ControllerClient(
                bootstrap: servers.map { NetworkAddress(host: $0.host, port: Int($0.port)) }, node: node,
                role: .broker, clusterID: cluster, loop: loop, entropy: .fromSystem()
            ) { log.warning($0, limitedBy: "controllers") }
        }
    }

    /// - Precondition: The caller runs on `loop`.
    var client: ControllerClient {
        loop.preconditionCurrent()
        guard let stored else { preconditionFailure("the way to the controllers is used before it is made") }
        return stored
    }

    /// Waits for a controller and its metadata, however long that takes, and says which cluster it is.
    ///
    /// - Throws: `StartFailure.registrationRefused` when the controllers are those of another cluster.
    func clusterID() async throws -> ClusterID {
        try await withCheckedThrowingContinuation { (done: CheckedContinuation<ClusterID, any Error>) in
            loop.execute { [self] in
                var isWaiting = true
                client.subscribe { [unowned self] _ in
                    // The broker must know the cluster's safeguards and revocations before it opens a port.
                    guard isWaiting, client.isCaughtUp else { return }
                    isWaiting = false
                    guard let cluster = client.clusterID else {
                        preconditionFailure("metadata came from a controller that names no cluster")
                    }
                    done.resume(returning: cluster)
                }
                client.start(onForeignCluster: { [self] error in
                    client.close()
                    let remedy = "check controller.quorum.bootstrap.servers or use another folder"
                    done.resume(throwing: StartFailure.registrationRefused("\(error.message): \(remedy)"))
                })
            }
        }
    }
}
