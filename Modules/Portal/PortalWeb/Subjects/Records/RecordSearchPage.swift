// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import RecordSearch
internal import Tenancy
internal import Text

/// Runs the search that the address of a Records page describes, and puts its results into the page.
struct RecordSearchPage: Sendable {
    private let pages: RecordPages
    private let topic: OwnedTopic
    private let visit: Visit
    private let address: RecordAddress
    private let part: RecordAddress.Part?
    private var query: RecordQuery

    init(_ pages: RecordPages, of topic: OwnedTopic, _ visit: Visit, at address: RecordAddress) throws {
        self.pages = pages
        self.topic = topic
        self.visit = visit
        self.address = address
        part = RecordAddress.Part(rawValue: visit.values["only"])
        query = try RecordQuery(reading: visit.values.filled)
        query.isTabular = true
        if address.isLive { query.order = .newest }
    }

    private var isSearch: Bool { !query.conditions.isEmpty }

    /// The matches that earlier scans have put into the table.
    private var earlierCount: Int64 { total("found") }

    private func total(_ name: String) -> Int64 { min(max(Int64(visit.values[name]) ?? 0, 0), 1 << 50) }

    func fill(_ view: inout RecordsView) async throws {
        let marks = MatchMarks(address.terms, time: RecordQuery.timeReader(at: .now))
        let open = RecordPlace(visit.values["record"])
        let found = part == .record || part == .count ? FoundRecords() : try await scan(query)
        let list = listPath(of: found)
        let table = RecordTable(found.records, choice: address.columns, marks: marks, open: open, now: .now) {
            list.with("record", $0).at("record-\($0)")
        }
        var results = RecordsView.Results(table: table.html, options: table.options, warnings: found.warnings)
        results.warnings += found.records.compactMap(\.clearTextWarning).prefix(1)
        var automatic = address
        automatic.columns = nil
        results.resetHref = address.columns == nil ? nil : automatic.path
        if address.isLive { describeTail(found, in: &results) } else { describeScan(found, in: &results) }
        if part != .record { try await summarize(found, in: &results) }
        view.results = results
        if found.records.contains(where: { $0.deadLetter != nil }) {
            view.deadLettersHref = pages.href(GroupPath.deadLetters(in: topic.name), in: topic.environment)
        }
        guard let open else { return }
        var panel = try await pages.panel(of: open, in: topic, visit, search: address, marks: marks)
        let links = table.records.map(\.recordHref)
        let index = table.records.firstIndex(where: \.isOpen)
        panel.steps = RecordPanel.Steps(
            previousHref: index.flatMap { links[..<$0].last },
            nextHref: index.flatMap { links[$0...].dropFirst().first },
            closeHref: list)
        view.panel = panel.html
    }

    private func scan(_ query: RecordQuery) async throws -> FoundRecords {
        try await pages.service.records.records(
            of: topic.name, in: topic.environment, matching: query, for: visit.account, from: visit.host)
    }

    /// The address of these very rows. Without a cursor, newer records would push them out of the first page.
    private func listPath(of found: FoundRecords) -> PagePath {
        guard !address.isLive else { return address.path }
        let end = query.isNewestFirst && !found.end.isEmpty ? found.end : nil
        return ["after", "scanned", "found", "matches"].reduce(address.path.with("cursor", query.cursor ?? end)) {
            $0.with($1, visit.values.filled($1))
        }
    }

    // MARK: Below the table

    private func describeTail(_ found: FoundRecords, in results: inout RecordsView.Results) {
        let isSample = query.after != nil && found.next != nil
        results.status =
            isSample
            ? "Live. Records arrive faster than they are shown, so some are left out."
            : "Live. New records appear at the top."
        // In a topic with short transactions, a warning would come and go with each refresh.
        if let transaction = found.openTransaction, !isSample {
            results.warnings.removeAll { $0 == transaction }
            results.status = "Live. \(transaction)"
        }
        results.newerHref = address.live(true).path.with("after", found.end)
        if found.records.isEmpty { results.emptyState = EmptyState(.live, "Waiting for records", text: "").html }
    }

