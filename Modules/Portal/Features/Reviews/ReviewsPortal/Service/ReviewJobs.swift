// SPDX-License-Identifier: Apache-2.0

package import PortalService
internal import Primitives
internal import ReviewsModel
internal import RowStore
internal import Tenancy

package enum ReviewJobs {
    /// Lists the items of a review and keeps them current, reminds the owners, and writes the report.
    package static let work = Job.repeating("access reviews", seconds: 1) { worker in
        let due = try await worker.store.read {
            try $0.all(AccessReview.self, where: "nextAttemptAt", upTo: $0.now.rawValue, atMost: 10)
        }
        let work = ReviewWork(context: worker.service.context, auditLog: worker.service.auditLog)
        for review in due { try await work.run(review.id) }
    }
    .woken(by: [.due(AccessReview.self, "nextAttemptAt")])

    /// Starts a review every `myelin.portal.review.days`, once there is a tenant.
    package static let schedule = Job.repeating("review schedule", seconds: 10, needs: .account) { worker in
        let days = worker.service[ReviewServices.self].scheduleDays
        guard days > 0, try await worker.service.home.hasTenants() else { return }
        worker.alarm?.pollAgain()
        guard let review = try await worker.store.changeIfNeeded({ try $0.reviews.followSchedule(everyDays: days) })
        else { return }
        let action = review.takesDecisions ? "StartAccessReview" : "CloseAccessReview"
        await worker.service.auditLog.write(action, of: review, detail: "myelin.portal.review.days is \(days)")
    }
    .woken(by: [.rows])
}

extension AuditLog {
    fileprivate func write(_ name: String, of review: AccessReview, detail: String) async {
        var action = PortalAction(host: "", action: name, outcome: .done)
        action.person = review.closedBy ?? ""
        action.resources = ["\(AccessReview.kind):\(review.id)"]
        action.detail = detail
        await write(action)
    }
}

/// Takes a review as far as it can go now. Every step can be repeated, by this portal or by another.
private struct ReviewWork: SubjectService {
    /// The items of one write, as in a part of the report.
    private static let batchCount = ReportPart.entryCount

    let context: ServiceContext
    let auditLog: AuditLog

    func run(_ id: String) async throws {
        guard var review = try await store.change({ try $0.reviews.claim(id) }) else { return }
        if !review.isSealed {
            guard let passed = try await pass(over: review) else { return }
            review = passed
        }
        if review.state != .closed { try await remindOwners(of: id) }
        if review.state == .closing { review = try await writeReport(of: review) }
        guard let report = review.report else { return }
        if !report.isAudited {
            let gap = review.clusters.allSatisfy(\.gaps.isEmpty) ? "complete" : "incomplete"
            await auditLog.write(
                "FinishAccessReview", of: review,
                detail: "\(gap), \(report.counts.notReviewed) of \(report.counts.total) items not reviewed, "
                    + "report \(report.jsonHash), csv \(report.csvHash)")
        }
        while try await !store.change({ try $0.reviews.cleanUp(id, atMost: PortalWorker.batchCount) }) {}
    }

    /// Nil if the review has moved on meanwhile.
    private func pass(over review: AccessReview) async throws -> AccessReview? {
        let start = clock.now
        var (evidence, summaries) = ([String: ClusterEvidence](), [ReviewedCluster]())
        for cluster in environments {
            let answer = try await ClusterInquiry(context: context, cluster: cluster).run()
            evidence[cluster.name] = answer.evidence
            summaries.append(answer.summary)
        }
        summaries += review.clusters.filter { evidence[$0.environment] == nil }.map { former in
            var summary = ReviewedCluster(environment: former.environment)
            summary.gaps = ["It is not among the environments of the portal that has listed the access."]
            return summary
        }
        let tenants = try await store.read { rows in
            Set(try rows.rows.ids(Tenant.kind) + rows.all(ReviewTeam.self, where: "review", is: review.id).map(\.owner))
        }
        var itemCount = 0
        for tenant in tenants.union([AccessReview.platform]).sorted() {
            let (count, changes) = try await store.read { [evidence] rows in
                let inventory = AccessInventory(rows, clusters: evidence, at: rows.now)
                let listed =
                    try tenant == AccessReview.platform
                    ? inventory.platformAccess(among: rows.page(Account.self, atMost: .max))
                    : inventory.access(of: tenant)
                let changes = try rows.reviews.changes(
                    of: tenant, in: review, toMatch: listed, clusters: evidence, at: rows.now)
                return (listed.count, changes)
            }
            itemCount += count
            for batch in changes.batches(of: Self.batchCount) {
                guard try await store.change({ try $0.reviews.apply(batch, to: review) }) else { return nil }
            }
        }
        return try await store.change { [summaries, itemCount] in
            try $0.reviews.finishPass(of: review, begunAt: start, clusters: summaries, itemCount: itemCount)
        }
    }

    private func teams(of review: String) async throws -> [ReviewTeam] {
        try await store.read { try $0.all(ReviewTeam.self, where: "review", is: review) }
    }

    private func remindOwners(of id: String) async throws {
        // A notice brings a message for each of its team's webhooks along.
        for batch in try await teams(of: id).batches(of: 10) {
            try await store.changeIfNeeded { draft in
                let review = try draft.reviews.review(id)
                for team in batch { try draft.reviews.remind(team.owner, of: review) }
            }
        }
        try await store.changeIfNeeded { try $0.reviews.remindToClose($0.reviews.review(id)) }
    }

    private func writeReport(of review: AccessReview) async throws -> AccessReview {
        let teams = try await teams(of: review.id)
        let counts = ReviewCounts(of: teams)
        for team in teams {
            for part in try await store.read({ try $0.reviews.parts(for: team) }) {
                try await store.change { try $0.reviews.add(part) }
            }
        }
        try await store.change { try $0.reviews.add($0.reviews.head(for: review, counts)) }
        // The hashes are those of what is stored, whichever portal has written it.
        let report = try await StoredReport(of: review.id, in: store)
        let (json, csv) = (Secret.hash(try await report.text(as: .json)), Secret.hash(try await report.text(as: .csv)))
        return try await store.change { try $0.reviews.finish(review.id, jsonHash: json, csvHash: csv, counts: counts) }
    }
}

extension Array {
    fileprivate func batches(of size: Int) -> [ArraySlice<Element>] {
        stride(from: 0, to: count, by: size).map { self[$0..<Swift.min($0 + size, count)] }
    }
}
