// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// Why a Kafka Connect worker has not done what the portal asked. The texts have no secrets.
enum WorkerFault: UpstreamFault, CustomStringConvertible {
    /// No usable answer came. The request may still have arrived.
    case unreachable(String)
    case refused(status: Int, String)

    /// Connect answers 409 during a rebalance, and 500 while it cannot reach its cluster.
    var mayPass: Bool {
        guard case .refused(let status, _) = self else { return true }
        return status == 409 || status >= 500
    }

    var description: String {
        switch self {
        case .unreachable(let reason): "the Kafka Connect worker is unreachable: \(reason)"
        case .refused(let status, let message): "the Kafka Connect worker answered with status \(status): \(message)"
        }
    }
}
