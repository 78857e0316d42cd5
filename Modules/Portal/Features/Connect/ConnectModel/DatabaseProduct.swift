// SPDX-License-Identifier: Apache-2.0

/// A database for which the portal has a short form. The raw value is the last step of the form's API path.
public enum DatabaseProduct: String, CaseIterable, Sendable {
    case postgresql, mysql

    /// Nil for the class of any other plug-in.
    public init?(className: String) {
        guard let product = Self.allCases.first(where: { $0.className == className }) else { return nil }
        self = product
    }

    public var title: String { self == .postgresql ? "PostgreSQL" : "MySQL" }
    public var port: UInt16 { self == .postgresql ? 5432 : 3306 }

    /// Of Debezium's connector.
    public var className: String {
        switch self {
        case .postgresql: "io.debezium.connector.postgresql.PostgresConnector"
        case .mysql: "io.debezium.connector.mysql.MySqlConnector"
        }
    }

    /// The short form's names of the settings.
    public var fields: [String: String] {
        [
            "database.hostname": "host", "database.port": "host", databaseSetting: "database", "database.user": "user",
            "database.password": "password", "table.include.list": "tables",
        ]
    }

    /// What a check of the login adds to the settings. Debezium's validation only logs that a user of PostgreSQL lacks
    /// REPLICATION, so it has to log in as a replica would.
    public var loginProbe: [String: String] {
        guard self == .postgresql else { return [:] }
        return [
            "driver.replication": "database", "driver.preferQueryMode": "simple",
            "driver.assumeMinServerVersion": "9.4",
        ]
    }

    var databaseSetting: String { self == .postgresql ? "database.dbname" : "database.include.list" }
}

extension Connector {
    public var product: DatabaseProduct? { DatabaseProduct(className: className) }
}
