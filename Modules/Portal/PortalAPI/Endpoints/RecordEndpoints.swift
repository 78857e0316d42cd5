// SPDX-License-Identifier: Apache-2.0

internal import Text

package enum RecordEndpoints {
    package static let records = Endpoint<NoContent, RecordList>(
        .get, "topics/{topic}/records", "Browse or search committed records, decoded and masked", .viewer,
        query: [.environment, .limit, .maxBytes, .recordForm, .wholeRecords] + .recordQuery)
    package static let download = Endpoint<NoContent, RawContent>(
        .get, "topics/{topic}/records/download", "The records of a search as JSON lines or CSV, whole", .viewer,
        query: [.environment, .recordFileFormat, .recordForm] + .recordQuery)
    package static let frames = Endpoint<NoContent, RawContent>(
        .get, "topics/{topic}/records/frames", "Ranges of committed records, decoded and masked, in the tool's format",
        .viewer, query: [.environment, .offsetRanges, .frameCount, .frameBytes, .recordForm])
    package static let rangeCountMax = 100, frameByteCountMax = 8 << 20
    package static let record = Endpoint<NoContent, RecordView>(
        .get, "topics/{topic}/records/{partition}/{offset}", "One record, whole", .viewer,
        query: [.environment, .recordForm])
    package static let send = Endpoint<NewRecord, SentRecord>(
        .post(retry: .atMostOnce), "topics/{topic}/records", "Send a record, encoded by the topic's schemas",
        .developer, query: [.environment])
    package static let copy = Endpoint<NewCopy, CopiedRecords>(
        .post(retry: .atMostOnce), "topics/{topic}/records/copy",
        "Copy the committed records of a search to another topic, in steps", .developer,
        query: [.environment] + .recordSelection)
    package static let resend = Endpoint<RecordEdit, ResentRecord>(
        .post(retry: .atMostOnce), "topics/{topic}/records/{partition}/{offset}/resend",
        "Send one record again, with changes", .developer, query: [.environment])
    package static let trace = Endpoint<NoContent, RecordTrace>(
        .get, "topics/{topic}/records/trace", "Search the topics of a lineage for one id", .viewer,
        query: [.environment, .tracedID, .lineageDepth]
            + [Parameter].recordSelection.filter { ["from", "to"].contains($0.name) })
    package static let sendBatch = Endpoint<NewBatch, SentBatch>(
        .post(retry: .atMostOnce), "record-batches/{topic}", "Send up to 2 MiB of records, byte for byte", .developer,
        query: [.environment])
}

/// How the API writes a key or a value that a schema has decoded.
package enum RecordForm: String, Choice {
    case encoded, plain
}

package enum RecordFileFormat: String, Choice {
    case jsonl, csv
}

extension Parameter {
    package static let recordForm = Parameter(
        "form", RecordForm.self,
        meaning: "`plain` gives an optional value of Avro without its type around it, and all fields of a Protobuf "
            + "message. Absent: `encoded`, the JSON encoding of the format")
    package static let recordFileFormat = Parameter(
        "format", RecordFileFormat.self, meaning: "`csv` gives a column for each field. Absent: `jsonl`")
    package static let tracedID = Parameter(
        name: "id", meaning: "A whole word or number in the key, the value or a header's value, in any letter case")
    package static let offsetRanges = Parameter(
        name: "ranges", meaning: "Partitions with their first offset and the one to stop before: `0:10-500,1:0-300`")
    package static let frameCount = Parameter(
        name: "count", meaning: "Ends the part after so many records", schema: ["type": "integer", "minimum": 1])
    package static let frameBytes = Parameter(
        name: "bytes", meaning: "Ends the part when its records have this stored size",
        schema: ["type": "integer", "minimum": 1, "maximum": .number("\(RecordEndpoints.frameByteCountMax)")])
    package static let wholeRecords = Parameter(
        name: "whole", meaning: "Leaves long texts uncut", schema: ["type": "boolean"])
    package static let maxBytes = Parameter(
        name: "maxBytes", meaning: "Ends the part before its records take more bytes of JSON",
        schema: ["type": "integer", "minimum": 1_000, "maximum": 16_000_000])
}

extension [Parameter] {
    /// What selects records, in the API and in the addresses of pages.
    package static let recordSelection: [Parameter] = [
        Parameter(name: "key", meaning: "The whole key"),
        Parameter(name: "contains", meaning: "A part of the key, the value or a header's value, in any letter case"),
        Parameter(
            name: "field",
            meaning:
                "Comparisons of the value's fields by = != < <= > >=, joined by `and` or `or`: `customer.city = Rome`, "
                + "`cents > 2500 and soldAt >= 2027-01-31`, `coupon != null`"),
        Parameter(name: "header", meaning: "A header, as `name` or `name=value`"),
        Parameter(
            name: "from", meaning: "The earliest timestamp: an ISO time, a date, epoch milliseconds, or an age as `2h`"),
        Parameter(name: "to", meaning: "The latest timestamp, which is included; written as `from`"),
        Parameter(name: "partition", meaning: "Only this partition", schema: ["type": "integer", "minimum": 0]),
        Parameter(name: "offset", meaning: "The offset to begin at", schema: ["type": "integer", "minimum": 0]),
    ]

    /// A selection, its order, and the place from which a scan goes on.
    package static let recordQuery: [Parameter] =
        recordSelection + [
            Parameter(
                "order", RecordOrder.self,
                meaning: "Which come first. Absent: the oldest with `from`, `offset` or `after`, and else the newest"),
            Parameter(name: "after", meaning: "`end` of an earlier answer: only what has arrived since"),
            Parameter(name: "cursor", meaning: "`next` of the part before, with the same other parameters"),
        ]
}
