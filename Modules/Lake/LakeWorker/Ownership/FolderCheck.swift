// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeFiles
internal import ObjectStorage
internal import Tenancy

/// Asks the lake whether a table's folder has gone on without its head.
///
/// The lease cannot answer that: a machine that resumes from a copy of its memory still believes that it holds one.
/// - SeeAlso: docs/contributing/internals/store-ownership.md
struct FolderCheck {
    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    private var lake: LakeStore { round.tools.lake }

    /// Ends the round if the folder has a commit that the head lacks. The next round then forks the table, unless the
    /// commit was that of another worker of this cluster.
    ///
    /// - Complexity: One request, unless the folder has files of a later version.
    func require() async throws {
        guard try await findsLostCommit(among: laterFiles(than: round.head)) else { return }
        round.memory.protection.isFolderChecked = false
        throw RoundEnd.overtaken
    }

    /// Whether a copy of this process may have committed the round's uploads. The round's own head may be outdated.
    func mayHaveTwin() async throws -> Bool {
        let files = try await laterFiles(than: round.head)
        guard !files.isEmpty,
            let head = try await round.rows.change({ [id = round.head.id] in try $0.find(LakeHead.self, id) })
        else { return false }
        return try await round.rows.lackCommit(among: files, after: head, in: lake)
    }

    /// - Parameter files: The folder's metadata files, the highest version first.
    func findsLostCommit(among files: [(version: Int, url: String)]) async throws -> Bool {
        try await round.rows.lackCommit(among: files, after: round.head, in: lake)
    }

    private func laterFiles(than head: LakeHead) async throws -> [(version: Int, url: String)] {
        let last = head.metadataFile.map(ObjectName.endOfVersion)
        guard try await !lake.store.list(head.folder + "metadata/", after: last).isEmpty else { return [] }
        return try await lake.metadataFiles(inFolder: head.folder)
    }
}
