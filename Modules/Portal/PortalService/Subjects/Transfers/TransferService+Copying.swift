// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import Primitives
internal import RecordBatch
internal import RecordSearch
internal import Settings
package import Tenancy
internal import Text

extension TransferService {
    /// Copies the committed records of a query, oldest first, for as long as one request may take.
    ///
    /// - Throws: A refusal that says how many records were copied, if the copy stops after it has begun.
    package func copy(
        _ query: RecordQuery, of name: String, _ wish: NewCopy, in environment: String?, by account: Account,
        from host: String
    ) async throws -> CopiedRecords {
        let (cluster, isDryRun, deadline) = (
            try self.environment(environment), wish.dryRun ?? false, clock.end(of: .question)
        )
        RequestTrail.note { $0.isDryRun = isDryRun }
        for (field, number) in [("max", wish.max), ("last", wish.last)] where number ?? 1 < 1 {
            throw TenancyRefusal.invalid(field: field, "has to be at least 1", validValue: "100")
        }
        var destination = try await destination(wish.target, from: name, in: cluster, as: .copied, by: account)
        guard destination.kind != nil else {
            throw TenancyRefusal.invalid(field: "target", "has to be another topic than the source", validValue: "")
        }
        let effects = destination.effects
        var (query, wish) = (query, wish)
        // In a list that goes backwards, the offset is where the selection ends.
        if query.isNewestFirst, let last = query.offset.take() { wish.untilOffset = min(last, .max - 1) + 1 }
        (query.order, query.after, query.cursor, query.isWhole, query.keepsBytes) = (.oldest, nil, nil, true, true)
        func scan(_ query: RecordQuery) async throws -> FoundRecords {
            let found = try await recordService.records(
                of: name, in: cluster.name, matching: query, for: account, from: host)
            guard let gap = found.warnings.first else { return found }
            throw RecordService.refusal(of: "copy", because: "\(gap) Narrow the selection")
        }
        var position =
            if let text = wish.position { try CopyPosition(text) } else {
                try await first(of: query, name, wish, in: cluster, scan)
            }
        let beginning = "\(position)"
        (query.from, query.to, query.downloadEnd) = (position.from, position.to, position.end)
        var isComplete = false
        defer { RequestTrail.note { $0.fields += ["target=\(wish.target)", "records=\(position.count)"] } }
        do {
            repeat {
                let left = (wish.max ?? .max) - position.count
                (query.cursor, query.count) = (
                    position.cursor, Int(max(0, min(left, Int64(RecordService.downloadStepCount))))
                )
                let found = try await scan(query)
                let items = found.records.compactMap { destination.item(copying: $0) }
                try await send(items, to: &destination, isDryRun: isDryRun)
                position.count += Int64(items.count)
                position.cursor = found.next
                isComplete = found.next == nil || items.count >= left
            } while !isComplete && clock.uptime < deadline
        } catch let wait as TooManyUses {
            // The next step begins with the same records.
            try await clock.sleep(for: min(.seconds(wait.seconds), clock.duration(of: .question)))
        } catch let cut as Cut {
            position.count += Int64(cut.storedCount)
            throw position.refusal(because: cut.cause, unconfirmedCount: cut.unconfirmedCount)
        } catch  where !isDryRun && position.count > 0 {
            let cause =
                if case TenancyRefusal.conflict(_, let message) = error { message } else { "the source cannot be read" }
            throw position.refusal(because: cause, unconfirmedCount: 0)
        }
        return CopiedRecords(
            dryRun: isDryRun, count: position.count, next: isComplete ? nil : "\(position)", start: beginning,
            effects: effects)
    }

    /// Fixes the offsets and the times of a selection.
    private func first(
        of query: RecordQuery, _ name: String, _ wish: NewCopy, in cluster: ClusterEnvironment,
        _ scan: (RecordQuery) async throws -> FoundRecords
    ) async throws -> CopyPosition {
        let committed = try await recordService.committedEnd(of: name, query, in: cluster, for: "copy").offsets
        let numbers = query.partition.map { [$0] } ?? committed.indices.map { Int32($0) }
        if let chosen = wish.partitions, chosen.isEmpty || !Set(chosen).isSubset(of: numbers) {
            throw TenancyRefusal.invalid(
                field: "partitions", "has to list numbers from \(numbers.first ?? 0) to \(numbers.last ?? 0)",
                validValue: "")
        }
        let until = Offset(max(0, wish.untilOffset ?? .max))
        let ends = zip(numbers, committed).map { wish.partitions?.contains($0) == false ? .zero : min($1, until) }
        var position = CopyPosition(end: ScanPosition(ends), from: query.from, to: query.to)
        guard let count = wish.last else { return position }
        var starts = ends
        for (index, number) in numbers.enumerated() where ends[index] > .zero {
            var (back, left) = (RecordQuery(), count)
            (back.partition, back.downloadEnd, back.keepsBytes) = (number, ScanPosition([committed[index]]), true)
            repeat {
                back.count = Int(min(left, Int64(RecordService.downloadStepCount)))
                let found = try await scan(back)
                if let oldest = found.records.last { starts[index] = Offset(oldest.offset) }
                (left, back.cursor) = (left - Int64(found.records.count), found.next)
            } while left > 0 && back.cursor != nil && !Task.isCancelled
        }
        try Task.checkCancellation()
        position.cursor = "\(ScanPosition(starts))"
        return position
    }
}

/// How far a copy has come, as a text that the client gives back. Its times keep an age such as `2h` from moving.
private struct CopyPosition: CustomStringConvertible {
    var count: Int64 = 0
    let end: ScanPosition
    var cursor: String?
    let from, to: Timestamp?

    var description: String {
        ["\(count)", "\(end)", cursor ?? "", from.map { "\($0.rawValue)" } ?? "", to.map { "\($0.rawValue)" } ?? ""]
            .joined(separator: "~")
    }

    func refusal(because cause: String, unconfirmedCount: Int) -> TenancyRefusal {
        let doubt = unconfirmedCount > 0 ? ", and perhaps up to \(unconfirmedCount) more" : ""
        return .conflict(
            .upstreamRefused, "the copy has stopped after \(Wording.count(count, "record"))\(doubt): \(cause)")
    }
}

extension CopyPosition {
    fileprivate init(_ text: String) throws {
        let parts = text.split(separator: "~", omittingEmptySubsequences: false).map(String.init)
        guard parts.count == 5, let count = Int64(parts[0]), (0..<1 << 60).contains(count),
            let end = ScanPosition(parts[1])
        else { throw TenancyRefusal.invalid(field: "position", "is not one that a copy has given", validValue: "") }
        self.init(
            count: count, end: end, cursor: parts[2].isEmpty ? nil : parts[2],
            from: Int64(parts[3]).map { Timestamp($0) }, to: Int64(parts[4]).map { Timestamp($0) })
    }
}

extension Destination {
    /// The record keeps its partition if the topic has as many as the source. Otherwise its key decides.
    func item(copying seen: SeenRecord) -> Item? {
        seen.stored.map { record in
            let isKept = record.key == nil || facts.partitionCount == sourceFacts.partitionCount
            return .init(
                seen: seen, record: record,
                partition: isKept ? seen.partition % Int32(max(1, facts.partitionCount)) : nil)
        }
    }
}