    /// Includes this scan.
    private func progress(after found: FoundRecords) -> SearchProgress {
        let histogram = TimeHistogram(visit.values["matches"]) ?? TimeHistogram()
        return SearchProgress(scannedCount: total("scanned"), histogram: histogram).adding(found)
    }

    private func describeScan(_ found: FoundRecords, in results: inout RecordsView.Results) {
        let progress = progress(after: found)
        let count = earlierCount + Int64(found.records.count)
        let (scanned, all) = (progress.scannedCount, progress.scannedCount + found.remainingCount)
        let isLooking = isSearch && found.records.count < query.count
        if isLooking {
            let part = found.next != nil ? "\(Wording.grouped(scanned)) of " : found.hasLeftOut ? "" : "all "
            let records = count == 0 ? "no record" : Wording.count(count, "record")
            results.status = "Found \(records). Searched \(part)\(Wording.count(all, "offset"))."
        } else if count > 0 {
            let end = found.next == nil && !found.hasLeftOut ? " There are no more." : ""
            results.status = "\(Wording.count(count, "record")), \(order) first.\(end)"
        }
        // Hits of an earlier scan show that the condition is sound.
        if let flaw = found.flaw, earlierCount == 0 {
            results.warnings.append(flaw.sentence)
            if count == 0 { results.status = "Searched \(Wording.count(scanned, "offset"))." }
        }
        guard let next = found.next else {
            if count == 0 { results.emptyState = emptyState(after: found).html }
            return
        }
        let label = isLooking ? "Search further" : query.isNewestFirst ? "Older records" : "Newer records"
        let path = address.path.with("cursor", next).with("scanned", scanned).with("found", count)
        results.more = PageLink(label, path.with("matches", isSearch ? progress.histogram : nil))
        if isLooking { results.percent = "\(Int(100 * Double(scanned) / Double(max(1, all))))" }
        results.goesOn = count < query.count
    }

    private var order: String { query.isNewestFirst ? "newest" : "oldest" }

    private func emptyState(after found: FoundRecords) -> EmptyState {
        guard !found.hasLeftOut else {
            return EmptyState(.search, "Nothing found so far", text: "Some records could not be read.")
        }
        guard address.terms.removing(.order) != SearchTerms() else {
            return EmptyState(
                .topic, "The topic has no records yet", text: "Records appear here once a producer sends them.",
                action: PageLink("Wait for records", address.live(true).path))
        }
        let hasMaskedKey = query.key != nil && !topic.maskedFields.isEmpty
        return EmptyState(
            .search, found.blindSpots == nil ? "No record matches" : "No match outside of the encrypted fields",
            text: hasMaskedKey
                ? "A key that is shown as dots cannot be searched for." : "Try fewer filters or a longer period.",
            action: PageLink("Remove all filters", address.with(SearchTerms()).path))
    }

    // MARK: Above the table

    private func summarize(_ found: FoundRecords, in results: inout RecordsView.Results) async throws {
        guard !address.isLive else {
            results.summary = RecordSummary(heading: "Live tail").html
            return
        }
        guard isSearch || part == nil else { return }
        var summary = isSearch ? try await matches(after: found, in: &results) : await records(around: found)
        if summary.histogram != nil {
            summary.order = PageLink(
                "\(order) first", address.with(.order, query.isNewestFirst ? "oldest" : "newest").path)
        }
        results.summary = summary.html
    }

