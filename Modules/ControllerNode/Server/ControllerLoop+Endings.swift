// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives
internal import Settings
internal import Transport
internal import WireProtocol

/// Processes that have ended are not waited for.
///
/// - SeeAlso: docs/decisions/0024-ended-processes.md
extension ControllerLoop {
    func probeListener(at broker: BrokerRecord, ifEnded done: @escaping () -> Void) {
        guard let endpoint = broker.rpc else { return }
        probeListener(
            at: NetworkAddress(host: endpoint.host, port: Int(endpoint.port)), of: "broker \(broker.id)", ifEnded: done)
    }

    /// The stream over which it followed has ended.
    func lostConnection(toBroker broker: NodeID) {
        guard isServing else { return }
        controller.lostConnection(to: broker, at: time)
    }

    func lostConnection(toController peer: NodeID, at endpoint: Controller.ControllerEndpoint) {
        let done: () -> Void = { [weak self] in
            guard let self else { return }
            controller.peerEnded(peer, at: time)
        }
        probeListener(at: endpoint.address, of: "controller \(peer)", ifEnded: done)
        // Nothing else would look for it again.
        probeListener(at: endpoint.address, of: "controller \(peer)", afterMilliseconds: 200, ifEnded: done)
    }

    /// - Parameter milliseconds: The system closes what a process had open one after the other.
    private func probeListener(
        at address: NetworkAddress, of node: String, afterMilliseconds milliseconds: Int64 = 20,
        ifEnded done: @escaping () -> Void
    ) {
        loop.schedule(afterMilliseconds: milliseconds) { [weak self] in
            self?.loop.probeListener(at: address) { [weak self] in
                guard let self, isServing else { return }
                log.notice("\(node) has ended: nobody listens at \(address)", limitedBy: "ended-\(node)")
                done()
                scheduleTurn()
            }
        }
    }
}
