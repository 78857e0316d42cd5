// SPDX-License-Identifier: Apache-2.0

import Primitives
import Testing
import Text

@Suite("CSV")
struct CSVTests {
    @Test(
        "a formula is guarded, also behind blanks", arguments: ["=1", "+1", "-a", "@a", " =1", "\u{1}=1", "＝1", "'a"])
    func formulas(text: String) { #expect(CSVWriter.cell(text) == "\"'\(text)\"") }

    @Test("the scanner reads back what the writer has written")
    func roundTrip() throws {
        let texts = ["a", "", " a ", "a,b", "\"a\"", "a\r\nb", "\n", "=1", "'", "ü;"]
        let bytes = SharedBytes(CSVWriter.row(texts.map { CSVWriter.cell($0) }))
        var scanner = CSVScanner(delimiter: .comma)
        let row = try scanner.readRow(in: bytes, at: 0)
        #expect(row.end == bytes.count - 2 && row.lineCount == 3)
        #expect(scanner.cells.map { $0.isEmpty ? "" : $0.unguarded(in: bytes).text(in: bytes) } == texts)
    }
}
