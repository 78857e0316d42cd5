// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeFiles
internal import ObjectStorage
internal import Tenancy

/// Tells the files of a failed commit from those of a commit that the rows have lost in a rollback.
///
/// A worker counts an attempt in this row after it has read the records, and before it uploads them. The snapshot has
/// that count. So only a version that these rows have never begun can have a higher one.
/// - SeeAlso: docs/contributing/internals/store-ownership.md
struct CommitAttempts: Row, Codable, Sendable {
    static let kind = "lake-attempts"
    static let summaryKey = "myelin.attempt"

    /// The table's uuid.
    let id: String
    var count = 0
}

extension Draft {
    /// - Returns: The number of the new attempt.
    mutating func countAttempt(on table: String) throws -> Int {
        var attempts = try find(CommitAttempts.self, table) ?? CommitAttempts(id: table)
        attempts.count += 1
        put(attempts)
        return attempts.count
    }
}

extension WorkerRows {
    /// Whether a table's folder has a version after its head's that no failed commit of these rows has left.
    ///
    /// - Parameter files: The folder's metadata files, the highest version first.
    func lackCommit(among files: [(version: Int, url: String)], after head: LakeHead, in lake: LakeStore)
        async throws -> Bool
    {
        let version = head.metadataFile.flatMap(ObjectName.version) ?? 0
        guard let newest = files.first, newest.version > version else { return false }
        // A failure leaves at most the next version.
        guard newest.version == version + 1 else { return true }
        // Unlike a read, a change decides on current rows, which have counted every listed file of their own.
        let count = try await change { try $0.find(CommitAttempts.self, head.id)?.count ?? 0 }
        for file in files.prefix(while: { $0.version > version }) {
            // Nothing tells whether a version without a count was committed, so its rows are kept.
            if let attempt = try await lake.attempt(of: file.url), attempt == 0 || attempt > count { return true }
        }
        return false
    }
}

extension LakeStore {
    /// 0 for a version without a count, and nil for one from which no table can continue.
    fileprivate func attempt(of url: String) async throws -> Int? {
        do {
            return try await metadata(at: url).currentSnapshot?.summary[CommitAttempts.summaryKey].flatMap { Int($0) }
                ?? 0
        } catch {
            guard error is DamagedFileFault || (error as? ObjectStoreFault)?.kind == .missing else { throw error }
            return nil
        }
    }
}
