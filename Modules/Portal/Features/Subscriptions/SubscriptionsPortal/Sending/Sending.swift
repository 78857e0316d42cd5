// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import HTTPCalls
internal import MyelinClient
internal import PortalService
internal import SubscriptionsModel
internal import Tenancy
internal import Transport

/// What a sender works with. None of it changes while that runs.
struct Sending: SubjectService {
    let context: ServiceContext
    let cluster: ClusterEnvironment
    let permit: SubscriptionPermit
    let term: LeaseTerm
    let turns: RequestTurns

    var subscription: Subscription { permit.subscription }
    var callMilliseconds: Int64 { clock.milliseconds(of: .call) }

    /// Waits for one of the team's turns, and holds it during `work`.
    func inTurn<Value>(_ work: () async throws -> Value) async throws -> Value {
        try await turns.take(for: subscription.tenant)
        defer { turns.giveBack(of: subscription.tenant) }
        return try await work()
    }
}

extension Messenger {
    /// Records go without TLS only to a host that the platform team has listed.
    func mayPostRecords(to location: HTTPLocation) -> Bool { location.usesTLS || allowsPrivateAddress(of: location) }
}

/// The rows or the lease no longer let a sender go on. The supervisor is about to end it, and nothing has failed.
struct Superseded: Error {}

/// The way into a cluster as a subscription's application.
///
/// Each sender sets a new password, which exists only in its memory. The brokers then close the connections of the
/// sender before it, in whichever portal that runs.
struct ApplicationLogin {
    private let sending: Sending
    private let password = Secret.random(count: 32)

    init(_ sending: Sending) { self.sending = sending }

    /// The brokers in the portal's settings may have left the cluster since it started.
    private var addresses: String {
        let info = sending.cluster.health.info
        return (info.rpcAddresses[info.answeringNodeID].map { "\($0)," } ?? "") + sending.cluster.rpcAddresses
    }

    private func credentials() throws -> RPCCredentials {
        try sending.cluster.credentials.replaced(byUser: sending.subscription.user, password: password)
    }

    /// Brokers serve this client id only the topics that have the sink among their copies.
    func client() throws -> MyelinClient {
        try MyelinClient(
            bootstrap: addresses, clientID: Sink.clientID(of: sending.subscription.user), createsTopics: false,
            credentials: credentials())
    }

    func admin() throws -> AdminClient {
        try AdminClient(address: addresses, deadlineMilliseconds: sending.callMilliseconds, credentials: credentials())
    }

    func setPassword() async throws {
        guard sending.term.isHeld, let application = try await application() else { throw Superseded() }
        try await sending.cluster.applications.giveOwnKey(password, to: application)
        // A deletion may have removed the keys before this one was set, and has cancelled this task then.
        try await Task { [self] in
            guard try await self.application() == nil else { return }
            try await sending.cluster.applications.removeKeys(of: application)
        }.value
    }

    /// Nil once the subscription is deleted.
    private func application() async throws -> ClientApplication? {
        try await sending.store.read { [subscription = sending.subscription] rows in
            guard try rows.find(Subscription.self, subscription.id) != nil else { return nil }
            return try rows.find(ClientApplication.self, subscription.id)
        }
    }
}
