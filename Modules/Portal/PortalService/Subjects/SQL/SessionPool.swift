// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DuckDBProcess
internal import Primitives
internal import Synchronization
internal import Tenancy

/// Keeps DuckDB's sessions between the queries of their accounts, and knows which tables each session and spool has.
///
/// A session serves one account in one environment, and can open only files that this account may read now.
/// - SeeAlso: docs/contributing/decisions/0094-sql-sessions.md
final class SessionPool: Sendable {
    enum Kind {
        case tables
        /// Gets no file.
        case catalog
    }

    final class Member: Sendable {
        let account: Account
        let cluster: ClusterEnvironment
        let kind: Kind
        let session: QuerySession
        private let seen = Mutex<Set<TableCache.Edition>>([])
        /// How far the portal knew the cluster's registry before the session's first query.
        private let registryOffset: Offset?

        init(_ session: QuerySession, of kind: Kind, for account: Account, in cluster: ClusterEnvironment) {
            (self.session, self.kind, self.account, self.cluster) = (session, kind, account, cluster)
            registryOffset = cluster.health.info.registryOffset
        }

        /// Whether a later schema may mask what the session has seen. No row tells of that, and starting another
        /// process costs less than finding out.
        fileprivate var mayLackSchemas: Bool {
            !editions.isEmpty && cluster.health.info.registryOffset != registryOffset
        }

        var editions: Set<TableCache.Edition> { seen.withLock { $0 } }

        /// Call it before the session learns anything of these tables.
        func note(_ editions: Set<TableCache.Edition>) { seen.withLock { $0.formUnion(editions) } }
    }

    private struct Spooled {
        weak var spool: ResultSpool?
        let account: Account
        let editions: Set<TableCache.Edition>
    }

    private struct State {
        /// With the uptime of its last use; the oldest first.
        var idle: [(member: Member, since: Duration)] = []
        var lent: [Member] = []
        var spools: [Spooled] = []
    }

    private static let idleLife = Duration.seconds(300)
    /// Each is checked for every query, so a session that has seen more makes way for a new one.
    private static let editionCountMax = 64

    private let idleCountMax: Int
    private let state = Mutex(State())

    init(idleCountMax: Int) { self.idleCountMax = idleCountMax }

    /// Whether `review` has nothing to look at.
    var isEmpty: Bool { state.withLock { $0.idle.isEmpty && $0.lent.isEmpty && $0.spools.isEmpty } }

    /// The account's idle session that was used last, or else `new`. The caller has to `giveBack` either.
    func lend(like new: Member) -> Member {
        state.withLock { state in
            let index = state.idle.lastIndex { member, _ in
                member.account.has(new.account.email) && member.account.createdAt == new.account.createdAt
                    && member.cluster === new.cluster && member.kind == new.kind && !member.mayLackSchemas
            }
            let member = index.map { state.idle.remove(at: $0).member } ?? new
            state.lent.append(member)
            return member
        }
    }

    func giveBack(_ member: Member, at now: Duration) {
        if member.editions.count > Self.editionCountMax { member.session.revoke() }
        member.session.endProcessIfUnfit()
        state.withLock { state in
            state.lent.removeAll { $0 === member }
            if !member.session.isRevoked { state.idle.append((member, now)) }
            while state.idle.count > idleCountMax { state.idle.removeFirst().member.session.revoke() }
        }
    }

    /// Has `review` close the spool once the account may no longer read these tables as they were.
    func watch(_ spool: ResultSpool, of editions: Set<TableCache.Edition>, for account: Account) {
        state.withLock { state in
            state.spools.removeAll { $0.spool == nil }
            state.spools.append(Spooled(spool: spool, account: account, editions: editions))
        }
    }

    /// Ends the idle sessions that are old or may lack schemas, and all sessions and spools that `mayKeep` denies.
    func review(at now: Duration, mayKeep: (Set<TableCache.Edition>, Account) async -> Bool) async {
        let (members, spools) = state.withLock { state in
            state.spools.removeAll { $0.spool == nil }
            for (member, since) in state.idle {
                let isOver = now >= since + Self.idleLife || member.mayLackSchemas
                if isOver { member.session.revoke() } else { member.session.endProcessIfUnfit() }
            }
            return (state.idle.map(\.member) + state.lent, state.spools)
        }
        for member in members where await !mayKeep(member.editions, member.account) { member.session.revoke() }
        for spooled in spools where await !mayKeep(spooled.editions, spooled.account) { spooled.spool?.close() }
        state.withLock { $0.idle.removeAll(where: \.member.session.isRevoked) }
    }
}
