// SPDX-License-Identifier: Apache-2.0

internal import KafkaProtocol
internal import OrderedCollections
package import Primitives
package import Shard

/// The incremental fetch sessions of one shard (KIP-227). A client that polls hundreds of partitions sends only what
/// changed, and receives only the partitions that have something new.
///
/// A session belongs to the shard of the connection that uses it, and moves with it. A client that reconnects to
/// another shard is told that the session is unknown and starts a new one, as the protocol provides.
package struct FetchSessions {
    package struct Limits: Sendable {
        /// Sessions kept at once; Kafka's `max.incremental.fetch.session.cache.slots`.
        package var sessionCountMax = 1000
        /// The most partitions in all sessions together. Each takes about 700 bytes.
        package var partitionCountMax = 500_000
        /// A session idle for longer gives up its place to a new one.
        package var idleMillisecondsMax: Int64 = 120_000

        package init() {}
    }

    package enum Refusal: Error, Equatable {
        case unknownSession
        case wrongEpoch
        /// The session names topics by id and the request by name, or the other way round.
        case topicNamingChanged
    }

    private struct Entry {
        let session: FetchSession
        let usesTopicIDs: Bool
        var epoch: Int32 = 1
        var lastUsed: Instant
    }

    private var sessions: OrderedDictionary<Int32, Entry> = [:]
    private var entropy: Entropy
    private let limits: Limits
    package private(set) var partitionCount = 0
    package private(set) var evictionCount: UInt64 = 0

    package init(limits: Limits, entropy: Entropy) {
        self.limits = limits
        self.entropy = entropy
    }

    package var count: Int { sessions.count }

    /// Applies a fetch request to its session.
    ///
    /// - Parameters:
    ///   - session: 0 for none.
    ///   - epoch: −1 ends the session and 0 starts one. Any other value continues it and must be the next in order.
    /// - Returns: Nil if the request is to be answered in full and without a session.
    package mutating func begin(
        session id: Int32, epoch: Int32, targets: [FetchTarget], forgotten: [FetchSession.Key], usesTopicIDs: Bool,
        at now: Instant
    ) throws(Refusal) -> FetchSession? {
        guard epoch > 0 else {
            close(id)
            return epoch == 0 ? open(targets, usesTopicIDs: usesTopicIDs, at: now) : nil
        }
        guard let position = sessions.index(forKey: id) else { throw .unknownSession }
        let session = sessions.values[position].session
        guard sessions.values[position].epoch == epoch, !session.isBusy else { throw .wrongEpoch }
        guard sessions.values[position].usesTopicIDs == usesTopicIDs else { throw .topicNamingChanged }
        sessions.values[position].epoch = epoch == .max ? 1 : epoch + 1
        sessions.values[position].lastUsed = now
        partitionCount -= session.count
        session.update(targets, forgetting: forgotten)
        partitionCount += session.count
        guard partitionCount > limits.partitionCountMax || session.count == 0 else { return session }
        close(id)
        // The client then starts over with a full fetch, and gets no session until there is room.
        guard session.count == 0 else { throw .unknownSession }
        return nil
    }

    private mutating func open(_ targets: [FetchTarget], usesTopicIDs: Bool, at now: Instant) -> FetchSession? {
        guard !targets.isEmpty, makeRoom(for: targets.count, at: now) else { return nil }
        var id: Int32
        repeat { id = Int32(truncatingIfNeeded: entropy.next() & 0x7fff_ffff) } while id == 0 || sessions[id] != nil
        let session = FetchSession(id: id)
        session.replace(with: targets)
        partitionCount += session.count
        sessions[id] = Entry(session: session, usesTopicIDs: usesTopicIDs, lastUsed: now)
        return session
    }

    private mutating func close(_ id: Int32) {
        guard id != 0, let session = sessions.removeValue(forKey: id)?.session else { return }
        partitionCount -= session.count
        session.detach()
    }

    /// Makes room for a new session by evicting those idle the longest. Returns false if too few have been idle long
    /// enough.
    private mutating func makeRoom(for partitions: Int, at now: Instant) -> Bool {
        while sessions.count >= limits.sessionCountMax || partitionCount + partitions > limits.partitionCountMax {
            guard
                let oldest = sessions.values.indices.min(by: { left, right in
                    sessions.values[left].lastUsed < sessions.values[right].lastUsed
                })
            else { return false }
            guard now.milliseconds(since: sessions.values[oldest].lastUsed) > limits.idleMillisecondsMax else {
                return false
            }
            close(sessions.keys[oldest])
            evictionCount += 1
        }
        return true
    }
}

extension FetchSessions {
    /// What the client knows of a session that moves to another shard. The next response there names every partition.
    struct Moved: Sendable {
        fileprivate let id: Int32
        fileprivate let epoch: Int32
        fileprivate let usesTopicIDs: Bool
        fileprivate let targets: [FetchTarget]
    }

    /// Removes a session, unless it has no id or another connection is using it.
    mutating func take(_ session: FetchSession) -> Moved? {
        guard let entry = sessions[session.id], entry.session === session, !session.isBusy else { return nil }
        close(session.id)
        return Moved(id: session.id, epoch: entry.epoch, usesTopicIDs: entry.usesTopicIDs, targets: session.targets)
    }

    /// Continues a session of another shard, if there is room.
    mutating func adopt(_ moved: Moved, at now: Instant) -> FetchSession? {
        guard sessions[moved.id] == nil, makeRoom(for: moved.targets.count, at: now) else { return nil }
        let session = FetchSession(id: moved.id)
        session.replace(with: moved.targets)
        partitionCount += session.count
        sessions[moved.id] = Entry(
            session: session, usesTopicIDs: moved.usesTopicIDs, epoch: moved.epoch, lastUsed: now)
        return session
    }
}

extension FetchSessions.Refusal {
    var kafkaCode: ErrorCode {
        switch self {
        case .unknownSession: .fetchSessionIDNotFound
        case .wrongEpoch: .invalidFetchSessionEpoch
        case .topicNamingChanged: .fetchSessionTopicIDError
        }
    }
}
