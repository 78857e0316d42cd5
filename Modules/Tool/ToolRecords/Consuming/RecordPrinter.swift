// SPDX-License-Identifier: Apache-2.0

package import MyelinClient
import Primitives
package import RecordText
import Text
import TextFiles

/// Writes records in the form that was asked for.
package struct RecordPrinter {
    package enum Form {
        /// `isSafe` as in `RecordFormat.bytes(of:isSafe:)`.
        case text(RecordFormat, isSafe: Bool)
        /// One object a line.
        case json
        case yaml
    }

    private let form: Form
    private let decoder: DecodingSession?
    private let console: Console

    /// - Parameter decoder: Nil prints keys and values as they are stored.
    package init(_ form: Form, decoder: DecodingSession?, console: Console) {
        (self.form, self.decoder, self.console) = (form, decoder, console)
    }

    /// Whether decoded parts are printed as parts of a document, and not as their text.
    var printsDocuments: Bool { if case .text = form { false } else { true } }

    package func print(_ records: ArraySlice<ConsumerRecord>) async throws {
        for record in records {
            let place = record.partition
            let stored = FoundRecord(topic: place.topic, partition: place.partition, record: record.record)
            try print(await decoder?.decode(stored) ?? stored)
        }
    }

    package func print(_ found: FoundRecord) throws {
        switch form {
        case .text(let format, let isSafe): try console.write(format.bytes(of: found, isSafe: isSafe))
        case .json: try console.print(found.document.jsonLine)
        case .yaml: try console.write(Array(("---\n" + found.document.yaml()).utf8))
        }
    }
}
