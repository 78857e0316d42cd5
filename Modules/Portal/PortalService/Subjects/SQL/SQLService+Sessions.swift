// SPDX-License-Identifier: Apache-2.0

package import DuckDBProcess
internal import Primitives
package import Tenancy

extension SQLService {
    /// Lends the account's session for PostgreSQL's catalog, which can open no file, under a turn like any query's.
    ///
    /// - Parameter body: Gets the limits with the time that is left, for all rows up to `answerByteCountMax`. Its
    ///   `DuckDBFault` becomes the refusal that a query would get.
    package func withCatalogSession<Value>(
        in environment: String?, for account: Account, timeZone: String? = nil,
        _ body: (QuerySession, () -> QueryLimits) async throws -> Value
    ) async throws -> Value {
        let cluster = try self.environment(environment)
        do {
            return try await withSession(of: .catalog, in: cluster, for: account, timeZone: timeZone) {
                member, slot, _ in
                try await body(member.session) { slot.limits(rowCountMax: .max, byteCountMax: Self.answerByteCountMax) }
            }
        } catch let fault as DuckDBFault {
            throw refusal(for: fault, in: cluster)
        }
    }

    /// Waits for a turn, and runs `body` with a session of the account.
    ///
    /// A session also ends for a table that only an earlier query has read, and by `restart`. `body` then runs again in
    /// another one, with the account as it is now, and within the same time limit.
    func withSession<Value>(
        of kind: SessionPool.Kind, in cluster: ClusterEnvironment, for account: Account, timeZone: String? = nil,
        _ body: (SessionPool.Member, QuerySlot, Account) async throws -> Value
    ) async throws -> Value {
        let (pool, folder) = (try requireState().sessions, state.cache.folder)
        let slot = try await slot(in: cluster, for: account)
        defer { slot.release() }
        var account = account
        while true {
            let session = QuerySession(slot.duckDB, scratchFolder: folder)
            let member = pool.lend(like: .init(session, of: kind, for: account, in: cluster))
            defer { pool.giveBack(member, at: clock.uptime) }
            if case let editions = member.editions, !editions.isEmpty, await !mayKeep(editions, for: account) {
                member.session.revoke()
            }
            member.session.endProcessIfUnfit()
            member.session.timeZone = timeZone
            do {
                return try await body(member, slot, account)
            } catch DuckDBFault.cancelled where member.session.isRevoked && !Task.isCancelled {
                guard clock.uptime < slot.end else { throw DuckDBFault.timedOut }
                account = try await store.read { [account] in try tableAccess.requireEnabled(account, $0) }
            }
        }
    }

    /// The error by which the body of `withSession` runs again, because a table has changed under it.
    func restart(_ member: SessionPool.Member) -> DuckDBFault {
        member.session.revoke()
        return .cancelled
    }

    /// False also if the rows cannot be read.
    func mayKeep(_ editions: Set<TableCache.Edition>, for account: Account) async -> Bool {
        let access = tableAccess
        return (try? await store.read { try access.isCurrent(editions, for: access.requireEnabled(account, $0), $0) })
            == true
    }
}

extension TableAccess {
    /// The account as it is now. Rights such as a platform administrator's are part of it.
    func requireEnabled(_ account: Account, _ rows: StoredRows) throws -> Account {
        guard let now = try rows.accounts.caller(named: account.email), !now.isDisabled,
            now.createdAt == account.createdAt
        else { throw TenancyRefusal.forbidden(needs: "an account that is enabled") }
        return now
    }
}
