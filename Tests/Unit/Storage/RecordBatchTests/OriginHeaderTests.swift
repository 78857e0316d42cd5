// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordBatch
import Testing

@Suite("dead letters in a produced batch")
struct OriginHeaderTests {
    private func mayHaveDeadLetters(header: String, at index: Int) throws -> Bool {
        var builder = BatchBuilder()
        for number in 0..<3 {
            let headers = [
                RecordHeader(key: SharedBytes(number == index ? header : "id"), value: SharedBytes("orders"))
            ]
            builder.append(timestamp: Timestamp(1), key: nil, value: SharedBytes("a value"), headers: headers)
        }
        return try BatchValidator().validate(builder.build(using: Compressor()).bytes, rules: .standard)
            .mayHaveDeadLetters
    }

    // The last record takes the slow path, and the others the fast one.
    @Test("the validator notices every origin header in any record", arguments: OriginHeader.names, 0..<3)
    func noticed(header: String, index: Int) throws {
        #expect(try mayHaveDeadLetters(header: header, at: index))
        #expect(try !mayHaveDeadLetters(header: header.dropLast() + "k", at: index))
    }
}
