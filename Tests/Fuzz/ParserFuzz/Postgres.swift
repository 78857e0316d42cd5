// SPDX-License-Identifier: Apache-2.0

import Harness
import PostgresProtocol
import Primitives
import Text

/// What a client of the SQL port sends: a startup message, and then messages with a type.
func checkPostgresMessages(_ bytes: SharedBytes) {
    var reader = ByteReader(bytes)
    let allocated = allocatedByteCount {
        if let count = try? OpeningMessage.bodyByteCount(after: reader.readBytes(count: 4)) {
            _ = try? OpeningMessage(body: reader.readBytes(count: count))
        }
        while let header = try? ClientMessage.Header(reader.readBytes(count: ClientMessage.Header.byteCount)) {
            // libFuzzer would rarely keep a length right.
            guard let body = try? reader.readBytes(count: min(header.bodyByteCount, reader.remaining)) else { return }
            guard case .bind(let bind)? = try? ClientMessage(header, body: body) else { continue }
            let formats = try? bind.parameterFormats.each(of: bind.values.count)
            require(formats?.count ?? bind.values.count == bind.values.count, "a value has no format")
        }
    }
    require(allocated < 100_000 + 1_000 * bytes.count, "\(bytes.count) bytes took \(allocated) bytes of memory")
}

/// A parameter, whose type and format the first byte chooses. No value may get out of the strings of its literal.
func checkPostgresParameter(_ bytes: SharedBytes) {
    guard !bytes.isEmpty else { return }
    let scalars = PostgresType.Scalar.allCases
    let type = PostgresType(scalars[Int(bytes[0] & 0x3f) % scalars.count], isArray: bytes[0] & 0x40 != 0)
    let format: ValueFormat = bytes[0] & 0x80 == 0 ? .text : .binary
    guard let parameter = try? Parameter(bytes.slice(1..<bytes.count), in: format, as: type) else { return }
    let ownWords = Set(
        scalars.compactMap(\.duckDBName) + ["CAST", "AS", "NULL", "DECIMAL", "BIGNUM", "from", "hex"])
    for literal in [parameter.literal, parameter.asList?.literal ?? ""] {
        let parts = literal.utf8.split(separator: .apostrophe, omittingEmptySubsequences: false)
        require(parts.count % 2 == 1 && !literal.utf8.contains(0), "\(literal) has an open string or a NUL")
        for index in stride(from: 0, to: parts.count, by: 2) {
            let words = String(Substring(parts[index])).split(whereSeparator: "()[],_ 0123456789".contains)
            require(words.allSatisfy { ownWords.contains(String($0)) }, "\(literal) has a value outside its strings")
        }
    }
}
