// SPDX-License-Identifier: Apache-2.0

import ConnectModel
import Tenancy
import Testing

@Suite("capturing tables of a database")
struct DatabaseSourceTests {
    private func source(_ address: String = "db", tables: String = "customers") throws -> DatabaseSource {
        try DatabaseSource(
            .postgresql, address: address, database: "shop", user: "capture", tables: DatabaseSource.tables(in: tables),
            logsWholeRows: true)
    }

    @Test("the settings give the same facts back", arguments: ["db", "db.example.com:6432", "[::1]", "[::1]:1"])
    func roundTrip(address: String) throws {
        let asked = try source(address, tables: "sales.Orders;\r\n customers, public.customers,")
        var connector = Connector(
            "crm", of: "pay", in: "production", className: DatabaseProduct.postgresql.className, direction: .source)
        connector.config = asked.config(ofConnector: connector.id, after: nil)
        #expect(connector.config["table.include.list"] == "public.customers,sales.Orders")
        #expect(DatabaseSource(connector) == asked)
    }

    @Test(
        "a host cannot carry a login or parameters", arguments: ["", "db:", "db:0", "db:70000", "db/x?a=b", "a:b@db"])
    func badHost(address: String) { #expect(throws: TenancyRefusal.self) { try source(address) } }

    @Test("tables are names and no patterns", arguments: ["", "public.*", "a.b.c", ".a", "\"a\"", "a|b"])
    func badTables(text: String) { #expect(throws: TenancyRefusal.self) { try source(tables: text) } }

    private func connector(_ product: DatabaseProduct, adding more: [String: String] = [:]) throws -> Connector {
        var connector = Connector("crm", of: "pay", in: "production", className: product.className, direction: .source)
        let source = try DatabaseSource(
            product, address: "db", database: "shop", user: "u", tables: ["a"], logsWholeRows: true)
        connector.config = source.config(ofConnector: connector.id, after: nil).merging(more) { $1 }
        return connector
    }

    private func copy(of connector: Connector) -> [String: String] {
        ConnectorSetup(clientConfig: [:], registryURL: nil).config(of: connector, with: connector.config)
    }

    @Test("a capture verifies a server on another machine, unless the team chooses otherwise")
    func certificates() throws {
        func tls(_ product: DatabaseProduct, _ more: [String: String] = [:]) throws -> Set<String> {
            Set(copy(of: try connector(product, adding: more)).filter { $0.key.hasPrefix("database.ssl") }.values)
        }
        #expect(try tls(.postgresql) == ["verify-full", "org.postgresql.ssl.DefaultJavaSSLFactory"])
        #expect(try tls(.postgresql, ["database.sslrootcert": "/ca.pem"]) == ["verify-full", "/ca.pem"])
        #expect(try tls(.mysql) == ["verify_identity"])
        #expect(try tls(.postgresql, ["database.hostname": "127.0.0.1"]).isEmpty)

        var request = CaptureRequest(host: "db", database: "shop", user: "u", password: nil, tables: ["a"])
        var settings: [String: String] = [:]
        request.ca = "-----BEGIN CERTIFICATE-----\r\nAAAA\r\n-----END CERTIFICATE-----\r\n"
        try request.applyTLS(of: .postgresql, to: &settings)
        #expect(try tls(.postgresql, settings) == ["verify-full", "org.postgresql.ssl.SingleCertValidatingFactory"])
        request.ca = "-----BEGIN PRIVATE KEY-----"
        #expect(throws: TenancyRefusal.self) { try request.applyTLS(of: .postgresql, to: &settings) }
        (request.ca, request.unverified) = ("", true)
        try request.applyTLS(of: .postgresql, to: &settings)
        #expect(try tls(.postgresql, settings) == ["prefer"])
    }

    @Test("the tables of MySQL are in one database")
    func mysql() throws {
        let source = try #require(DatabaseSource(try connector(.mysql)))
        #expect(source.tables == ["shop.a"] && source.port == 3306 && !source.logsWholeRows)
        let denied = source.refusal(ofLogin: "MySQL version 8.4.2 should support SHOW BINARY LOG STATUS but it failed.")
        #expect(String(describing: denied).contains("REPLICATION CLIENT ON *.*"))
        for (database, table) in [("shop", "other.a"), ("shop,other", "a"), ("sh.*", "a")] {
            #expect(throws: TenancyRefusal.self) {
                try DatabaseSource(
                    .mysql, address: "db", database: database, user: "u", tables: [table], logsWholeRows: false)
            }
        }
    }

    @Test(
        "a source gets heartbeats where they do no harm, and a warning where it needs them",
        arguments: [
            ([String: String](), true, false), (["transforms": "route"], false, true),
            (["transforms": "route", "heartbeat.interval.ms": "5000"], true, false),
            (["heartbeat.interval.ms": "0"], false, false), (["snapshot.mode": "initial_only"], false, false),
            (["read.only": "true"], false, false),
        ])
    func heartbeats(settings: [String: String], isWatched: Bool, warns: Bool) throws {
        let source = try connector(.postgresql, adding: settings)
        #expect((SourceHeartbeat(of: source, in: copy(of: source)) != nil) == isWatched)
        #expect(source.risks(in: copy(of: source), version: nil, history: nil).count == (warns ? 1 : 0))
    }

    @Test("records count as progress during a snapshot, and heartbeats only where they move no offset")
    func witnesses() throws {
        let beats = "__debezium-heartbeat.pay.crm"
        for product in DatabaseProduct.allCases {
            let always = product == .mysql ? [beats] : []
            let source = try connector(product)
            let heartbeat = try #require(SourceHeartbeat(of: source, in: copy(of: source)))
            #expect(heartbeat.witnesses(among: ["a", beats], at: [["snapshot": "INITIAL"]]) == ["a"] + always)
            #expect(heartbeat.witnesses(among: ["a", beats], at: [["lsn": "1"]]) == always)
        }
    }

    @Test("the portal's statements need no password again, and a team's own do")
    func statements() throws {
        var source = try connector(.postgresql, adding: ["database.password": "p"])
        source.secretNames = ["database.password"]
        let setup = ConnectorSetup(clientConfig: [:], registryURL: nil)
        let former = copy(of: source).filter {
            !$0.key.hasPrefix("heartbeat.") && $0.key != "database.initial.statements"
        }
        #expect(source.risks(in: former, version: nil, history: nil).first?.contains("Save the connector") == true)
        for (more, count) in [([:], 0), (["heartbeat.action.query": "DROP TABLE a"], 1)] {
            let kept = KeptSecrets(source.config.merging(more) { $1 }, after: source, copy: former) {
                setup.config(of: source, with: $0)
            }
            #expect(kept.problems.count == count)
        }
    }

    @Test("an old Debezium and a history that expires are risks")
    func risks() throws {
        let (postgres, mysql) = (try connector(.postgresql), try connector(.mysql))
        for (version, count) in [
            ("2.7.4.Final", 1), ("3.1.1.Final", 1), ("3.2.0.Final", 0), ("3.10.0.Final", 0), ("", 0),
        ] {
            #expect(postgres.risks(in: copy(of: postgres), version: version, history: nil).count == count)
        }
        for (milliseconds, bytes, count) in [
            ("-1", "-1", 0), ("\(Int64.max)", "-1", 0), ("604800000", "-1", 1), ("-1", "9", 1),
        ] {
            let history = ["retention.ms": milliseconds, "retention.bytes": bytes]
            #expect(mysql.risks(in: copy(of: mysql), version: nil, history: history).count == count)
        }
    }

    @Test("connectors share no slot, and an update keeps the slot")
    func slots() throws {
        let asked = try source()
        let ids = ["test/a-b.c", "test/a.b-c", "production/a.b-c", "test/a." + String(repeating: "x", count: 80)]
        let slots = ids.compactMap { asked.config(ofConnector: $0, after: nil)["slot.name"] }
        #expect(Set(slots).count == ids.count)
        #expect(slots.allSatisfy { $0.count <= 63 && $0 == LakeName.identifier($0) })
        #expect(asked.config(ofConnector: ids[0], after: ["slot.name": "own"])["slot.name"] == "own")
    }

    @Test(
        "a failed login names the field at fault",
        arguments: [
            ("FATAL: password authentication failed for user \"capture\"", "password"),
            ("FATAL: database \"shop\" does not exist", "database"), ("FATAL: role \"capture\" does not exist", "user"),
            ("FATAL: must be superuser or replication role to start walsender", "user"),
            ("The connection attempt failed.", "host"), ("FATAL: the database system is starting up", ""),
        ])
    func login(message: String, field: String) throws {
        var found = ""
        if case .invalid(let name, _, _)? = try source().refusal(ofLogin: message) { found = name }
        #expect(found == field)
    }
}
