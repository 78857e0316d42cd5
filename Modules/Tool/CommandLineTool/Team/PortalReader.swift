// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import Primitives
import RecordBatch
import RecordText
import SchemaRegistry
import Text
import ToolRecords

/// Prints a topic's committed records as the portal shows them to the account: decoded and masked.
struct PortalReader {
    private static let pageSize: Int64 = 500
    private static let pollInterval = Duration.milliseconds(500)

    private let session: TeamSession
    private let topic: String
    private let form: RecordForm
    private let period: RecordPeriod
    private let printer: RecordPrinter
    private let console: Console
    /// How many more records are wanted.
    private var left: Int64
    private var told: Set<String> = []
    private var topicID: String?
    /// Whether a record was cut or left out. Standard error has the cause.
    private(set) var isIncomplete = false
    var keyFormat = KeyFormat.auto

    init(
        _ session: TeamSession, topic: String, form: RecordForm, period: RecordPeriod, countMax: Int64,
        printer: RecordPrinter, console: Console
    ) {
        (self.session, self.topic, self.form, self.period) = (session, topic, form, period)
        (left, self.printer, self.console) = (countMax, printer, console)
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
            for (partition, log) in logs where left > 0 {
                let first = positions[partition] ?? log.start
                let last = min(try await offset(of: end ?? .latest, in: partition, log), log.stableEnd)
                guard first < last else { continue }
                try await print(first..<last, of: partition)
                positions[partition] = last
            }
            guard end == nil, left > 0 else { return }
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

    private mutating func print(_ offsets: Range<Int64>, of partition: Int32) async throws {
        let scan = records(in: partition, .oldest).adding("offset", "\(offsets.lowerBound)")
            .adding("form", form.rawValue).adding("whole", "true")
        var cursor: String?
        var next = offsets.lowerBound
        repeat {
            // After a page with records outside the period, small pages could take long to reach the next one in it.
            let wanted = cursor == nil ? left : Self.pageSize
            let page = try await page(of: scan, at: cursor, count: min(wanted, Int64(offsets.count)))
            for warning in page.warnings ?? [] { tellOnce(warning) }
            if page.hasOmissions == true { isIncomplete = true }
            let records = page.items.filter { offsets.contains($0.offset) }
            var firstGap: Int64?
            for record in records {
                if record.offset > next { firstGap = firstGap ?? next }
                next = record.offset + 1
                guard left > 0, period.contains(Timestamp(record.timestampMilliseconds)) else { continue }
                try print(record)
                left -= 1
            }
            try console.flush()
            let isAtEnd = page.items.last.map { $0.offset >= offsets.upperBound - 1 } ?? false
            cursor = isAtEnd || left <= 0 ? nil : page.next
            if let firstGap { try await examineGap(at: firstGap, of: partition) }
        } while cursor != nil
        if left > 0, next < offsets.upperBound { try await examineGap(at: next, of: partition) }
    }

    /// Compaction and transactions leave gaps. The portal also passes over records that retention has just deleted.
    private mutating func examineGap(at offset: Int64, of partition: Int32) async throws {
        guard let log = try await logs(of: [PartitionIndex(partition)]).first?.log, log.start > offset else { return }
        isIncomplete = true
        tellOnce("Records of \(topic)-\(partition) were deleted before they could be read.")
    }

    private mutating func print(_ view: RecordView) throws {
        if view.isCut == true {
            isIncomplete = true
            tellOnce("Some records are too large for the portal, and were cut.")
        }
        if view.format == "binary" { tellOnce("The portal writes binary values as text, with escapes such as \\x00.") }
        let binaryKey = view.key.flatMap(keyFormat.key(from:))
        let record = Record(
            offset: Offset(view.offset), timestamp: Timestamp(view.timestampMilliseconds),
            key: binaryKey ?? view.key.map { SharedBytes($0) }, value: view.value.map { SharedBytes($0) },
            headers: view.headers.sorted(by: <).map { RecordHeader(key: SharedBytes($0), value: SharedBytes($1)) })
        var found = FoundRecord(topic: topic, partition: PartitionIndex(view.partition), record: record)
        if binaryKey != nil { found.keyText = view.key }
        if let format = view.format.flatMap({ SchemaFormat(rawValue: $0.uppercased()) }) {
            found.markValueDecoded(from: format, encrypting: view.encryptedFields ?? [])
        }
        let encrypted = (view.encryptedKeyFields ?? []) + (view.encryptedFields ?? [])
        if let note = FoundRecord.note(onEncrypted: encrypted) { tellOnce(note) }
        if let field = view.clearTextField { tellOnce(EncryptedFields.warning(ofClearTextIn: field, topic: topic)) }
        try printer.print(found)
    }

    private mutating func tellOnce(_ message: String) {
        if told.insert(message).inserted { console.tell(message) }
    }

    private func records(in partition: Int32, _ order: RecordOrder) -> PortalCall<RecordList> {
        session.call(RecordEndpoints.records, topic).adding("partition", "\(partition)").adding("order", order.rawValue)
    }

    private func page(of scan: PortalCall<RecordList>, at cursor: String?, count: Int64) async throws -> RecordList {
        try await session.portal.ask(scan.adding("limit", "\(min(count, Self.pageSize))").adding("cursor", cursor))
    }
}
