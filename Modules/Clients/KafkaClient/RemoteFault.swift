// SPDX-License-Identifier: Apache-2.0

public import KafkaProtocol
package import KafkaRouting
internal import Primitives
public import WireProtocol

/// Why another cluster gave no answer, or refused a request. The message never holds a secret.
public struct RemoteFault: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Kind: Equatable, Sendable {
        /// The addresses or the client's properties are unusable.
        case misconfigured
        /// No connection came about, or it ended before the answer.
        case unreachable
        /// One end did not accept the other's certificate or proof.
        case untrusted
        case loginRefused
        /// The address belongs to another cluster than the expected one.
        case otherCluster
        /// The deadline passed. The cluster may or may not have done the work.
        case timedOut
        /// The broker does not serve the request in a version that the caller can use.
        case unsupported
        /// The cluster is Myelin, at a metadata level that is too low for this release.
        case outdated
        /// The answer is not in the Kafka protocol.
        case malformed
        /// The broker answered with an error code.
        case refused(ErrorCode)
        /// An admin method of a Myelin cluster failed.
        case callFailed(RPCError)
        /// The client is closed, or the caller's task is cancelled.
        case closed
    }

    public let kind: Kind
    /// One sentence for an operator, with the remedy if there is one.
    public let message: String

    public init(_ kind: Kind, _ message: String) { (self.kind, self.message) = (kind, message) }

    /// A refusal by an error code of a response.
    ///
    /// - Parameter subject: What was refused, such as "the offsets of orders-0".
    public init(code: Int16, _ subject: String) {
        let known = ErrorCode(rawValue: code)
        self.init(
            .refused(known ?? .unknownServerError), "the source refuses \(subject): \(known?.name ?? "error \(code)")")
    }

    public var description: String { message }

    public static let closed = RemoteFault(.closed, "the connection to the source was closed here")
}

extension RemoteFault: ClientFault {
    package init(_ problem: RoutingProblem) {
        switch problem {
        case .unknownBroker(let broker): self.init(.unreachable, "broker \(broker) of the source is not running")
        case .topicRefused(let name, let code): self.init(code: code, "to describe topic '\(name)'")
        case .tooFewPartitions(let name, let count):
            self.init(.refused(.unknownTopicOrPartition), "the source's topic '\(name)' has \(count) partitions")
        case .leaderless(let partition):
            self.init(.refused(.leaderNotAvailable), "\(partition) has no leader at the source")
        case .coordinatorRefused(.groupCoordinator(let group), let code):
            self.init(code: code, "to name the coordinator of group '\(group)'")
        case .coordinatorRefused(let target, let code):
            self.init(code: code, "to name the coordinator of \(target.subject)")
        case .offsetRefused(let partition, let code): self.init(code: code, "the offsets of \(partition)")
        }
    }

    package static func timedOut(_: String, after fault: RemoteFault) -> RemoteFault { fault }

    /// Whether a change of leader could be the cause.
    package var isRetriable: Bool {
        if case .refused(let code) = kind { code.isRetriable } else { kind == .unreachable }
    }
    package var isRefusal: Bool { kind != .unreachable }
    package var holdsForAllBrokers: Bool { kind == .loginRefused || kind == .closed }
}
