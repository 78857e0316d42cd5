// SPDX-License-Identifier: Apache-2.0

import MyelinClient
package import Primitives
import Text

/// Makes batches of records of the rows of a file.
package struct RowRecords {
    /// A row can be much longer as JSON than in its file, so a chunk of the file may make many batches.
    private static let batchByteCount = 256 << 10

    private var reader: any RowReader
    private let noun: String
    /// Has all but the value.
    private let template: ProducerRecord
    private let fields: RowFields
    private let hasWholeRecords: Bool
    private let export: ExportedRecord?
    private var isFirstRow = true
    /// Whether the whole records are lines of the portal's download.
    private var isDownload = false
    /// Ends the next batch, so that the rows before a bad one are handed out first.
    private var failure: Failure?

    package init(
        _ reading: FileReading, _ rule: RecordLine, to topic: String, _ partition: PartitionIndex?, fields: RowFields
    ) {
        reader = reading.reader
        noun = reading.noun
        template = rule.record(from: [], to: topic, partition)
        (self.fields, hasWholeRecords, export) = (fields, reading.hasWholeRecords, reading.export)
    }

    package var blankCount: Int64 { reader.blankCount }

    /// - Parameter chunk: Nil at the end of the file.
    package mutating func append(_ chunk: [UInt8]?) throws(Failure) { try reader.input.append(chunk) }

    /// - Returns: Nil if no further row is complete.
    package mutating func nextBatch() throws(Failure) -> [LineRecord]? {
        if let failure { throw failure }
        var json: [UInt8] = []
        var rows: [(number: Int64, range: Range<Int>)] = []
        do {
            while json.count < Self.batchByteCount {
                let start = json.count
                guard let number = try reader.writeRow(to: &json) else { break }
                rows.append((number, start..<json.count))
            }
        } catch {
            guard !rows.isEmpty else { throw error }
            failure = error
        }
        guard !rows.isEmpty else { return nil }
        let bytes = SharedBytes(json)
        if isFirstRow, !hasWholeRecords, let maker = Self.maker(ofWholeRecord: bytes.slice(rows[0].range)) {
            throw Failure(
                "\(noun) \(rows[0].number) is a whole record, as \(maker)",
                advice: [
                    "To copy it with its key, headers and time: --input records",
                    "To store each line as it stands, leave out --input.",
                ])
        }
        if isFirstRow, hasWholeRecords { isDownload = DownloadedLine(bytes.slice(rows[0].range)) != nil }
        isFirstRow = false
        return try rows.map { row throws(Failure) in
            do throws(Failure) {
                return try record(bytes.slice(row.range), number: row.number)
            } catch {
                throw Failure("\(noun) \(row.number) \(error.message)", advice: error.advice)
            }
        }
    }

    private static func maker(ofWholeRecord row: SharedBytes) -> String? {
        if PrintedRecord.isOne(row) { return "`topic consume --output json` prints it" }
        return DownloadedLine(row) == nil ? nil : "the portal downloads it"
    }

    private func record(_ row: SharedBytes, number: Int64) throws(Failure) -> LineRecord {
        var (record, isEncoded) = (template, false)
        if isDownload, let line = DownloadedLine(row) {
            _ = try ExportedRecord.download.restore(&record, from: line.cells(), by: fields)
        } else if hasWholeRecords {
            let printed = try PrintedRecord(row)
            (record.key, record.value, record.timestamp) = (printed.key, printed.value, printed.timestamp)
            record.headers = printed.headers + record.headers
            isEncoded = !printed.isDecoded
        } else {
            record.value = row
            isEncoded = try export?.restore(&record, from: row, by: fields) == true
            try fields.fill(&record, from: row)
        }
        try fields.checkIsRetained(record.timestamp)
        return LineRecord(line: number, record: record, isEncoded: isEncoded)
    }
}
