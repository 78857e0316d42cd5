// SPDX-License-Identifier: Apache-2.0

public import Settings

let connectorSettings: [BrokerSetting] = [.portalConnectorHosts]

extension BrokerSetting {
    public static let portalConnectorHosts = BrokerKey<[String]>(
        "myelin.portal.connector.hosts", .list, default: "",
        meaning: "Hosts that the settings of connectors may name, such as db.example.com, *.db.example.com or "
            + "10.1.0.0/16. A worker on loopback may also reach loopback.")
}
