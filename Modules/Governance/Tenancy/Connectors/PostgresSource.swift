// SPDX-License-Identifier: Apache-2.0

/// The few facts from which the portal writes the settings of Debezium's connector for PostgreSQL.
public struct PostgresSource: Equatable, Sendable {
    public static let className = "io.debezium.connector.postgresql.PostgresConnector"
    /// Debezium's validation only logs a missing REPLICATION right. With these, it logs in as a replica would.
    public static let replicationLogin = [
        "driver.replication": "database", "driver.preferQueryMode": "simple", "driver.assumeMinServerVersion": "9.4",
    ]
    private static let tableCountMax = 100
    private static let identitySetting = "replica.identity.autoset.values"
    /// Debezium applies it only to the captured tables.
    private static let fullIdentity = ".*:FULL"

    public let host: String
    public let port: UInt16
    public let database, user: String
    /// `schema.table`, sorted.
    public let tables: [String]
    /// Whether the connector sets `REPLICA IDENTITY FULL`. Otherwise PostgreSQL refuses updates and deletes in a
    /// captured table that has no primary key.
    public let logsWholeRows: Bool

    /// - Parameter address: `host` or `host:port`.
    public init(address: String, database: String, user: String, tables: [String], logsWholeRows: Bool)
        throws(TenancyRefusal)
    {
        let colon = address.hasSuffix("]") ? nil : address.lastIndex(of: ":")
        let host = address[..<(colon ?? address.endIndex)]
        guard Self.isPlain(host, besides: host.hasPrefix("[") ? "[:.]" : "._-"),
            let port = UInt16(colon.map { address[$0...].dropFirst() } ?? "5432"), port > 0
        else { throw .invalid(field: "host", "has to be like db.example.com or db.example.com:5432", validValue: "") }
        for (field, value) in [("database", database), ("user", user)] where value.isEmpty {
            throw .invalid(field: field, "is missing", validValue: "")
        }
        let names = Set(tables.map { $0.contains(".") ? $0 : "public.\($0)" }).sorted()
        guard (1...Self.tableCountMax).contains(names.count), names.allSatisfy(Self.isTable) else {
            throw .invalid(
                field: "tables",
                "has to list 1 to \(Self.tableCountMax) names like customers or sales.orders, without quotes or patterns",
                validValue: "")
        }
        self.host = String(host)
        self.port = port
        self.database = database
        self.user = user
        self.tables = names
        self.logsWholeRows = logsWholeRows
    }

    /// Nil for another plug-in, and for settings that these facts cannot express.
    public init?(_ connector: Connector) {
        let config = connector.config
        guard connector.className == Self.className, [nil, Self.fullIdentity].contains(config[Self.identitySetting]),
            config["transforms"] == nil,
            let source = try? PostgresSource(
                address: "\(config["database.hostname"] ?? ""):\(config["database.port"] ?? "5432")",
                database: config["database.dbname"] ?? "", user: config["database.user"] ?? "",
                tables: Self.tables(in: config["table.include.list"] ?? ""),
                logsWholeRows: config[Self.identitySetting] != nil)
        else { return nil }
        self = source
    }

    /// Splits a list as people type it.
    public static func tables(in text: String) -> [String] {
        text.split { $0 == "," || $0 == ";" || $0.isWhitespace }.map(String.init)
    }

    public static func topic(of table: String, in connector: Connector) -> String {
        "\(connector.topicPrefix).\(table)"
    }

    /// The settings without the password.
    ///
    /// - Parameter earlier: The settings of an existing connector, which keeps all others, and so its slot.
    public func config(ofConnector id: String, after earlier: [String: String]?) -> [String: String] {
        // A server has one namespace of slots, with names of up to 63 bytes.
        let slot =
            "myelin_\(LakeName.identifier(id.drop { $0 != "/" }.dropFirst()).prefix(47))_\(fingerprint(of: id.utf8).prefix(8))"
        var config =
            earlier ?? [
                "plugin.name": "pgoutput", "slot.name": slot, "publication.name": slot,
                "publication.autocreate.mode": "filtered", "publish.via.partition.root": "true",
            ]
        config[ConnectorPolicy.classSetting] = Self.className
        config["database.hostname"] = host
        config["database.port"] = "\(port)"
        config["database.dbname"] = database
        config["database.user"] = user
        config["table.include.list"] = tables.joined(separator: ",")
        config[Self.identitySetting] = logsWholeRows ? Self.fullIdentity : nil
        return config
    }

    private static func isTable(_ name: String) -> Bool {
        let parts = name.split(separator: ".", omittingEmptySubsequences: false)
        return parts.count == 2 && parts.allSatisfy { $0.count <= 63 && isPlain($0, besides: "_-") }
    }

    private static func isPlain(_ text: Substring, besides marks: String) -> Bool {
        !text.isEmpty && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || marks.contains($0)) }
    }
}
