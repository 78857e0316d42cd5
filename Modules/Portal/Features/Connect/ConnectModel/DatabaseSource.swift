// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// The few facts from which the portal writes the settings of a Debezium source.
public struct DatabaseSource: Equatable, Sendable {
    private static let tableCountMax = 100
    private static let identitySetting = "replica.identity.autoset.values"
    /// Debezium applies it only to the captured tables.
    private static let fullIdentity = ".*:FULL"

    public let product: DatabaseProduct
    public let host: String
    public let port: UInt16
    public let database, user: String
    /// `schema.table`, sorted. In MySQL, the schema is the database.
    public let tables: [String]
    /// Whether all tables of PostgreSQL get `REPLICA IDENTITY FULL`, and not only those without a primary key.
    public let logsWholeRows: Bool

    /// - Parameter address: `host` or `host:port`.
    public init(
        _ product: DatabaseProduct, address: String, database: String, user: String, tables: [String],
        logsWholeRows: Bool
    )
        throws(TenancyRefusal)
    {
        let colon = address.hasSuffix("]") ? nil : address.lastIndex(of: ":")
        let host = address[..<(colon ?? address.endIndex)]
        guard Self.isPlain(host, besides: host.hasPrefix("[") ? "[:.]" : "._-"),
            let port = UInt16(colon.map { address[$0...].dropFirst() } ?? "\(product.port)"), port > 0
        else {
            throw .invalid(
                field: "host", "has to be like db.example.com or db.example.com:\(product.port)", validValue: "")
        }
        for (field, value) in [("database", database), ("user", user)] where value.isEmpty {
            throw .invalid(field: field, "is missing", validValue: "")
        }
        guard product == .postgresql || Self.isPlain(database[...], besides: "_-") else {
            throw .invalid(field: "database", "has to be one name of ASCII letters, digits, _ and -", validValue: "")
        }
        let schema = product == .postgresql ? "public" : database
        let names = Set(tables.map { $0.contains(".") ? $0 : "\(schema).\($0)" }).sorted()
        guard product == .postgresql || names.allSatisfy({ $0.hasPrefix("\(schema).") }) else {
            throw .invalid(field: "tables", "have to be in the database '\(database)'", validValue: "")
        }
        guard (1...Self.tableCountMax).contains(names.count), names.allSatisfy(Self.isTable) else {
            throw .invalid(
                field: "tables",
                "has to list 1 to \(Self.tableCountMax) names like customers or sales.orders, without quotes or patterns",
                validValue: "")
        }
        self.product = product
        self.host = String(host)
        self.port = port
        self.database = database
        self.user = user
        self.tables = names
        self.logsWholeRows = logsWholeRows && product == .postgresql
    }

    /// Nil for another plug-in, and for settings that these facts cannot express.
    public init?(_ connector: Connector) {
        let config = connector.config
        guard let product = connector.product, [nil, Self.fullIdentity].contains(config[Self.identitySetting]),
            config["transforms"] == nil,
            let source = try? DatabaseSource(
                product,
                address: "\(config["database.hostname"] ?? ""):\(config["database.port"] ?? "\(product.port)")",
                database: config[product.databaseSetting] ?? "", user: config["database.user"] ?? "",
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
        var config = earlier ?? (product == .postgresql ? Self.postgresSettings(of: id) : Self.mysqlSettings(of: id))
        config[ConnectorPolicy.classSetting] = product.className
        config["database.hostname"] = host
        config["database.port"] = "\(port)"
        config[product.databaseSetting] = database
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
