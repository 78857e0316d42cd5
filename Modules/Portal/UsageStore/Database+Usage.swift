// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import GRDB
internal import Primitives

extension DatabasePool {
    /// Opens a file whose content comes from a topic, so that anything lost in a crash can be read again.
    static func copy(at path: String) throws -> DatabasePool {
        var configuration = Configuration()
        configuration.maximumReaderCount = 4
        configuration.busyMode = .timeout(5)
        // Each connection has a cache of its own, of 2 MiB by default, although the kernel caches the file for all.
        configuration.prepareDatabase { try $0.execute(sql: "PRAGMA synchronous = NORMAL; PRAGMA cache_size = -256") }
        return try DatabasePool(path: path, configuration: configuration)
    }
}

extension Database {
    func run(_ sql: String, _ arguments: StatementArguments) throws {
        try cachedStatement(sql: sql).execute(arguments: arguments)
    }

    func dropAllTables() throws {
        for table in try String.fetchAll(self, sql: "SELECT name FROM sqlite_schema WHERE type = 'table'") {
            try drop(table: table)
        }
    }
}

extension SharedBytes {
    init(_ data: Data) { self.init([UInt8](data)) }
}
