// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity

/// What the admin port needs of a broker, a controller or a portal.
///
/// Reasons are sentences without their full stop.
public protocol ObservedNode: Sendable {
    /// Why the node needs a restart; empty while it is healthy.
    func ailments() async -> [String]

    /// Why the node cannot do its work; empty while it is ready.
    func obstacles() async -> [String]

    /// Why the cluster cannot rely on this node in place of another one, although it is ready; empty while it is
    /// in sync.
    func syncObstacles() async -> [String]

    /// Why a load balancer in front of two clusters must not choose this node; empty if it may.
    func trafficObstacles() async -> [String]

    /// The node's metrics in the Prometheus text format.
    ///
    /// - Parameter isTrusted: Whether the caller may also see confidential figures, such as what tenants pay.
    func metricsText(isTrusted: Bool) async -> String

    /// The cluster's access rules as the node knows them; nil if the cluster allows everything.
    func authorizer() async throws(LoginFault) -> Authorizer?

    /// The client as `login` proves it, with its groups; nil if it is wrong, or of a kind that this node does not take.
    ///
    /// - Parameter client: The caller as it is known before this login.
    func user(provedBy login: HTTPLogin, of client: ClientIdentity) async throws(LoginFault) -> ClientIdentity?
}

extension ObservedNode {
    /// A node without replicas is in sync whenever it is ready.
    public func syncObstacles() async -> [String] { [] }

    /// Only a portal knows that it stands by.
    public func trafficObstacles() async -> [String] { await obstacles() }
}

/// Why a node cannot check a caller just now. The caller is refused, and may try again.
public struct LoginFault: Error, Hashable, CustomStringConvertible {
    public static let busy = LoginFault("too many logins are in progress")

    /// One sentence without its full stop. It is sent to a caller that has not logged in.
    public let description: String

    public init(_ description: String) { self.description = description }

    /// Nil for a login that is wrong.
    public init?(_ refusal: SaslRefusal) {
        guard let obstacle = refusal.obstacle else { return nil }
        self.init(obstacle)
    }
}
