// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Primitives
public import WireProtocol

/// A request that only the active controller serves.
public enum LeaderRequest: Equatable, Sendable {
    case submit(Controller.SubmitRequest)
    case quorumInfo
    case addVoter(Controller.AddVoterRequest)
    case removeVoter(Controller.RemoveVoterRequest)
    case transferLeadership(Controller.TransferLeadershipRequest)
    case moveVoter(Controller.MoveVoterRequest)
}

extension LeaderRequest {
    var isHeartbeat: Bool {
        if case .submit(let message) = self { message.command == BrokerHeartbeat.name } else { false }
    }

    /// The response that refuses this request.
    func refused(_ refusal: Controller.Refusal) -> LeaderResponse {
        switch self {
        case .submit: .submit(.with { $0.refusal = refusal })
        case .quorumInfo: .quorumInfo(.with { $0.refusal = refusal })
        case .addVoter, .removeVoter, .transferLeadership, .moveVoter: .voters(.with { $0.refusal = refusal })
        }
    }
}

/// The answer to the request of the same name, carried out or refused.
public enum LeaderResponse: Equatable, Sendable {
    case submit(Controller.SubmitResponse)
    case quorumInfo(Controller.QuorumInfoResponse)
    case voters(Controller.VoterResponse)

    var refusal: Controller.Refusal? {
        switch self {
        case .submit(let response): response.refusal
        case .quorumInfo(let response): response.refusal
        case .voters(let response): response.refusal
        }
    }

    /// The offset that the local image must reach before the response is passed to the caller.
    var nextOffset: Offset {
        switch self {
        case .submit(let response): response.nextOffset
        case .quorumInfo, .voters: .zero
        }
    }
}

extension Controller.ControllerEndpoint {
    /// Whether both have the same host and port, regardless of node id.
    func isSamePlace(as other: Controller.ControllerEndpoint) -> Bool { host == other.host && port == other.port }

    /// Whether the endpoint has an address. The controller of a standalone node has none.
    var isReachable: Bool { !host.isEmpty && port > 0 }
}

extension Controller.Refusal {
    /// Whether a retry may succeed, later or on another controller: this one is inactive, starting or
    /// stopping, or its disk failed.
    var isOfThisControllerOnly: Bool { reason == .notController || reason == .unavailable }
}

extension RPCError {
    /// Whether the remote node certainly did not start on the request.
    var isCertainlyUndone: Bool {
        switch code {
        case .unavailable, .overloaded, .invalidRequest, .notSupported, .notController, .wrongMagic,
            .unsupportedVersion, .wrongCluster, .wrongRole, .handshakeTimeout, .connectionRefused, .unreachable,
            .unknownMethod, .unauthorized:
            true
        case .unspecified, .cancelled, .deadlineExceeded, .notFound, .alreadyExists, .refused, .internalFault,
            .notLeader, .storageFault, .headerChecksumMismatch, .payloadChecksumMismatch, .unknownFrameType,
            .invalidLength, .unexpectedFrame, .creditExceeded, .peerSilent, .connectionLost, .untrusted:
            false
        }
    }
}
