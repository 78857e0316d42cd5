// SPDX-License-Identifier: Apache-2.0

/// The database or store at the far end of a connector, as far as the connector's settings tell. It holds no secret.
public struct ExternalSystem: Codable, Hashable, Sendable, CustomStringConvertible {
    private struct Product {
        /// Occurs in the connector's class, or in the scheme of its URL.
        let mark: String
        let name: String
        /// As in OpenLineage's naming conventions, where those have the product.
        let scheme: String
        var port: Int?
    }

    private static let products = [
        Product(mark: "postgres", name: "PostgreSQL", scheme: "postgres", port: 5432),
        Product(mark: "mysql", name: "MySQL", scheme: "mysql", port: 3306),
        Product(mark: "mariadb", name: "MariaDB", scheme: "mysql", port: 3306),
        Product(mark: "sqlserver", name: "SQL Server", scheme: "mssql", port: 1433),
        Product(mark: "oracle", name: "Oracle", scheme: "oracle", port: 1521),
        Product(mark: "mongo", name: "MongoDB", scheme: "mongodb"),
        Product(mark: "elasticsearch", name: "Elasticsearch", scheme: "elasticsearch"),
        Product(mark: "opensearch", name: "OpenSearch", scheme: "opensearch"),
        Product(mark: "s3", name: "S3", scheme: "s3"),
    ]

    /// Such as `PostgreSQL`. For an unknown plug-in it is the last part of the class.
    public let product: String
    private let scheme: String
    /// The first host with its port, or a bucket.
    private let address: String?
    private let database, table: String?

    /// Nil without a `connector.class`.
    public init?(config: [String: String]) {
        func first(_ names: String...) -> String? { names.lazy.compactMap { config[$0].flatMap(Self.plain) }.first }

        guard let plugin = first("connector.class")?.split(separator: ".").last else { return nil }
        let url = ["connection.url", "connection.uri", "mongodb.connection.string"].compactMap { config[$0] }.first
            .flatMap(Location.init)
        let hints = "\(plugin) \(url?.scheme ?? "")".lowercased()
        let known = Self.products.first { hints.contains($0.mark) }
        product = known?.name ?? String(plugin)
        scheme = known?.scheme ?? plugin.lowercased()
        let host = first("database.hostname", "s3.bucket.name", "aws.s3.bucket.name") ?? url?.host
        let port = first("database.port").flatMap { Int($0) } ?? url?.port ?? known?.port
        address = host.map { host in port.map { "\(host):\($0)" } ?? host }
        database = first("database.dbname", "database") ?? url?.database
        table = first("collection", "table.name.format")
    }

    /// A web server to which records are posted.
    ///
    /// - Parameter address: Its host and port. The path of its URL may be a token.
    public init(webServer address: String) {
        product = "HTTP"
        scheme = "http"
        self.address = address
        database = nil
        table = nil
    }

    /// Such as `db:5432/shop`; nil if the settings do not tell.
    public var location: String? {
        let parts = [address, database].compactMap(\.self)
        return parts.isEmpty ? nil : parts.joined(separator: "/")
    }

    public var description: String { location.map { "\(product) \($0)" } ?? product }

    /// The system as a dataset of OpenLineage; nil without an address, since unrelated systems would then be joined.
    ///
    /// - Parameter captured: The table that a source has captured, as `schema.table`.
    public func dataset(of captured: String?) -> (namespace: String, name: String)? {
        // Where a database has no schemas, its own name stands in the place of one.
        let isQualified = captured != nil && ["mysql", "mongodb"].contains(scheme)
        let name = [isQualified ? nil : database, captured ?? table].compactMap(\.self).joined(separator: ".")
        return address.map { ("\(scheme)://\($0)", name.isEmpty ? "/" : name) }
    }

    /// Nil for anything but a name, such as a variable or a text with parameters.
    private static func plain(_ text: some StringProtocol) -> String? {
        let isPlain = text.allSatisfy { $0.isLetter || $0.isNumber || "._-".contains($0) }
        return isPlain && (1...253).contains(text.utf8.count) ? String(text) : nil
    }

    /// The harmless parts of a URL.
    private struct Location {
        let scheme: String
        var host, database: String?
        var port: Int?

        init?(_ url: String) {
            guard let mark = url.firstRange(of: "://") else { return nil }
            scheme = String(url[..<mark.lowerBound])
            let authority = url[mark.upperBound...].prefix { !"/?;#".contains($0) }
            let rest = url[authority.endIndex...]
            // With a later `@`, what looks like a host may be the first half of a password.
            guard !rest.contains("@"),
                let hosts = authority.split(separator: "@", omittingEmptySubsequences: false).last
            else { return }
            let parts = hosts.prefix { $0 != "," }.split(separator: ":")
            host = parts.first.flatMap(ExternalSystem.plain)
            port = parts.count == 2 ? Int(parts[1]) : nil
            // The path of another URL may be a token.
            guard scheme.hasPrefix("jdbc:"), rest.hasPrefix("/") else { return }
            database = ExternalSystem.plain(rest.dropFirst().prefix { !"?;".contains($0) })
        }
    }
}
