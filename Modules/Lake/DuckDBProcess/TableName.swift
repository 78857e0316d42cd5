// SPDX-License-Identifier: Apache-2.0

public struct TableName: Hashable, Sendable, CustomStringConvertible {
    public let namespace: String
    public let name: String

    public init(namespace: String, name: String) {
        self.namespace = namespace
        self.name = name
    }

    public var description: String { "\(namespace).\(name)" }

    var sql: String { "memory.\(SQL.name(namespace)).\(SQL.name(name))" }

    func creation(of kind: String, from rows: String) -> [String] {
        ["CREATE SCHEMA IF NOT EXISTS memory.\(SQL.name(namespace))", "CREATE \(kind) \(sql) AS FROM \(rows)"]
    }
}
