// SPDX-License-Identifier: Apache-2.0

public import AdminClient
internal import AdminProtocol
public import MyelinClient
internal import Primitives
internal import Synchronization
internal import RowStore
internal import TopicLog

/// Usage cannot be told now.
public struct UsageUnavailable: Error, CustomStringConvertible {
    public let reason: String

    public init(reason: String) { self.reason = reason }

    public var description: String { "usage is not known yet: \(reason)" }
}

/// Follows the topic `__usage` of one cluster into an SQLite file, and answers from there.
///
/// The file is only a sum of the topic's records. If it is deleted or damaged, it is built again from those that the
/// topic still holds.
/// - SeeAlso: docs/contributing/formats/usage.md
public final class UsageFollower: Sendable {
    /// How long a caller waits for the index to catch up.
    private static let waitSeconds = 5

    /// Of the index file.
    public let path: String
    let copy: UsageCopy
    private let firstAttempt = Mutex<ContinuousClock.Instant?>(nil)
    private let follower: TopicFollower

    public init(path: String, client: MyelinClient, admin: AdminClient) {
        self.path = path
        copy = UsageCopy(path: path)
        var settings = FollowerSettings()
        settings.pollMilliseconds = 5_000
        settings.relyOnMetadataChanges()
        follower = TopicFollower(.usage, into: copy, client: client, settings: settings) {
            if let id = try await admin.id(of: .usage) { return id }
            try await admin.call(Admin.usageStart, .init())
            return try await admin.describeTopic(InternalTopic.usage.name).topicID
        }
    }

    /// Call this after each change of the cluster's metadata, by which the topic may have been replaced.
    public func noteMetadataChange() async { await follower.noteMetadataChange() }

    var changeCount: Int { follower.changeCount }

    /// Makes the brokers count, unless they do already.
    public func startMetering() async throws { if await follower.topicID == nil { try await follower.lookUp() } }

    /// Reads a snapshot. Once the index has caught up, it can be read even while the cluster is unreachable.
    ///
    /// - Throws: `UsageUnavailable` while the index is being built.
    public func read<Value: Sendable>(
        _ body: @escaping @Sendable (UsageRows) throws -> Value
    ) async throws -> Value {
        try await copy.read(try await index(reaching: .zero), body)
    }

    /// Nil while the topic is not being read.
    package var recentReports: RecentReports? { copy.recent.withLock { $0 } }

    /// The index, even if the cluster has not answered since the portal started.
    ///
    /// - Returns: Also whether new reports are arriving in it.
    /// - Throws: `UsageUnavailable` while the cluster answers and the index is being built.
    func stored() async throws -> (index: UsageIndex, isCurrent: Bool) {
        if await !isUnreachable {
            do {
                return (try await index(reaching: .zero), true)
            } catch let unavailable as UsageUnavailable {
                guard await !copy.isReading else { throw unavailable }
            }
        }
        return (try await copy.stored(), false)
    }

    /// Whether the last attempt to read has failed, or the first has had no answer for longer than a caller waits.
    private var isUnreachable: Bool {
        get async {
            guard await !copy.isReading, let firstAttempt = firstAttempt.withLock({ $0 }) else { return false }
            return await follower.trouble != nil || firstAttempt + .seconds(Self.waitSeconds) < .now
        }
    }

    /// Waits until the index has everything that the topic held when this was called.
    public func catchUp() async throws { _ = try await index(reaching: try await follower.offset(at: .latest)) }

    private func index(reaching offset: Offset) async throws -> UsageIndex {
        if let index = await copy.index(reaching: offset) { return index }
        // The copy says below whether the wait was long enough.
        do { try await follower.reach(offset, until: .now + .seconds(Self.waitSeconds)) } catch is FollowerRefusal {}
        if let index = await copy.index(reaching: offset) { return index }
        let trouble = await follower.trouble
        throw UsageUnavailable(reason: trouble.map(TableIndex.text) ?? "the topic __usage is still being read")
    }

    /// Creates the topic if necessary, and follows it until it must be read anew, an error occurs or the task is
    /// cancelled.
    func follow(in context: UsageContext) async throws {
        firstAttempt.withLock { $0 = $0 ?? .now }
        await copy.use(context)
        do {
            try await follower.follow()
        } catch {
            guard !Task.isCancelled, !(error is TopicInterruption) else { return }
            throw UsageUnavailable(reason: TableIndex.text(of: error))
        }
    }

    /// Call this after `follow` has returned.
    public func close() async throws { try await copy.close() }
}
