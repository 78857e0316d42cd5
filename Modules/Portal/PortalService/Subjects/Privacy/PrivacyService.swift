// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
package import PortalAPI
internal import Primitives
internal import RowStore
package import Tenancy
internal import Text
internal import TextFiles

/// Requests to find, export or erase people in all topics. Jobs carry them out.
///
/// The subjects pass through `open`, which stores only their keyed hashes.
package struct PrivacyService: SubjectService {
    package let context: ServiceContext
    @Given var erasureService: ErasureService
    @Given var lakeService: LakeService

    private static let awaitedCountMax = 10

    /// - Parameter key: Makes a repeated call return the first request. After a day, such a call is refused.
    package func open(_ wish: PrivacyWish, key: String? = nil, by account: Account) async throws -> PrivacyItem {
        let seed = key.map { "\(account.email) \($0)" } ?? Secret.random(count: 24)
        let new = try request(String(Secret.hash(seed).prefix(12)), wish, by: account)
        let hashKey = UInt128.random(in: 0...UInt128.max)
        let stored = try await store.change { draft in
            let request = try draft.privacy.open(new, subjects: wish.subjects, key: hashKey, by: account)
            let kept = try draft.find(PrivacySubjects.self, request.id)
            let isAlike =
                try kept?.stands(for: wish.subjects) != false && request.action == new.action
                && request.subjectCount == new.subjectCount
            try RequestReceipts(store: store).requireRetry(ofRequestAt: request.createdAt, isAlike: isAlike)
            return request
        }
        return item(stored)
    }

    /// Checks a request without making it.
    package func check(_ wish: PrivacyWish, by account: Account) async throws -> PrivacyItem {
        let new = try request("", wish, by: account)
        return item(
            try await store.read {
                try Draft($0, at: $0.now).privacy.checked(new, subjects: wish.subjects, by: account)
            })
    }

    private func request(_ id: String, _ wish: PrivacyWish, by account: Account) throws -> PrivacyRequest {
        try account.checkHandlesPrivacy()
        try SubjectList.check(exact: wish.subjects)
        var request = PrivacyRequest(
            id, wish.kind, subjectCount: wish.subjects.count, in: environments.map(\.name), by: account.email,
            at: clock.now, dueAt: wish.due?.timestamp)
        request.reference = wish.reference ?? ""
        return request
    }

    package func `repeat`(_ id: String, by account: Account) async throws -> PrivacyItem {
        let names = environments.map(\.name)
        return item(try await store.change { try $0.privacy.repeat(id, in: names, by: account) })
    }

    package func close(_ id: String, by account: Account) async throws -> PrivacyItem {
        item(try await store.change { try $0.privacy.close(id, by: account) })
    }

    /// The newest first.
    package func list(
        _ state: PrivacyRequest.State? = nil, from start: Int, atMost count: Int, for account: Account
    ) async throws -> Page<PrivacyItem> {
        try account.checkHandlesPrivacy()
        let found = try await store.read { rows in
            try rows.rows.ids(
                PrivacyRequest.kind, where: state.map { .member("state", is: $0.rawValue) } ?? .always,
                in: .descending("createdAt"), from: start, atMost: count + 1
            ).compactMap { try rows.find(PrivacyRequest.self, $0) }
        }
        return Page(items: found.prefix(count).map(item), next: found.count > count ? start + count : nil)
    }

    /// A request with its progress, and its verdict if it has one.
    package func request(_ id: String, for account: Account) async throws -> PrivacyItem {
        try await store.read { rows in
            let request = try rows.privacy.request(id, for: account)
            var item = item(request)
            item.progress = try progress(of: request, rows)
            if request.outcome != nil, let judged = try rows.find(PrivacyVerdict.self, id) {
                item.verdict = try VerdictView(stored: judged.verdict)
                item.notFound = judged.found.complement(among: request.subjectCount).positions
            }
            if request.outcome != nil, request.action == .erase {
                let notable = try rows.rows.ids(PrivacyPlace.kind, where: "notableIn", is: id)
                item.summary = request.erasureSummary(
                    of: try notable.compactMap { try rows.find(PrivacyPlace.self, $0) })
            }
            return item
        }
    }

    /// The places of a request: those that there is something to tell about, and then the others.
    package func places(
        of id: String, from start: Int, atMost count: Int, for account: Account
    ) async throws -> Page<PrivacyPlaceItem> {
        try await store.read { rows in
            let request = try rows.privacy.request(id, for: account)
            let notable = try rows.rows.ids(PrivacyPlace.kind, where: "notableIn", is: id)
            let (all, isNotable) = (try rows.rows.ids(PrivacyPlace.kind, where: "request", is: id), Set(notable))
            let ids = (notable + all.lazy.filter { !isNotable.contains($0) }.prefix(start + count + 1)).dropFirst(start)
            let places = try ids.prefix(count).compactMap { try rows.find(PrivacyPlace.self, $0) }
            return Page(
                items: places.compactMap { $0.counted(for: request) }.map {
                    PrivacyPlaceItem(
                        $0, method: $0.method, summary: $0.summary(for: request, runCountMax: 20),
                        isIncomplete: $0.isIncomplete(for: request))
                }, next: ids.count > count ? start + count : nil)
        }
    }

    package func report(of id: String, for account: Account) async throws -> PrivacyReportView {
        try await store.read { rows in
            let request = try rows.privacy.request(id, for: account)
            guard let outcome = request.outcome else {
                throw TenancyRefusal.conflict(.busy, "privacy request '\(id)' has no report yet: it is running")
            }
            let parts = try (0..<outcome.reportPartCount).map {
                try rows.find(PrivacyReportPart.self, PrivacyReportPart.id(request, $0))?.text ?? ""
            }
            return PrivacyReportView(text: parts.joined(), hash: outcome.reportHash, isCertificate: request.isCertified)
        }
    }

    /// The records of an export, to be read as the caller sends them on.
    package func export(_ id: String, for account: Account) async throws -> PrivacyExport {
        let (request, subjects) = try await store.read { rows in
            (try rows.privacy.request(id, for: account), try rows.find(PrivacySubjects.self, id))
        }
        guard request.action == .export else {
            throw TenancyRefusal.conflict(.wrongState, "privacy request '\(id)' is not an export")
        }
        guard let end = request.exportEndsAt else {
            throw TenancyRefusal.conflict(.busy, "the export is not ready yet")
        }
        guard clock.now < end, let subjects else {
            throw TenancyRefusal.conflict(
                .outdated,
                "the export could be downloaded for \(PrivacyRequest.exportDayCount) days: make a new request")
        }
        return PrivacyExport(context: context, lakeService: lakeService, request: request, subjects: subjects)
    }

    private func item(_ request: PrivacyRequest) -> PrivacyItem { PrivacyItem(request, at: Moment(clock.now)) }

    private func progress(of request: PrivacyRequest, _ rows: StoredRows) throws -> PrivacyItem.Progress {
        let count = try rows.rows.ids(PrivacyPlace.kind, where: "request", is: request.id).count
        let openCount = try rows.rows.ids(PrivacyPlace.kind, where: "openIn", is: request.id).count
        return PrivacyItem.Progress(
            placeCount: count, finishedPlaceCount: count - openCount,
            skippedTopicCount: request.skippedCounts.values.reduce(0, +),
            awaited: request.state == .running ? try awaited(by: request, rows) : [])
    }

    private func awaited(by request: PrivacyRequest, _ rows: StoredRows) throws -> [String] {
        var awaited: [String] = []
        for name in request.environments {
            guard let environment = try? environment(name) else {
                awaited.append("This portal no longer has the environment \(name). Close the request.")
                continue
            }
            if !environment.health.answers {
                awaited.append("The cluster of \(name) does not answer.")
            } else if request.skippedCounts[name] == nil {
                awaited.append("The portal lists the topics of \(name), with their lineage.")
            }
            for phase in [PrivacyPlace.Phase.scanning, .ordering] {
                for place in try rows.privacy.places(of: request, in: name, phase, atMost: Self.awaitedCountMax) {
                    let order = place.order.flatMap { id in erasureService.memory.orders(in: environment) { $0[id] } }
                    if let cause = place.trouble ?? order?.awaited.first {
                        awaited.append("\(place.topic) in \(name): \(cause.asSentence)")
                    }
                }
            }
        }
        return Array(awaited.prefix(Self.awaitedCountMax))
    }
}
