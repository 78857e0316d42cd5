// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Primitives
package import Transport

/// Carries Kafka requests to an address: over a Kafka port, or inside our RPC. It sends no request twice.
package protocol BrokerTransport: Sendable {
    associatedtype Fault: ClientFault

    /// The source of time and chance, which the simulator replaces.
    var loop: ShardLoop { get }

    /// Returns when the broker can take a request.
    func connect(to address: NetworkAddress, until deadline: Instant) async throws(Fault)

    /// Sends what `make` returns for the newest of `versions` that the broker serves.
    func send<Request: ProtocolRequest>(
        to address: NetworkAddress, _ lane: Lane, versions: ClosedRange<Int16>, until deadline: Instant,
        _ make: @escaping @Sendable (_ version: Int16) -> Request
    ) async throws(Fault) -> Request.Response
}

/// Separates requests that must not wait for each other. A broker responds in request order, so a long poll or a join
/// blocks everything after it.
package struct Lane: Hashable, Sendable {
    /// The lane for metadata and other short requests.
    package static let control = Lane(0)
    /// The lane for requests that are no long polls, but may be large.
    package static let scan = Lane(-1)

    private let number: Int

    package init(_ number: Int) { self.number = number }
}

/// The error of a transport. It also words the problems of routing, for a programmer or for the operator of a link.
package protocol ClientFault: Error {
    init(_ problem: RoutingProblem)

    /// - Parameter error: The error of the last attempt.
    static func timedOut(_ what: String, after error: Self) -> Self

    var isRetriable: Bool { get }
    /// Whether a connection has failed although the broker was reached.
    var isRefusal: Bool { get }
    /// Whether no other broker should be tried after this error.
    var holdsForAllBrokers: Bool { get }
}

/// What a `RoutingClient` finds wrong in the brokers' answers.
package enum RoutingProblem: Sendable {
    case unknownBroker(NodeID)
    case topicRefused(String, code: Int16)
    case tooFewPartitions(String, count: Int)
    case leaderless(TopicPartition)
    case coordinatorRefused(RequestTarget, code: Int16)
    case offsetRefused(TopicPartition, code: Int16)
}

/// The broker that a request is for.
package enum RequestTarget: Hashable, Sendable {
    case leader(TopicPartition)
    case groupCoordinator(String)
    case transactionCoordinator(String)

    package var subject: String {
        switch self {
        case .leader(let partition): "\(partition)"
        case .groupCoordinator(let id): "group \(id)"
        case .transactionCoordinator(let id): "transactional id \(id)"
        }
    }
}
