// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeFiles
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Clears away the folders that takeovers have left behind.
///
/// A cluster deletes only a folder that it wrote. Its own rows name that folder as a predecessor only after a failback,
/// so its workers can commit nothing there any more. The other cluster merely stops naming the folder. No row is
/// written, because a standby cannot, and several workers may do the same at once.
/// - SeeAlso: docs/reference/tables.md
actor FormerTables {
    private typealias Predecessor = LakeCustody.Predecessor

    private let rows: WorkerRows
    private let tools: WorkerTools
    /// By name, when this worker first deleted a folder that the brokers still name.
    private var deletedAt: [String: Instant] = [:]
    /// By name, the folders that had to stay. A search reads all their files, so the pause doubles.
    private var retries: [String: (at: Instant, backoff: Backoff)] = [:]

    init(rows: WorkerRows, tools: WorkerTools) {
        self.rows = rows
        self.tools = tools
    }

    /// - Parameters:
    ///   - kept: The uuids of the present tables.
    ///   - home: The cluster that has the rows.
    func clear(in source: SourceCluster, besides kept: Set<String>, home: SourceCluster) async {
        // The rows and the tables report a cluster that does not answer.
        guard let status = try? await source.brokers.linkStatus(.with { $0.skipsProgress = true }) else { return }
        for copy in status.copies + status.formerCopies.map(\.copy) where copy.isTable {
            let uuid = TableFolder.uuid(inCopyName: copy.link)
            guard !kept.contains(uuid), retries[copy.link]?.at ?? tools.now <= tools.now else {
                continue
            }
            do { try await clear(copy, in: source, status, home: home) } catch {
                guard !Task.isCancelled else { return }
                let first = Int64(tools.lease / .milliseconds(3))
                var backoff = retries[copy.link]?.backoff ?? Backoff(firstMilliseconds: first, atMost: Milliseconds.day)
                let next = tools.now.advanced(byMilliseconds: backoff.nextMilliseconds())
                retries[copy.link] = (next, backoff)
                tools.log.warning("the former table \(copy.link) is not deleted: \(error)", limitedBy: "former table")
            }
        }
    }

    private func clear(
        _ copy: Admin.TopicCopyInfo, in source: SourceCluster, _ status: Admin.LinkStatusResponse, home: SourceCluster
    ) async throws {
        guard let entry = try await rows.read({ try $0.lake.entry(OwnedTopic.id(source.environment, copy.topic)) }),
            let former = entry.head.custody.predecessors?.first(where: { $0.name == copy.link }),
            let topic = try await source.brokers.describeTopics([copy.topic]).first, topic.error == nil
        else { return }
        let lives = try await [home.brokers.clusterInfo(), source.brokers.clusterInfo()].map(\.lifeName)
        guard former.owner == lives.joined(separator: "/") else {
            // The writer's brokers answer for the folder until it is deleted. Only a shared lake shows that.
            let writers = former.owner.split(separator: "/").map { life in String(life.prefix { $0 != "." }) }
            let isAnswered = Self.partners(of: topic, status).contains { writers == [$0, $0] }
            guard isAnswered, former.lakeURL == "\(tools.location)",
                try await tools.lake.store.list(former.folder, after: nil).isEmpty
            else { return }
            return try await source.forget(former.name, uuid: former.id)
        }
        let head = entry.head
        guard former.lakeURL == "\(tools.location)", head.state == .current, head.custody.debts.isEmpty,
            head.outsideTrouble == nil, topic.mirror.map({ [.mirroring, .writable].contains($0.state) }) ?? true
        else { return }
        try await Self.search(former, succeededBy: entry, topic, in: source, rows: rows, tools: tools)
        try await delete(former, in: source)
    }

    private static func search(
        _ former: Predecessor, succeededBy entry: LakeEntry, _ topic: Admin.TopicDescription, in source: SourceCluster,
        rows: WorkerRows, tools: WorkerTools
    ) async throws {
        let round = TableRound(
            entry, topic: topic, began: tools.wallClock, from: source, memory: TableMemory(tools), rows: rows,
            tools: tools)
        let count = try await SoleRows(of: former, round: round).count()
        guard count == 0 else {
            throw TablePause(cause: "files", reason: "It may be the only copy of \(count) or more of its rows.")
        }
    }

    private func delete(_ former: Predecessor, in source: SourceCluster) async throws {
        // The versions go first, so that an interruption leaves none that cannot be read.
        for file in try await tools.lake.metadataFiles(inFolder: former.folder).reversed() {
            try await tools.lake.store.delete(tools.lake.name(of: file.url))
        }
        let began = tools.now
        if let doubt = try await tools.lake.deleteFolder(former.folder) { throw ObjectStoreFault(.refused, doubt) }
        let first = deletedAt[former.name] ?? began
        deletedAt[former.name] = first
        // An upload from before the takeover may still arrive, so the folder is deleted again until none can.
        guard began - first >= .milliseconds(tools.storeMilliseconds.clampedTimes(3)) else { return }
        try await source.forget(former.name, uuid: former.id)
        deletedAt[former.name] = nil
        retries[former.name] = nil
    }

    /// The ids of the clusters that mirror the topic, and of the one that it mirrors.
    private static func partners(of topic: Admin.TopicDescription, _ status: Admin.LinkStatusResponse) -> [String] {
        let links = status.links.filter { $0.name == topic.mirror?.link && topic.mirror?.state == .mirroring }
        return topic.copies.map(\.clusterID) + links.map(\.sourceClusterID)
    }
}