    /// A table needs few matches, so further scans count the others.
    private func matches(after shown: FoundRecords, in results: inout RecordsView.Results) async throws -> RecordSummary
    {
        var (progress, found) = (progress(after: shown), shown)
        let earlier = visit.values["count"].split(separator: "~").map(String.init)
        if earlier.count == 3, let scanned = UInt64(earlier[1]), let histogram = TimeHistogram(earlier[2]) {
            var counting = query
            counting.cursor = earlier[0]
            counting.histogram = histogram
            // The scan then holds this many matches at a time.
            counting.count = 20_000
            found = try await scan(counting)
            progress = SearchProgress(scannedCount: Int64(min(scanned, 1 << 50))).adding(found)
            results.warnings += found.warnings.filter { !shown.warnings.contains($0) }
        }
        var summary = RecordSummary(matches: progress, found, of: query, at: address)
        if let next = found.next, !results.goesOn {
            summary.countHref = address.path.with("count", "\(next)~\(progress)")
        }
        return summary
    }

    private func records(around found: FoundRecords) async -> RecordSummary {
        guard !found.records.isEmpty else { return RecordSummary(heading: found.hasLeftOut ? "Records" : "No records") }
        let shown = SearchProgress().adding(found).histogram
        guard found.next != nil || total("scanned") > 0 else {
            let period = RecordSummary.period(of: query, around: shown, hasMore: false)
            return RecordSummary(records: period, approximation: nil, of: query, at: address)
        }
        let offsetCount = total("scanned") + found.scannedCount + found.remainingCount
        let estimate = await pages.unlessSlow { try await self.estimate(around: shown, offsetCount: offsetCount) }
        switch estimate {
        case nil: return RecordSummary(heading: "Records", note: "The brokers did not count them in time.")
        case .some(nil): return RecordSummary(heading: "Records", note: "Choose a partition to see a histogram.")
        case .some(let estimate?):
            let isCompacted = topic.settings["cleanup.policy"]?.contains("compact") == true
            let method = "counted by offsets\(isCompacted ? ", so compacted records count too" : "")"
            let note = "\(scope(of: estimate, offsetCount: offsetCount)), \(method)"
            return RecordSummary(records: estimate, approximation: note, of: query, at: address)
        }
    }

    /// Names the period of an estimate, unless the viewer has chosen it.
    private func scope(of estimate: TimeHistogram, offsetCount: Int64) -> String {
        guard query.from == nil, let start = estimate.steps.first?.lowerBound, let end = estimate.steps.last?.upperBound
        else { return "in this period" }
        guard estimate.total < offsetCount else { return "in all" }
        let length = Wording.duration(milliseconds: end.rawValue + 1 - start.rawValue)
        return "in \(length) from \(TimeText(start).exact)"
    }

    /// - Parameter offsetCount: Of the whole query.
    private func estimate(around shown: TimeHistogram, offsetCount: Int64) async throws -> TimeHistogram? {
        func estimate(_ period: TimeHistogram) async throws -> TimeHistogram? {
            try await pages.service.records.estimate(
                period, of: topic.name, in: topic.environment, matching: query, for: visit.account)
        }
        let period = RecordSummary.period(of: query, around: shown, hasMore: true, minuteCountMin: 15)
        guard var wide = try await estimate(period) else { return nil }
        if query.from == nil, query.isNewestFirst, wide.total < offsetCount {
            // A young topic is shown whole. Two steps tell with few requests whether the topic can be one.
            let day = RecordSummary.period(of: query, around: shown, hasMore: true, minuteCountMin: 24 * 60)
            var probe = day
            probe.limitSteps(to: 2)
            if let rough = try await estimate(probe), rough.total >= offsetCount {
                wide = try await estimate(day) ?? wide
            }
        }
        guard query.from == nil, wide.total >= offsetCount, let start = wide.trimmed.steps.first else { return wide }
        guard 2 * wide.trimmed.counts.count < wide.counts.count else { return wide.trimmed }
        // A young topic has few bars of this length, so it gets shorter ones.
        var narrow = shown
        narrow.add(0, at: start.lowerBound)
        return try await estimate(RecordSummary.period(of: query, around: narrow, hasMore: false))?.trimmed
    }
}
