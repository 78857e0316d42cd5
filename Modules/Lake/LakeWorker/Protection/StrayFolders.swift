// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Iceberg
internal import LakeFiles
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Finds the folders of a table that its cluster has never heard of: those of a clone, and of a fork or a rebuild that
/// is later than the cluster's backup. It only reads the lake.
///
/// - SeeAlso: docs/lake/protection.md#former-tables
struct StrayFolders {
    private let round: TableRound

    init(_ round: TableRound) { self.round = round }

    /// The names under which the brokers would know them.
    func find() async throws -> [String] {
        let folders = try await round.tools.lake.namesakes(ofFolder: round.head.folder)
        guard !folders.isEmpty else { return [] }
        // The brokers know a table before its first file and until its last, so they are asked between two looks.
        let known = try await round.source.copyNames()
        var names: [String] = []
        for folder in folders where !known.contains(LakeHead.copyName(ofFolder: folder)) {
            if try await mayBeRelated(folder) { names.append(LakeHead.copyName(ofFolder: folder)) }
        }
        return names
    }

    /// Makes them former tables, which the doctor lists and certificates name.
    func announce(_ names: [String]) async throws {
        for name in names { try await round.source.leave(round.head, as: name) }
    }

    /// Clusters that have nothing to do with each other may share a lake, and have tables of the same name.
    private func mayBeRelated(_ folder: String) async throws -> Bool {
        guard let summary = try await round.tools.lake.newestSummary(inFolder: folder) else { return false }
        return round.lineage(after: try await round.table()?.summary ?? [:]).mayBeShared(by: summary)
    }
}

extension TableRound {
    /// - Parameter summary: Of this table, or of the one that it continues.
    func lineage(after summary: [String: String]) -> TableLineage {
        var lineage = TableLineage(summary: summary)
        lineage.add(entry.table.topicID, describedAs: topic)
        if let life = head.custody.owner?.split(separator: "/").last { lineage.add(life: String(life)) }
        return lineage
    }
}

extension TableLineage {
    /// A restore may keep the cluster's id, with which the name of each life begins.
    mutating func add(life: String) { ids.insert(String(life.prefix { $0 != "." })) }

    /// After a failover the topic knows its source.
    mutating func add(_ id: TopicID, describedAs topic: Admin.TopicDescription) {
        ids.insert("\(id)")
        if let mirror = topic.mirror, mirror.state == .writable, mirror.sourceTopicID != .zero {
            ids.insert("\(mirror.sourceTopicID)")
        }
    }
}
