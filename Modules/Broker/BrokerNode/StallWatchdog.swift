// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import ControllerNode
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import Transport

/// Sends the broker's heartbeats from a thread of its own while their shard is busy or blocked on the disk.
///
/// `HeartbeatStandIn` decides what they say. Once a blocked broker is fenced, the watchdog disconnects its clients,
/// which would otherwise wait for their own timeouts. It logs nothing, because the log may be on the same disk.
final class StallWatchdog: @unchecked Sendable {
    // Proof of @unchecked: the variables are touched on `loop` only.
    private let group: ShardLoopGroup
    private let identity: BrokerIdentity
    private let sockets: ClientSockets
    private var timer: ShardTimer?
    /// Present from the moment that the shard was late, until its next heartbeat.
    private var client: ControllerClient?

    private var loop: ShardLoop { group.loops[0] }

    init(of identity: BrokerIdentity, sockets: ClientSockets, credentials: RPCCredentials) {
        self.identity = identity
        self.sockets = sockets
        group = ShardLoopGroup(count: 1, credentials: credentials)
    }

    /// Call this on the loop of `membership`.
    func watch(_ membership: Membership) {
        let thread = WatchedThread()
        membership.heartbeatSent = { [self] heartbeat in loop.execute { self.awaitNext(after: heartbeat, from: thread) }
        }
    }

    func stop() async {
        loop.execute { self.standDown() }
        await group.shutDown()
    }

    private func standDown() {
        timer.take()?.cancel()
        client.take()?.close()
    }

    private func awaitNext(after last: BrokerHeartbeat, from thread: WatchedThread) {
        standDown()
        let due = loop.now.advanced(byMilliseconds: Int64(identity.settings[.brokerHeartbeatIntervalMilliseconds]))
        if let standIn = HeartbeatStandIn(after: last, due: due) { check(thread, with: standIn) }
    }

    private func check(_ thread: WatchedThread, with standIn: HeartbeatStandIn) {
        timer = loop.schedule(at: standIn.nextCheck) { [self] in
            var standIn = standIn
            if let heartbeat = standIn.heartbeat(at: loop.now, waitsForDisk: thread.waitsForDisk) {
                send(heartbeat, isBlocked: standIn.isBlocked)
            }
            check(thread, with: standIn)
        }
    }

    private func connect() {
        guard let servers = identity.settings[.quorumBootstrapServers] else { return }
        client = ControllerClient(
            bootstrap: servers.endpoints.map { NetworkAddress(host: $0.host, port: Int($0.port)) }, node: identity.id,
            clusterID: ClusterID(identity.clusterID), loop: loop, entropy: .fromSystem())
        client?.startWithoutMetadata()
    }

    private func send(_ heartbeat: BrokerHeartbeat, isBlocked: Bool) {
        if client == nil { connect() }
        client?.submit(heartbeat) { [sockets] result in
            if isBlocked, case .success(.success(let status)) = result, status.isFenced { sockets.disconnectAll() }
        }
    }
}
