// SPDX-License-Identifier: Apache-2.0

import ConnectModel
import Testing

@Suite("the hosts that a connector may name")
struct ConnectorHostsTests {
    private func allows(_ setting: String, _ value: String, worker: String = "connect", after earlier: Connector? = nil)
        -> Bool
    {
        let worker = ConnectWorker(of: "pay", in: "production", url: "https://\(worker):8083")
        return ConnectorHosts(named: ["DB.example", "*.pay.example", "192.0.2.0/24"], on: worker, after: earlier)
            .problems(in: [setting: value]).isEmpty
    }

    /// Each value has `HOST` where its host is.
    private static let addresses = [
        ("database.hostname", "HOST"), ("bootstrap.servers", "db.example:9092, HOST:9092"),
        ("connection.uri", "mongodb://ann:p@ss@db.example:27017,HOST:27017/shop?tls=true"),
        ("target", "https://HOST/path"), ("connection.url", "jdbc:postgresql://HOST/shop?user=a@b"),
        ("connection.url", "jdbc:sqlserver://db.example;serverName=HOST"), ("driver.socksProxyHost", "HOST"),
        ("database.url", "jdbc:oracle:thin:@//HOST:1521/shop"), ("database.dbname", "shop?host=HOST"),
        ("database.url", "jdbc:oracle:thin:@(DESCRIPTION=(ADDRESS=(host=HOST)(PORT=1521)))"),
    ]

    @Test("a host has to be one that the platform has named", arguments: addresses)
    func named(setting: String, value: String) {
        for host in ["db.example", "a.pay.example", "192.0.2.7", "${env:SECRET_HOST}"] {
            #expect(allows(setting, value.replacing("HOST", with: host)), "\(host)")
        }
        for host in [
            "other.example", "db.example.other", "xpay.example", "198.51.100.1", "[::1]", "${env:SECRET_A}.other",
        ] {
            #expect(!allows(setting, value.replacing("HOST", with: host)), "\(host)")
        }
    }

    @Test("other settings are no addresses")
    func others() {
        let settings = [
            "database.server.id": "7", "database.server.name": "crm", "database.dbname": "shop", "use.proxy": "false",
            "transforms.origin.static.value": "https://other.example", "database.hostname": "",
        ]
        for (name, value) in settings { #expect(allows(name, value), "\(name)") }
    }

    @Test("a worker on loopback reaches loopback, and a connector keeps its hosts")
    func exceptions() {
        #expect(
            allows("host", "localhost", worker: "127.0.0.1") && !allows("host", "other.example", worker: "127.0.0.1"))
        #expect(!allows("host", "127.0.0.1") && !allows("connection.url", "jdbc:postgresql:///shop"))
        var earlier = Connector("out", of: "pay", in: "production", className: "Sink", direction: .sink)
        earlier.config = ["connection.uri": "mongodb://old.example:27017/[hidden]"]
        #expect(allows("connection.uri", "mongodb://ann:new@old.example", after: earlier))
        #expect(!allows("connection.uri", "mongodb://other.example", after: earlier))
    }
}
