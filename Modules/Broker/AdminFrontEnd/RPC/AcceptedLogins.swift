// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import KafkaFrontEnd
internal import Linking
internal import Settings
internal import Transport
internal import WireProtocol

extension Admin.AcceptedLogins {
    init(_ settings: BrokerSettings) {
        self.init()
        var offered: Set<SaslMechanism> = []
        var trustPaths: Set<String?> = []
        for listener in settings[.listeners].addresses {
            guard let securityProtocol = settings[.listenerProtocols][listener.name] else { continue }
            offered.formUnion(settings.mechanisms(of: securityProtocol))
            let own = settings.asSeen(by: .kafka(listener.name))
            if securityProtocol == .ssl, own[.tlsClientCertificates] != "none" { trustPaths.insert(own[.tlsTrustPath]) }
        }
        mechanisms = SaslMechanism.allCases.filter(offered.contains).map(\.rawValue)
        asksForCertificates = !trustPaths.isEmpty
        let authorities = TLSInventory.shared.material.filter { $0.kind == .authority && trustPaths.contains($0.file) }
        certificateAuthorities = Set(authorities.compactMap(\.rootName)).sorted()
        issuers = settings.tokenIssuers.map(Admin.AcceptedIssuer.init)
        if offered.contains(.gssapi) { kerberosServiceName = settings[.kerberosServiceName] }
        (bindsIdentities, reservesApplicationNames) = (true, true)
    }
}
