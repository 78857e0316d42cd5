// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import PortalAPI
internal import Primitives
internal import Tenancy

extension Job {
    /// Works on the running privacy requests: lists their places, scans those and has them erased.
    package static let privacyWork = Job("privacy", seconds: 1, in: .eachEnvironment, needs: .account) {
        worker, cluster in
        let service = worker.service
        var work = PrivacyWork(
            context: service.context, erasureService: service.erasure, lakeService: service.lake,
            lineageService: service.lineage, cluster: cluster)
        return { _ in
            // There is no pause while there is something to scan.
            while try await work.round() { try Task.checkCancellation() }
            return .zero
        }
    }
    .woken(by: [.any(PrivacyRequest.self)])

    /// Writes the reports of privacy requests, reminds of their deadlines, and deletes their hashes.
    package static let privacyDesk = Job("privacy reports", seconds: 1, needs: .account) { worker, _ in
        let desk = PrivacyDesk(context: worker.service.context)
        return { _ in Job.rest(afterHandling: 5 * (try await desk.round())) }
    }
    .woken(by: [.any(PrivacyRequest.self)])
}

private struct PrivacyWork: SubjectService {
    let context: ServiceContext
    @Given var erasureService: ErasureService
    @Given var lakeService: LakeService
    @Given var lineageService: LineageService
    let cluster: ClusterEnvironment

    /// The places that a portal chooses among at random, so that several portals seldom read the same.
    private static let choiceCount = 50
    /// How often the places in trouble are tried. Each refused order is an entry in the audit log.
    private static let retryInterval = Duration.seconds(10)

    var nextRetry = Duration.zero

    /// Gives each request a turn. One that fails does not keep the others from theirs.
    ///
    /// - Returns: Whether there may be more to do at once.
    mutating func round() async throws -> Bool {
        let retries = nextRetry <= clock.uptime
        defer { if retries { nextRetry = clock.uptime + Self.retryInterval } }
        let requests = try await store.read { try $0.privacy.requests(.running) }
        var (hasMoved, failure) = (false, (any Error)?.none)
        for request in requests where request.closedBy == nil && request.environments.contains(cluster.name) {
            guard cluster.health.answers else { return false }
            do { hasMoved = try await turn(request, retries: retries) || hasMoved } catch { failure = error }
        }
        if let failure, !hasMoved { throw failure }
        return hasMoved
    }

    private func turn(_ request: PrivacyRequest, retries: Bool) async throws -> Bool {
        guard request.skippedCounts[cluster.name] != nil else {
            try await PrivacyPlanner(context: context, lineageService: lineageService, cluster: cluster).plan(request)
            return true
        }
        guard let subjects = try await store.read({ try $0.find(PrivacySubjects.self, request.id) }) else {
            return false
        }
        if request.action == .erase {
            let orders = PlaceOrders(
                context: context, erasureService: erasureService, cluster: cluster, request: request, subjects: subjects
            )
            try await orders.round(retries: retries)
            try await beginScans(of: request)
        }
        let places = try await store.read { rows in
            let some = try rows.privacy.places(of: request, in: cluster.name, .scanning, atMost: Self.choiceCount)
            guard some.count == Self.choiceCount, some.allSatisfy({ $0.trouble != nil }) else { return some }
            return try rows.privacy.places(of: request, in: cluster.name, .scanning, atMost: .max)
        }
        let sound = places.filter { $0.trouble == nil }
        let scan = PlaceScan(
            context: context, lakeService: lakeService, cluster: cluster, request: request, subjects: subjects)
        let end = clock.end(of: .privacySlice)
        for place in (retries ? places : sound).shuffled() where clock.uptime < end {
            try await place.tableOf == nil ? scan.slice(of: place) : scan.slice(ofTable: place)
        }
        return !sound.isEmpty
    }

    /// Lets the scans begin once all orders have ended.
    private func beginScans(of request: PrivacyRequest) async throws {
        try await store.changeIfNeeded { draft in
            guard try draft.privacy.isPast([.ordering], request) else { return }
            for old in try draft.privacy.places(of: request, in: cluster.name, .waiting, atMost: Self.choiceCount) {
                var place = old
                place.phase = .scanning
                try draft.privacy.advance(old, to: place)
            }
        }
    }
}

private struct PrivacyDesk: SubjectService {
    let context: ServiceContext

    /// - Returns: How many requests are open.
    func round() async throws -> Int {
        let limit = store.clock.expiryTime
        let (open, settled) = try await store.read { rows in
            (
                try rows.privacy.requests(.running) + rows.privacy.requests(.incomplete),
                try rows.all(PrivacyRequest.self, where: "forgetsAt", upTo: limit.rawValue, atMost: 10)
            )
        }
        for request in settled { try await store.change { try $0.privacy.forget(request.id, atMost: 50) } }
        for request in settled { store.logExpiry(of: "details of privacy request \(request.id)") }
        for request in open { try await store.changeIfNeeded { try $0.privacy.watchDeadline(of: request.id) } }
        for request in open where request.state == .running { try await finishIfEnded(request.id) }
        return open.count
    }

    private func finishIfEnded(_ id: String) async throws {
        let found = try await store.read { rows -> PrivacyReport? in
            guard let request = try rows.find(PrivacyRequest.self, id), request.state == .running,
                try request.closedBy != nil || rows.privacy.isPast([.waiting, .scanning, .ordering], request)
            else { return nil }
            return try PrivacyReport(request, places: rows.all(PrivacyPlace.self, where: "request", is: id))
        }
        guard let report = found else { return }
        guard !report.needsFurtherAttempt else {
            return try await store.change { try $0.privacy.restart(report.request) }
        }
        let (request, parts) = (report.request, report.parts)
        for (number, text) in parts.enumerated() {
            try await store.change { try $0.privacy.add(PrivacyReportPart(text, number, of: request), to: request) }
        }
        let view = VerdictView(report.verdict)
        let outcome = PrivacyRequest.Outcome(
            result: view.result.rawValue, foundCount: report.found.count, reportHash: Secret.hash(parts.joined()),
            reportPartCount: parts.count, at: report.finishedAt)
        let verdict = PrivacyVerdict(try view.stored(), found: report.found, of: id)
        guard try await store.change({ try $0.privacy.finish(request, outcome, verdict) }) else { return }
        var action = PortalAction(host: "", action: "FinishPrivacyRequest", outcome: .done)
        (action.person, action.resources) = (request.createdBy, ["\(PrivacyRequest.kind):\(id)"])
        action.detail = "\(request.action), verdict \(outcome.result), report \(outcome.reportHash)"
        await context.auditLog.write(action)
    }
}
