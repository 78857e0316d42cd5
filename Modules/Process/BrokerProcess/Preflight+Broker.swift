// SPDX-License-Identifier: Apache-2.0

import BrokerNode
import ClusterSecurity
package import Composition
import Foundation
import KafkaFrontEnd
import Kerberos
import Logging
import ObjectStorage
package import Settings
import Transport

extension Preflight {
    /// Checks the settings of a broker or a standalone node.
    package init(ofBroker settings: BrokerSettings) {
        self.init(settings, role: .broker)
        checkListeners(settings)
        attempt { try KerberosAcceptor.of(settings, dataDirectory: settings.dataDirectory ?? ".") }
        for fault in settings.contradictions { refuse(fault) }
        if let fault = settings.brokerPortFault { refuse(fault) }
        if let fault = JournalFolder.fault(in: settings, dataDirectory: settings.dataDirectory) { refuse(fault) }
        for host in [settings.rpcHost].compactMap(\.self) + settings.encryptedKafkaHosts {
            if let fault = host.fault(settings) { refuse(fault) }
        }
        checkPorts([
            "listeners": settings[.listeners].addresses.first.map { Int($0.port) },
            "myelin.rpc.port": settings[.rpcPort], "myelin.admin.port": settings[.adminPort],
            "myelin.registry.port": settings[.registryServesHTTP] ? settings[.registryPort] : nil,
        ])
        if let url = settings[.storeURL] {
            if StoreLocation(url) == nil { refuse("myelin.store.url must be s3://BUCKET/PREFIX or file:///FOLDER") }
            if let obstacle = StoreLocation(url).flatMap(KnownStores.obstacle) {
                refuse("myelin.store.url \(obstacle)")
            }
        } else if settings[.storeEndpoint] != nil {
            refuse("myelin.store.endpoint needs myelin.store.url, as s3://BUCKET/PREFIX")
        }
        checkReadable(settings[.snapshotKeyFile], of: "myelin.snapshot.key.file")
        for issuer in settings.tokenIssuers { checkFiles(of: issuer) }
    }

    private mutating func checkFiles(of issuer: TokenIssuer) {
        checkKeySet(
            at: issuer.keysURL, of: issuer.isFirst ? "sasl.oauthbearer.jwks.endpoint.url" : "myelin.oauth.jwks.urls")
        checkReadable(issuer.bearerTokenPath, of: "myelin.oauth.jwks.token.files")
        guard let path = issuer.trustPath else { return }
        do { _ = try TLSContext(TLSSettings(trustPath: path)) } catch {
            refuse("myelin.oauth.jwks.truststores: \(error)")
        }
    }

    private mutating func checkListeners(_ settings: BrokerSettings) {
        let names = settings[.listeners].addresses.map(\.name)
        if names.isEmpty { refuse("listeners is empty") }
        for name in names {
            guard let security = settings[.listenerProtocols][name] else {
                refuse("the listener \(name) has no protocol in listener.security.protocol.map")
                continue
            }
            guard [.ssl, .saslSSL].contains(security) else { continue }
            checkServer(.kafka(name), appliesClientAuth: security == .ssl)
            if settings[.registryServesHTTP], name == settings.registryListenerName {
                checkServer(.registry(beside: name), appliesClientAuth: security == .ssl)
            }
        }
        // A sole listener may be advertised under any name.
        for advertised in settings[.advertisedListeners]?.addresses ?? [] where names.count > 1 {
            if !names.contains(advertised.name) { refuse("\(advertised.name) is advertised, but not in listeners") }
        }
        if settings[.registryServesHTTP], let name = settings[.registryListener], !names.contains(name.uppercased()) {
            refuse("myelin.registry.listener is \(name), which is not in listeners")
        }
    }
}

extension BrokerSettings {
    /// Keeps a broker that no other node could reach from joining its cluster, where it would be given partitions.
    ///
    /// Any other host that the certificate lacks only gets a warning, because such a node can be of use: Kafka clients
    /// may skip the check or go through a proxy, and a lone broker has no peers.
    func checkAdvertisedHosts(log: ProcessLog) throws {
        if let fault = rpcHost?.fault(self) {
            let isCutOff =
                self[.rpcEncryption] == .required && self[.quorumBootstrapServers] != nil
                && self[.rpcAdvertisedHost] != nil
            if isCutOff { throw UsageError(fault) }
            log.logger.warning("\(fault)")
        }
        for fault in encryptedKafkaHosts.compactMap({ $0.fault(self) }) { log.logger.warning("\(fault)") }
    }

    fileprivate var rpcHost: AdvertisedHost? {
        AdvertisedHost(ofRPC: self, fallback: self[.rpcHost] ?? self[.listeners].addresses.first?.host)
    }

    fileprivate var encryptedKafkaHosts: [AdvertisedHost] {
        let served = self[.listeners].addresses
        return (self[.advertisedListeners]?.addresses ?? served).compactMap { address in
            guard let listener = served.first(where: { $0.name == address.name || served.count == 1 }),
                [.ssl, .saslSSL].contains(self[.listenerProtocols][listener.name])
            else { return nil }
            let host = address.host.isEmpty ? listener.host : address.host
            return AdvertisedHost(host, in: "advertised.listeners", of: .kafka(listener.name))
        }
    }
}
