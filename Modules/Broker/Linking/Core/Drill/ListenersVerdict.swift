// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import KafkaClient
package import Primitives
package import Settings

/// Whether the source's clients could connect to this cluster with the settings that they have.
package struct ListenersVerdict: Sendable {
    static let name = "listeners"

    /// One connection to try.
    package struct Probe: Sendable {
        let broker: NodeID
        let listener: BrokerListener
        /// The name that the client looks for in the certificate.
        package let name: String
    }

    private let expected: [Admin.ClientListener]
    private let bootstrapName: String?
    private let own: [(key: NodeID, value: [BrokerListener])]

    /// - Parameters:
    ///   - expected: The source's listeners.
    ///   - own: The listeners of this cluster's running brokers.
    package init(expected: [Admin.ClientListener], bootstrapName: String?, own: [NodeID: [BrokerListener]]) {
        self.expected = expected
        self.bootstrapName = bootstrapName
        self.own = own.sorted { $0.key < $1.key }
    }

    /// A client connects by the bootstrap name first, and then by the hosts that the brokers advertise.
    package var probes: [Probe] {
        own.flatMap { broker, listeners in
            listeners.filter { !counterparts(of: $0).isEmpty }.flatMap { listener in
                [listener.host, bootstrapName].compactMap(\.self).map {
                    Probe(broker: broker, listener: listener, name: $0)
                }
            }
        }
    }

    /// Makes one finding for each cause, however many brokers have it.
    ///
    /// - Parameter answers: For each of `probes`, the mechanisms that the listener offers.
    package func report(_ answers: [Result<[String], RemoteFault>], in round: inout LinkRound) {
        round.checkedCount = own.flatMap(\.value).count { !counterparts(of: $0).isEmpty }
        guard !expected.isEmpty else {
            return round.fails("", "the source does not tell how its clients connect")
        }
        if own.isEmpty { round.fails("", "no broker of this cluster is ready for clients") }
        var flaws = expected.compactMap(absence)
        for (probe, answer) in zip(probes, answers) {
            switch answer {
            case .success(let offered): flaws += missingMechanisms(at: probe, offering: offered)
            case .failure(let fault) where fault.kind == .untrusted: flaws.append(distrust(of: probe, fault))
            case .failure(let fault):
                round.fails(
                    "", "\(probe.place) could not be tried: \(fault.message)",
                    remedy: "The brokers must be able to reach the addresses that they advertise.")
            }
        }
        var told: Set<String> = []
        for flaw in flaws where told.insert(flaw.name).inserted {
            round.lacks(flaw.name, flaw.problem, remedy: flaw.remedy)
        }
        if bootstrapName == nil {
            round.notes("", "no bootstrap name was tried, because neither cluster has myelin.bootstrap.name")
        }
    }

    private func counterparts(of listener: BrokerListener) -> [Admin.ClientListener] {
        expected.filter { $0.securityProtocol == listener.securityProtocol.name }
    }

    private func absence(of wanted: Admin.ClientListener) -> Admin.Flaw? {
        let kind = wanted.securityProtocol
        let remedy = "Give the brokers here the source's listeners."
        if let broker = own.first(where: { !$0.value.contains { $0.securityProtocol.name == kind } })?.key {
            return Admin.Flaw(
                "listener:\(kind)", "the source has a \(kind) listener, and broker \(broker) here has none",
                remedy: remedy)
        }
        let ports = own.flatMap(\.value).filter { $0.securityProtocol.name == kind }.map { Int32($0.port) }
        guard let bootstrapName, !ports.contains(wanted.port) else { return nil }
        return Admin.Flaw(
            "listener:\(kind)/port",
            "clients connect to \(bootstrapName):\(wanted.port) with \(kind), and no broker here advertises that port",
            remedy: remedy)
    }

    private func missingMechanisms(at probe: Probe, offering offered: [String]) -> [Admin.Flaw] {
        counterparts(of: probe.listener).flatMap(\.mechanisms).filter { !offered.contains($0) }.map {
            Admin.Flaw(
                "listener:\(probe.listener.name)/\($0)", "the source offers \($0), and \(probe.place) does not",
                remedy: "Give the brokers here the source's sasl.enabled.mechanisms and OAuth settings.")
        }
    }

    private func distrust(of probe: Probe, _ fault: RemoteFault) -> Admin.Flaw {
        Admin.Flaw(
            "listener:\(probe.listener.name)/certificate",
            "a client of the source fails in TLS when it connects to \(probe.place) as \(probe.name): \(fault.message)",
            remedy: "Issue the certificates here from the source's CA and with that name, as 'myelin deploy init "
                + "--standby-of' does. If clients have further CAs or a certificate, add those to the link's properties."
        )
    }
}

extension ListenersVerdict.Probe {
    fileprivate var place: String { "listener \(listener.name) of broker \(broker)" }
}
