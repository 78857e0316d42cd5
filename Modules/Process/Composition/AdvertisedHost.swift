// SPDX-License-Identifier: Apache-2.0

import Foundation
import NodeRuntime
package import Settings
import Transport

/// A host at which peers are told to reach this node with TLS, and which they then look for in its certificate.
package struct AdvertisedHost {
    private let host: String
    private let setting: String
    private let listener: TLSListener

    /// - Parameter host: Empty or a wildcard address stands for the machine's name.
    package init(_ host: String, in setting: String, of listener: TLSListener) {
        self.host = ["", "0.0.0.0", "::"].contains(host) ? ProcessInfo.processInfo.hostName : host
        (self.setting, self.listener) = (setting, listener)
    }

    /// The host of the RPC port; nil if that port has no TLS.
    ///
    /// - Parameter fallback: What the node advertises if `myelin.rpc.advertised.host` is not set.
    package init?(ofRPC settings: BrokerSettings, fallback: String?) {
        guard settings[.rpcEncryption].isServed else { return nil }
        self.init(settings[.rpcAdvertisedHost] ?? fallback ?? "", in: "myelin.rpc.advertised.host", of: .rpc)
    }

    /// A sentence if the listener's certificate lacks the host. Unreadable files are reported where they are used.
    ///
    /// From this call on, the process refuses a renewal that loses the host.
    package func fault(_ settings: BrokerSettings) -> String? {
        let settings = settings.asSeen(by: listener)
        guard let path = settings[.tlsCertificatePath], let tls = try? TLSContext(TLSSettings(settings)),
            !tls.expect(host: host)
        else { return nil }
        return "the certificate in \(path) does not name \(host), at which this node is reached: "
            + "issue one for that host, or change \(setting)"
    }
}
