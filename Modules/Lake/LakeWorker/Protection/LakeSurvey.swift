// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeFiles
internal import NodeRuntime
internal import ObjectStorage
internal import Primitives
internal import Tenancy
internal import WireProtocol

/// Makes former tables of the tables that were created after the cluster's backup. Neither the rows nor the brokers
/// know those, so no round looks for them as `StrayFolders`. It only reads the lake, and needs no lease.
///
/// - SeeAlso: docs/lake/protection.md#former-tables
actor LakeSurvey {
    /// It changes whenever the cluster may have forgotten tables: with a restore, a failover or a claim.
    private struct Occasion: Equatable {
        let life: String
        let isRestored: Bool
        let generation: Int
        let claimedAt: Timestamp?
        /// A rollback to the time before the first table needs no claim.
        let hasTables: Bool
    }

    private let rows: WorkerRows
    private let tools: WorkerTools
    private let homeEnvironment: String
    private let connect: @Sendable (String) async -> SourceCluster?
    private var isLakeUsed: Bool?
    private var surveyed: Occasion?
    /// By environment, the missing topics of unknown folders. The brokers record a copy only of a topic that exists.
    private var awaitedTopics: [String: Set<String>] = [:]

    init(
        rows: WorkerRows, tools: WorkerTools, homeEnvironment: String,
        connect: @escaping @Sendable (String) async -> SourceCluster?
    ) {
        self.rows = rows
        self.tools = tools
        self.homeEnvironment = homeEnvironment
        self.connect = connect
    }

    /// Runs until it is cancelled.
    func run() async {
        var retries = RetryTimer()
        var next: Instant
        repeat {
            do {
                try await surveyIfDue()
                retries = RetryTimer()
                next = tools.now + tools.lease / 3
            } catch {
                guard !Task.isCancelled else { return }
                tools.log.warning("the lake cannot be searched for former tables: \(error)", limitedBy: "survey")
                next = retries.backOff(at: tools.now, atMost: tools.lease)
            }
        } while await tools.runtime.pause(for: max(next - tools.now, .milliseconds(1)))
    }

    private func surveyIfDue() async throws {
        // The rows report their own failures, and an outage of their cluster.
        guard let hasTables = try? await rows.read({ try $0.index.count(of: LakeHead.kind) > 0 }) else { return }
        if hasTables { isLakeUsed = true }
        if isLakeUsed == nil { isLakeUsed = try await !tools.store.list("", after: nil).isEmpty }
        guard isLakeUsed == true, let occasion = try? await occasion(hasTables: hasTables) else { return }
        if occasion == surveyed, try await !hasAwaitedTopic() { return }
        surveyed = nil
        awaitedTopics = [:]
        let folders = try await tools.lake.folders().compactMap(TableFolder.init)
        var failure: (any Error)?
        for (environment, own) in Dictionary(grouping: folders, by: \.environment).sorted(by: { $0.key < $1.key }) {
            guard let source = await connect(environment) else { continue }
            // One environment's outage does not delay the others.
            do { try await survey(own, in: source) } catch { failure = error }
        }
        if let failure { throw failure }
        surveyed = occasion
    }

    /// - Returns: Nil in a standby.
    private func occasion(hasTables: Bool) async throws -> Occasion? {
        guard let home = await connect(homeEnvironment) else { return nil }
        let mirror = try await home.existingTopics([InternalTopic.portal.name]).first?.mirror
        guard mirror.map({ $0.state == .writable }) ?? true else { return nil }
        let cluster = try await home.brokers.clusterInfo()
        return Occasion(
            life: cluster.lifeName, isRestored: cluster.isRestored, generation: Int(mirror?.generation ?? 0),
            claimedAt: cluster.brokers.compactMap(\.lakeClaimedAt).max() ?? surveyed?.claimedAt, hasTables: hasTables)
    }

    private func hasAwaitedTopic() async throws -> Bool {
        for (environment, names) in awaitedTopics.sorted(by: { $0.key < $1.key }) {
            if try await connect(environment)?.existingTopics(names.sorted()).isEmpty == false { return true }
        }
        return false
    }

    private func survey(_ folders: [TableFolder], in source: SourceCluster) async throws {
        let heads = try await rows.read { Set(try $0.index.ids(of: LakeHead.kind)) }
        let headless = folders.filter { !heads.contains($0.uuid) }
        guard !headless.isEmpty else { return }
        // The brokers know a table before its first file and until its last, so they are asked between two looks.
        let known = try await source.copyNames()
        let unknown = headless.filter { !known.contains($0.copyName) }
        guard !unknown.isEmpty else { return }
        let life = try await source.brokers.clusterInfo().lifeName
        let names = try await topicNames(in: source.environment)
        for folder in unknown {
            guard let summary = try await tools.lake.newestSummary(inFolder: folder.path) else { continue }
            // A table of an earlier release has only its topic's id.
            let name =
                summary[TableLineage.topicKey].flatMap { names[$0] } ?? summary[TableLineage.topicNameKey]
                ?? folder.fullName
            let topic = try await source.existingTopics([name]).first
            var lineage = TableLineage(summary: [:])
            lineage.add(life: life)
            if let topic { lineage.add(topic.topicID, describedAs: topic) }
            guard lineage.mayBeShared(by: summary) else { continue }
            if topic != nil {
                try await source.leave(folder.copyName, ofTopic: name)
            } else {
                awaitedTopics[source.environment, default: []].insert(name)
                tools.log.warning("the lake's folder \(folder.path) has rows of \(name), a topic that does not exist")
            }
        }
    }

    /// The names of the catalogue's topics, by their ids.
    private func topicNames(in environment: String) async throws -> [String: String] {
        var names: [String: String] = [:]
        for topic in try await rows.read({ try $0.all(OwnedTopic.self) }) where topic.environment == environment {
            if let id = topic.topicID { names["\(id)"] = topic.name }
        }
        return names
    }
}

/// The parts of `ENVIRONMENT/NAMESPACE/NAME-UUID/`.
private struct TableFolder {
    let path, environment, fullName, uuid: String

    var copyName: String { LakeHead.copyName(ofFolder: path) }

    /// Nil for a folder that Myelin has not named.
    init?(_ path: String) {
        let parts = path.split(separator: "/")
        guard parts.count == 3 else { return nil }
        let names = [parts[1], parts[2].prefix { $0 != "-" }]
        self.path = path
        environment = String(parts[0])
        fullName = names.joined(separator: ".")
        uuid = String(parts[2].dropFirst(names[1].count + 1))
        guard uuid.count == 36, uuid.allSatisfy({ $0.isHexDigit || $0 == "-" }),
            names.joined().allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") })
        else { return nil }
    }
}
