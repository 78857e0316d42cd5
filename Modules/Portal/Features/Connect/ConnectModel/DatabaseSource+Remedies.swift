// SPDX-License-Identifier: Apache-2.0

public import Tenancy

/// What a database lacks, and the statements that supply it.
public struct DatabaseRemedy: Equatable, Sendable {
    public let advice: String
    public let statements: [String]

    public var text: String { ([advice] + statements).joined(separator: " ") }
}

extension ConnectorEntry {
    /// Nil unless it fits a short form, and the portal knows the cause of its failure.
    public var remedy: DatabaseRemedy? {
        guard let cause, let connector, let source = DatabaseSource(connector) else { return nil }
        let rules =
            source.product == .postgresql
            ? source.postgresRemedies(publication: connector.config["publication.name"] ?? "dbz_publication")
            : source.mysqlRemedies
        return rules.first { $0.signs.contains { cause.contains($0) } }
            .map { DatabaseRemedy(advice: $0.advice, statements: $0.statements) }
    }
}

// The rules read the English messages of the databases, their drivers and Debezium. Callers show any other as it is.
extension DatabaseSource {
    typealias LoginRule = (signs: [String], field: String, reason: String)
    /// For what Debezium finds out only when its task starts.
    typealias RemedyRule = (signs: [String], advice: String, statements: [String])

    static let lacksTLS = "offers no TLS: switch it on there, or choose to connect unverified"

    /// Names the field at fault in a failed login, because Debezium blames the host for all of them.
    public func refusal(ofLogin message: String) -> TenancyRefusal? {
        let rules = product == .postgresql ? postgresLoginRules(quoting: message) : mysqlLoginRules
        return rules.first { $0.signs.contains { message.contains($0) } }
            .map { .invalid(field: $0.field, $0.reason, validValue: "") }
    }
}
