// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
package import RecordFrames
import RecordText
import SchemaRegistry
package import Text

/// Prints the pages of a bulk read through the portal, and says once what is odd about their records.
package struct PagePrinter {
    private let topic: String
    private let keyFormat: KeyFormat
    private let period: RecordPeriod
    private let printer: RecordPrinter
    private let console: Console
    private var told: Set<String> = []
    /// How many more records are wanted.
    package private(set) var left: Int64
    /// Whether a record was cut or left out. Standard error has the cause.
    package private(set) var isIncomplete = false

    package init(
        topic: String, keyFormat: KeyFormat, period: RecordPeriod, countMax: Int64, printer: RecordPrinter,
        console: Console
    ) {
        (self.topic, self.keyFormat, self.period) = (topic, keyFormat, period)
        (left, self.printer, self.console) = (countMax, printer, console)
    }

    package mutating func print(_ page: RecordPage) throws {
        for warning in page.summary.warnings { tellOnce(warning) }
        if page.summary.hasOmissions { isIncomplete = true }
        for shown in page.records where left > 0 && period.contains(shown.record.timestamp) {
            if shown.hasLabels { tellLabels(of: shown) }
            if shown.format == .binary {
                tellOnce("The portal writes binary values as text, with escapes such as \\x00.")
            }
            try printer.print(found(shown))
            left -= 1
        }
        try console.flush()
    }

    private func found(_ shown: ShownRecord) -> FoundRecord {
        var record = shown.record
        let keyText = keyFormat.isBinary ? record.key.map { $0.text(in: 0..<$0.count) } : nil
        let binaryKey = keyText.flatMap(keyFormat.key(from:))
        record.key = binaryKey ?? record.key
        var found = FoundRecord(topic: topic, partition: shown.partition, record: record)
        if binaryKey != nil { found.keyText = keyText }
        let format: SchemaFormat? =
            switch shown.format {
            case .text, .binary: nil
            case .avro: .avro
            case .protobuf: .protobuf
            case .json: .json
            }
        if let format, printer.printsDocuments {
            found.markValueDecoded(from: format, encrypting: shown.encryptedFields)
        }
        return found
    }

    private mutating func tellLabels(of shown: ShownRecord) {
        if shown.isCut {
            isIncomplete = true
            tellOnce("Some records are too large for the portal, and were cut.")
        }
        if let note = FoundRecord.note(onEncrypted: shown.encryptedKeyFields + shown.encryptedFields) { tellOnce(note) }
        if let field = shown.clearTextField { tellOnce(EncryptedFields.warning(ofClearTextIn: field, topic: topic)) }
    }

    private mutating func tellOnce(_ message: String) {
        if told.insert(message).inserted { console.tell(message) }
    }
}
