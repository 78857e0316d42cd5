// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordSearch
internal import Synchronization
internal import Tenancy
internal import Text

/// All records that a query had when its download began. It scans on as the reader takes them.
///
/// - SeeAlso: docs/reference/topics.md
package final class RecordExport: Sendable {
    /// Gives the records that follow a cursor, or throws if it would leave one out.
    typealias Scan = @Sendable (_ cursor: String?) async throws -> FoundRecords

    private struct State {
        /// Found, and not sent yet. Nil once the export is closed.
        var records: ArraySlice<SeenRecord>? = []
        /// Nil after the last scan.
        var cursor: String?
    }

    /// Each holds the records of up to two scans.
    static let countMax = 8
    /// What is scanned before the first byte. It decides the columns of a CSV file.
    private static let startRecordCountMax = 10_000, startByteCountMax = 16 << 20
    private static let partRecordCountMax = 500, partByteCountMax = 256 << 10
    private static let count = Atomic(0)

    private let clock: PortalClock
    private let scan: Scan
    private let state = Mutex(State())

    init(in cluster: ClusterEnvironment, scan: @escaping Scan) throws {
        guard Self.count.add(1, ordering: .relaxed).newValue <= Self.countMax else {
            Self.count.subtract(1, ordering: .relaxed)
            throw ClusterTrouble.unable(
                environment: cluster.name, because: "the portal sends \(Self.countMax) downloads of records already")
        }
        clock = cluster.clock
        self.scan = scan
    }

    deinit { close() }

    /// Scans the first records, so that most failures come before the response has begun.
    ///
    /// - Returns: What all records have shown to be wrong with a condition; nil if some are still to be scanned.
    func begin(at first: String?) async throws -> ConditionFlaw? {
        let deadline = clock.end(of: .download)
        var (records, cursor, byteCount, scannedCount) = ([SeenRecord](), first, 0, Int64(0))
        var flaw: ConditionFlaw?
        repeat {
            let found = try await scan(cursor)
            // A flaw holds for the download only if each of its scans has found one.
            if flaw != nil || scannedCount == 0 { flaw = found.flaw }
            scannedCount += found.scannedCount
            records += found.records
            byteCount += found.records.reduce(0) { $0 + $1.textByteCount }
            cursor = found.next
        } while cursor != nil && records.count < Self.startRecordCountMax && byteCount < Self.startByteCountMax
            && clock.uptime < deadline
        let start = State(records: records[...], cursor: cursor)
        state.withLock { $0 = start }
        return first == nil && cursor == nil ? flaw : nil
    }

    /// Passes the file to `send` in parts. If it throws, the caller has to break off its transfer.
    package func write(
        lines line: @escaping @Sendable (SeenRecord) throws -> String, after header: String = "",
        to send: (String) async throws -> Void
    ) async throws {
        var header: String? = header
        try await ExportTransfer(clock: clock, close: { self.close() }).run(to: send) {
            if let text = header.take() { return text }
            guard let records = try await nextPart() else { return nil }
            return try await ExportTransfer.convert { try records.map(line).joined() }
        }
    }

    /// Like `write`. The query has to be tabular.
    package func writeCSV(to send: (String) async throws -> Void) async throws {
        let csv = try await ExportTransfer.convert {
            RecordCSV(for: (self.state.withLock { $0.records } ?? []).lazy.compactMap(\.fields))
        }
        try await write(lines: { $0.line(in: csv) }, after: csv.header, to: send)
    }

    /// Empty after a scan, which may have found nothing.
    private func nextPart() async throws -> [SeenRecord]? {
        let (part, cursor) = try state.withLock { state -> ([SeenRecord], String?) in
            guard let records = state.records else { throw CancellationError() }
            var (part, byteCount) = ([SeenRecord](), 0)
            for record in records.prefix(Self.partRecordCountMax) where byteCount < Self.partByteCountMax {
                part.append(record)
                byteCount += record.textByteCount
            }
            state.records = part.count < records.count ? records.dropFirst(part.count) : []
            return (part, state.cursor)
        }
        guard part.isEmpty else { return part }
        guard let cursor else { return nil }
        let found = try await scan(cursor)
        state.withLock { if $0.records != nil { $0 = State(records: found.records[...], cursor: found.next) } }
        return []
    }

    private func close() {
        if state.withLock({ $0.records.take() }) != nil { Self.count.subtract(1, ordering: .relaxed) }
    }
}

extension SeenRecord {
    fileprivate func line(in csv: RecordCSV) -> String {
        csv.line(
            time: TimeText.format(timestamp), partition: partition, offset: offset, key: keyCell, value: valueCell,
            fields: fields, headers: headers.isEmpty ? nil : exportedHeaders.text)
    }

    /// The JSON object that a line with this key and value needs to load back. It has the cells of a CSV download, as
    /// far as those say more.
    package func exactParts(besideKey key: String?, value: String?) -> String {
        JSONValue(omittingEmpty: [
            "key": keyCell == key ? nil : keyCell.map(JSONValue.string),
            "value": valueCell == value ? nil : valueCell.map(JSONValue.string),
            "headers": headers.isEmpty ? nil : exportedHeaders,
        ]).text
    }

    private var keyCell: String? { exportedKey.map { Self.cell($0, isBinary: isKeyBinary) } }
    private var valueCell: String? { exportedValue.map { Self.cell($0, isBinary: isValueBinary) } }

    private static func cell(_ text: String, isBinary: Bool) -> String { isBinary ? text : ByteText.unmistakable(text) }

    /// Few programs read an object with a repeated name whole, so such headers are a list, as in a table.
    private var exportedHeaders: JSONValue {
        let members = headers.map { header in
            let value = header.value.map { JSONValue.string(Self.cell($0, isBinary: header.isValueBinary)) }
            return JSONMember(Self.cell(header.name, isBinary: header.isNameBinary), value ?? .null)
        }
        guard Set(members.map(\.name)).count < headers.count else { return .object(members) }
        return .array(members.map { ["key": .string($0.name), "value": $0.value] })
    }
}
