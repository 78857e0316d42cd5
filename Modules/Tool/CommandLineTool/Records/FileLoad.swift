// SPDX-License-Identifier: Apache-2.0

import Text
import ToolRecords

/// The rows of a file as records. They are all checked before the first is sent, unless they are JSON lines in a pipe.
struct FileLoad {
    /// What the numbers of records count.
    let noun: String
    private let columns: [(name: String, type: String)]
    private let input: RereadableInput
    /// Has read nothing yet.
    private let records: RowRecords

    /// Reads the file as often as its check takes, and states how it is understood.
    init(
        _ reader: InputReader, _ options: FileOptions, encoder: RecordEncoder, readsFields: Bool,
        in context: CommandEnvironment, records: (FileReading) async throws -> RowRecords
    ) async throws {
        input = try await RereadableInput(reader, copiesPipe: !options.format.isLineByLine, in: context)
        let progress = Progress("checking", on: context)
        defer { progress.finish() }
        do {
            let reading = try await Self.survey(input, options.survey(for: encoder.value), progress)
            (noun, columns) = (reading.noun, reading.columns)
            self.records = try await records(reading)
            progress.finish()
            for note in reading.notes { context.console.tell(note) }
            if input.isRereadable, !reading.isChecked || !encoder.isEmpty || readsFields {
                var recordCount: Int64 = 0
                try await check(with: encoder) { batch, fraction in
                    recordCount += Int64(batch.count)
                    progress.update(fraction, Wording.count(recordCount, "record"))
                }
            }
        } catch let failure as Failure {
            throw Failure(failure.message, advice: failure.advice + ["Nothing was sent."], status: failure.status)
        }
    }

    /// - Parameter take: Gets each batch, with the share of the file that is read.
    /// - Returns: The number of empty rows.
    @discardableResult
    func read(_ take: ([LineRecord], _ fraction: Double?) async throws -> Void) async throws -> Int64 {
        var records = records
        try await input.read { chunk, fraction in
            try records.append(chunk)
            while let batch = try records.nextBatch() { try await take(batch, fraction) }
            return true
        }
        return records.blankCount
    }

    private static func survey(_ input: RereadableInput, _ survey: any FileSurvey, _ progress: Progress) async throws
        -> FileReading
    {
        var survey = survey
        var reading = try survey.advance()
        if reading == nil {
            try await input.read { chunk, fraction in
                try survey.input.append(chunk)
                reading = try survey.advance()
                progress.update(fraction, "format and types")
                return reading == nil
            }
        }
        guard let reading else { preconditionFailure("a survey has no result at the end of its file") }
        return reading
    }

    /// Reads the whole file as if it were sent.
    func preview(with encoder: RecordEncoder, for topic: String) async throws -> LoadPreview {
        var preview = LoadPreview(topic: topic, columns: columns)
        try await check(with: encoder) { batch, _ in preview.add(batch) }
        return preview
    }

    private func check(with encoder: RecordEncoder, _ take: ([LineRecord], _ fraction: Double?) -> Void) async throws {
        var encoder = encoder
        try await read { batch, fraction in
            if let flaw = encoder.encode(batch, noun: noun).flaw { throw flaw }
            take(batch, fraction)
        }
    }
}
