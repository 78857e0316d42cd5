// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Primitives
import RecordFrames
import ToolRecords
import Transport

/// Prints a topic's committed records as the portal shows them to the account: decoded and masked.
struct PortalReader {
    private typealias Span = (partition: Int32, offsets: Range<Int64>)

    private static let pageSize: Int64 = 500
    private static let pollInterval = Duration.milliseconds(500)

    private let session: TeamSession
    private let topic: String
    private let form: RecordForm
    private var size = TransferSize(upTo: RecordEndpoints.frameByteCountMax)
    private var topicID: String?
    private(set) var printer: PagePrinter

    init(_ session: TeamSession, topic: String, form: RecordForm, printer: PagePrinter) {
        (self.session, self.topic, self.form, self.printer) = (session, topic, form, printer)
    }

    /// - Parameters:
    ///   - chosen: Nil for all partitions, including those that are added meanwhile.
    ///   - end: Nil follows the topic.
    mutating func print(_ chosen: [PartitionIndex]?, from start: RecordPlace, until end: RecordPlace?) async throws {
        var logs = try await logs(of: chosen)
        var positions: [Int32: Int64] = [:]
        for (partition, log) in logs {
            if case .offset(let offset) = start, offset.rawValue < log.start || offset.rawValue > log.end {
                throw Failure(
                    "\(topic)-\(partition) has offsets \(log.start) to \(log.end)",
                    advice: ["Start at earliest or latest, or at an offset in between."])
            }
            positions[partition] = try await offset(of: start, in: partition, log)
        }
        while true {
            var spans: [Span] = []
            for (partition, log) in logs {
                let first = positions[partition] ?? log.start
                let last = min(try await offset(of: end ?? .latest, in: partition, log), log.stableEnd)
                guard first < last else { continue }
                spans.append((partition, first..<last))
                positions[partition] = last
            }
            try await print(spans)
            guard end == nil, printer.left > 0 else { return }
            try await Task.sleep(for: Self.pollInterval)
            logs = try await self.logs(of: chosen)
        }
    }

    private mutating func logs(of chosen: [PartitionIndex]?) async throws -> [(
        partition: Int32, log: PartitionsBody.Log
    )] {
        let body = try await session.explaining(topic) { [session, topic] in try await session.partitionsBody(of: topic)
        }
        guard body.topicId == topicID ?? body.topicId else {
            throw Failure("topic '\(topic)' was deleted and created again while it was read")
        }
        topicID = body.topicId
        return try body.partitions.filter { chosen?.contains(PartitionIndex($0.partition)) ?? true }.map {
            guard let log = $0.log else { throw Failure("the leader of \(topic)-\($0.partition) does not answer") }
            return ($0.partition, log)
        }
    }

    private func offset(of place: RecordPlace, in partition: Int32, _ log: PartitionsBody.Log) async throws -> Int64 {
        switch place {
        case .earliest: return log.start
        case .latest: return log.stableEnd
        case .offset(let offset): return offset.rawValue
        case .time(let time):
            let scan = records(in: partition, .oldest).adding("from", "@\(max(time.rawValue, 0))")
            return try await offset(ofRecord: 1, in: scan) ?? log.stableEnd
        case .countFromEnd(let count):
            guard count > 0, log.stableEnd > log.start else { return log.stableEnd }
            let scan = records(in: partition, .newest).adding("offset", "\(log.stableEnd - 1)")
            return try await offset(ofRecord: count, in: scan) ?? log.start
        }
    }

    /// - Parameter number: Counts from 1.
    /// - Returns: Nil if the scan has fewer records.
    private func offset(ofRecord number: Int64, in scan: PortalCall<RecordList>) async throws -> Int64? {
        var (missing, cursor) = (number, String?.none)
        repeat {
            let page = try await page(of: scan, at: cursor, count: missing)
            missing -= Int64(page.items.count)
            if missing <= 0 { return page.items.last?.offset }
            cursor = page.next
        } while cursor != nil
        return nil
    }

    private mutating func print(_ spans: [Span]) async throws {
        var rest = spans
        var isFirst = true
        while !rest.isEmpty, printer.left > 0 {
            let ranges = rest.prefix(RecordEndpoints.rangeCountMax).map {
                "\($0.partition):\($0.offsets.lowerBound)-\($0.offsets.upperBound)"
            }
            // After a page with records outside the period, small pages could take long to reach the next one in it.
            let count = isFirst ? printer.left : max(printer.left, 20 * Self.pageSize)
            let call = session.call(RecordEndpoints.frames, topic).adding("ranges", ranges.joined(separator: ","))
                .adding("count", "\(count)").adding("bytes", "\(size.byteCount)").adding("form", form.rawValue)
            let start = ContinuousClock.now
            let body = try await session.portal.attempt(call).body
            size.note(body.count, since: start)
            // A page that does not move on would be printed again and again.
            guard let page = try? RecordPage(decoding: SharedBytes(body)),
                rest.contains(where: { Self.next(in: $0, after: page) > $0.offsets.lowerBound })
            else {
                throw Failure(
                    "the portal at \(session.portal.url) sent records that this tool does not understand",
                    advice: ["Compare the versions of tool and node: myelin version"])
            }
            try printer.print(page)
            rest = rest.compactMap { span in
                let next = Self.next(in: span, after: page)
                return next < span.offsets.upperBound ? (span.partition, next..<span.offsets.upperBound) : nil
            }
            isFirst = false
        }
    }

    private static func next(in span: Span, after page: RecordPage) -> Int64 {
        page.summary.nextOffsets[PartitionIndex(span.partition)]?.rawValue ?? span.offsets.lowerBound
    }

    private func records(in partition: Int32, _ order: RecordOrder) -> PortalCall<RecordList> {
        session.call(RecordEndpoints.records, topic).adding("partition", "\(partition)").adding("order", order.rawValue)
    }

    private func page(of scan: PortalCall<RecordList>, at cursor: String?, count: Int64) async throws -> RecordList {
        try await session.portal.ask(scan.adding("limit", "\(min(count, Self.pageSize))").adding("cursor", cursor))
    }
}
