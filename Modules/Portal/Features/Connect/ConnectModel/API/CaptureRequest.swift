// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import Tenancy

/// The tables of a database that a connector is to capture.
package struct CaptureRequest: APIBody {
    /// As the worker reaches it, with `:port` unless that is the product's default.
    package var host: String
    package var database, user: String
    /// An update may leave it out.
    package var password: String?
    /// `schema.table`, or a table of PostgreSQL's schema `public` or of MySQL's `database`.
    package var tables: [String]
    /// Whether tables of PostgreSQL with a primary key get `REPLICA IDENTITY FULL` too. Absent: as before, or else
    /// true.
    package var wholeRows: Bool?
    /// Whether each topic gets a table with its current state. Absent: true if the platform has tables.
    package var current: Bool?
    /// For PostgreSQL, the one CA certificate to trust, in PEM. Empty: those of the worker. Absent: as before.
    package var ca: String?
    /// Whether the worker accepts any certificate, and a server without TLS. Absent: as before, or else false.
    package var unverified: Bool?

    package init(host: String, database: String, user: String, password: String?, tables: [String]) {
        self.host = host
        self.database = database
        self.user = user
        self.password = password
        self.tables = tables
    }

    package static var example: Self {
        var request = CaptureRequest(
            host: "db.example.com:5432", database: "shop", user: "capture", password: "x7Kq…",
            tables: ["customers"])
        request.wholeRows = true
        request.current = true
        request.ca = ""
        request.unverified = false
        return request
    }
}

extension CaptureRequest {
    /// Writes `ca` and `unverified` into a connector's settings.
    package func applyTLS(of product: DatabaseProduct, to config: inout [String: String]) throws(TenancyRefusal) {
        if let unverified, unverified != product.skipsVerification(in: config) {
            config[product.tlsModeSetting] = unverified ? product.unverifiedMode : nil
        }
        guard let lines = ca?.split(whereSeparator: \.isNewline) else { return }
        let marks = lines.filter { $0.contains("-----BEGIN") }
        guard lines.isEmpty || product == .postgresql else {
            throw .invalid(
                field: "ca", "is only for PostgreSQL: add MySQL's CA to the worker's trust store", validValue: "")
        }
        guard lines.isEmpty || marks.count == 1 && lines[0] == "-----BEGIN CERTIFICATE-----" else {
            throw .invalid(field: "ca", "has to be one certificate in PEM", validValue: "")
        }
        config[DatabaseProduct.caSetting] = lines.isEmpty ? nil : lines.joined(separator: "\n")
    }
}
