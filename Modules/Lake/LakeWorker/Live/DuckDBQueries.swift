// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import FoundationEssentials
internal import MaskedReading
internal import Tenancy
internal import Transport

/// Gives each derived topic a DuckDB process of its own.
struct DuckDBQueries: QueryEngine {
    /// Chooses the disk for unnamed files.
    let folder: String

    var memoryByteCount: Int { ProcessLimits.current().memoryByteCount }

    func query(of derived: DerivedTopic, in context: DerivedContext, registry: any RegistrySource) -> any SliceQuery {
        LoadedQuery(derived, in: context, registry: registry, folder: folder)
    }

    /// The system's temporary folder may be read-only, or in memory.
    func makeGroupTable() throws -> GroupTable {
        // SQLite reports a folder that is missing.
        try? FileManager.default.createDirectory(
            atPath: folder, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
        let path = "\(folder)/\(UInt64.random(in: 0 ... .max))"
        defer { try? FileManager.default.removeItem(atPath: path) }
        return try GroupTable(at: path)
    }
}
