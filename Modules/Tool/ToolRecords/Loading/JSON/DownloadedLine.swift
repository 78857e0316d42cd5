// SPDX-License-Identifier: Apache-2.0

import Primitives
import Text

/// A record in the portal's download as JSON lines.
///
/// - SeeAlso: docs/reference/topics.md
struct DownloadedLine {
    private static let names = ["partition", "offset", "timestamp", "timestampMilliseconds", "headers"]

    private let line: JSONValue

    init?(_ row: SharedBytes) {
        guard let json = try? JSONValue(parsing: row), Self.names.allSatisfy({ json[$0] != nil }) else { return nil }
        line = json
    }

    /// The row that a CSV download has for the record.
    ///
    /// - Throws: A sentence that lacks the row as its subject.
    func cells() throws(Failure) -> SharedBytes {
        guard let exact = line["exact"] else {
            throw Failure(
                "is a record as the portal shows it, without its bytes",
                advice: ["Download it again.", ExportedRecord.exactCopyAdvice])
        }
        let time = line["timestampMilliseconds"].flatMap { Int64($0.text) }.flatMap { $0 < 0 ? nil : Timestamp($0) }
        let cells: JSONValue = [
            "_timestamp": time.map { .string(TimeText.format($0)) } ?? .null,
            "_key": exact["key"] ?? line["key"] ?? .null, "_value": exact["value"] ?? line["value"] ?? .null,
            "_headers": exact["headers"] ?? .null,
        ]
        return SharedBytes(cells.text)
    }
}
