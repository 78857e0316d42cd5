// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives
import Text
import ToolRecords

/// What `topic produce --input` would store.
struct LoadPreview: Report {
    private static let shownRecordCount = 5

    private let topic: String
    private let columns: [(name: String, type: String)]
    private var recordCount: Int64 = 0
    private var firstRecords: [ProducerRecord] = []

    init(topic: String, columns: [(name: String, type: String)]) { (self.topic, self.columns) = (topic, columns) }

    mutating func add(_ batch: [LineRecord]) {
        recordCount += Int64(batch.count)
        firstRecords += batch.prefix(Self.shownRecordCount - firstRecords.count).map(\.record)
    }

    func lines(on terminal: Terminal) -> [String] {
        let types = columns.map { "\($0.name) (\($0.type))" }.joined(separator: ", ")
        let records = firstRecords.map { record in
            [record.timestamp.map(TimeText.format), Self.text(record.key), Self.text(record.value) ?? "null"]
                .compactMap(\.self).joined(separator: "  ")
        }
        let summary = "would produce \(Wording.count(recordCount, "record")) to \(topic)"
        return ([summary] + (columns.isEmpty ? [] : ["columns: \(types)"]) + records).map(\.printable)
    }

    var document: JSONValue {
        [
            "topic": .string(topic), "dryRun": .boolean(true), "recordCount": .integer(recordCount),
            "columns": .array(columns.map { ["name": .string($0.name), "type": .string($0.type)] }),
            "firstRecords": .array(
                firstRecords.map {
                    [
                        "timestamp": $0.timestamp.map { .integer($0.rawValue) } ?? .null,
                        "key": .optional(Self.text($0.key)), "value": .optional(Self.text($0.value)),
                    ]
                }),
        ]
    }

    private static func text(_ bytes: SharedBytes?) -> String? { bytes.map { SafeText.text(of: $0.array) } }
}
