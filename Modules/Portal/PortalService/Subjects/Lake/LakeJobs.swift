// SPDX-License-Identifier: Apache-2.0

internal import LakeTail
internal import Ledger
internal import Primitives
internal import RowStore
internal import Tenancy
internal import Usage

extension Job {
    /// Deletes the cached files of tables that were dropped, withheld or rewritten, and the tails of topics that have
    /// had an erasure or a new mask, also while nobody queries.
    package static let tableCache = Job.repeating("table cache", seconds: 1, needs: .nothing) { worker in
        let region = worker.service.lake.access?.region
        await worker.service.sql.state.cache.review(at: worker.clock.uptime) { topic in
            try? await worker.store.read { rows in
                guard let entry = try rows.lake.entry(topic) else { return nil }
                return try rows.lake.missingProtection(of: entry, inRegion: region) == nil ? entry : nil
            }
        }
        let cache = worker.service.sql.state.cache
        await cache.tails.review(at: worker.clock.uptime) { editions in
            (try? await worker.store.read { rows in
                try editions.filter { try $0.isCurrent(in: rows, orders: cache.listed.orders) }
            }) ?? []
        }
    }
    .woken(by: [.pending { !$0.sql.state.cache.isEmpty }])

    /// Ends DuckDB's idle sessions, and the sessions and spools that have what their account may no longer read.
    package static let sqlSessions = Job.repeating("SQL sessions", seconds: 1, needs: .nothing) { worker in
        let sql = worker.service.sql
        await sql.state.sessions.review(at: worker.clock.uptime, mayKeep: sql.mayKeep)
    }
    .woken(by: [.pending { !$0.sql.state.sessions.isEmpty }])

    /// Finds the erasures that operators and links order while sessions, spools or the cache have rows, so that the two
    /// jobs above end those.
    package static let sqlErasures = Job.inEachEnvironment("SQL erasures", seconds: 1) { worker, environment in
        let sql = worker.service.sql
        guard environment.health.answers, !sql.state.sessions.isEmpty || !sql.state.cache.isEmpty else { return }
        try await sql.tableAccess.confirmOrders(reaching: nil, in: environment)
    }
    .woken(by: [.cluster])
    .paced(.vigilant)

    /// Tells the owners of the tables that have stopped or are behind, and of those that have recovered.
    package static let tableNotices = Job("table notices", seconds: 3) { worker, _ in
        // A worker that restarts is no news, so its tables count as suspect for a while first.
        var unattendedSince: [String: Duration] = [:]
        return { _ in
            let (troubled, unattended, hasTables) = try await worker.store.read { rows in
                let live = try rows.page(LakeLease.self, atMost: .max).filter { $0.isLive(at: rows.now) }.map(\.id)
                let suspect = RowCondition.any([
                    .member("state", among: ["stopped", "behind"]), .not(.member("worker", among: live)),
                ])
                let heads = try rows.rows.ids(
                    LakeHead.kind, where: .all([suspect, .not(.member("state", is: "dropped"))])
                )
                .compactMap { try rows.find(LakeHead.self, $0) }
                let told = try rows.all(Notice.self, where: "type", is: NoticeType.tableTroubled.rawValue)
                    .map { String($0.key.dropFirst(Lake<Draft>.noticePrefix.count)) }
                let own = heads.filter { $0.state == .stopped || $0.state == .behind }
                func ids(_ heads: [LakeHead]) -> [String] { heads.map { OwnedTopic.id($0.environment, $0.topic) } }
                return (ids(own) + told, ids(heads), try rows.rows.has(LakeHead.kind))
            }
            let now = worker.clock.uptime
            unattendedSince = Dictionary(unattended.map { ($0, unattendedSince[$0] ?? now) }) { $1 }
            let topics = Set(troubled + unattendedSince.filter { now - $1 >= .seconds(60) }.keys).sorted()
            for topic in topics { try await worker.store.changeIfNeeded { try $0.lake.tellOwner(about: topic) } }
            // A lease ends without a change of its row.
            if hasTables || !topics.isEmpty { worker.alarm?.pollAgain() }
            return Job.rest(afterHandling: topics.count)
        }
    }
    .woken(by: [.rows])

    /// Finds the tables that run without getting their work done. A standstill changes no row, so it reads all of them.
    package static let tableHealth = Job("table health", seconds: 30) { worker, _ in
        { _ in
            let (count, due) = try await worker.store.read { rows in
                let tables = try rows.page(LakeTable.self, atMost: .max).map(\.id)
                let failing = try tables.filter { try rows.lake.entry($0)?.health(at: rows.now).state == .failing }
                let told = try rows.all(Notice.self, where: "type", is: NoticeType.tableFailing.rawValue)
                    .map { String($0.key.dropFirst(Lake<Draft>.healthNoticePrefix.count)) }
                return (tables.count, Set(failing + told).sorted())
            }
            for topic in due { try await worker.store.changeIfNeeded { try $0.lake.judge(topic) } }
            return Job.rest(afterHandling: 5 * count)
        }
    }
    .woken(by: [.any(LakeTable.self), .having(Notice.self, "type", among: [NoticeType.tableFailing.rawValue])])

    /// Drops the usage of tables that is in closed statements, and too old for the figures of the last 30 days.
    package static let tableUseExpiry = Job.repeating("table usage", seconds: 10) { worker in
        let (start, due) = try await worker.store.read { rows in
            let open = try rows.billing.books(at: rows.now).firstOpenMonth
            let start = open.days.lowerBound.advanced(by: -RecentUsage.dayCount).start
            let due = try rows.all(
                LakeUse.self, where: "createdAt", upTo: start.rawValue - 1, atMost: PortalWorker.batchCount)
            return (start, due.map(\.id))
        }
        guard !due.isEmpty else { return }
        try await worker.store.change { for id in due { try $0.lake.forgetUse(id, before: start) } }
        worker.store.logExpiry(of: "old usage from \(due.count) rows of kind \(LakeUse.kind)")
    }
    .woken(by: [.rows, .day])
}
