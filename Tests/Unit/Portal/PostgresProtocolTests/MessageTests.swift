// SPDX-License-Identifier: Apache-2.0

import PostgresProtocol
import Primitives
import Testing
import Text

/// The layouts are those of "Message Formats" in PostgreSQL's manual.
struct MessageTests {
    private func message(_ type: Unicode.Scalar, _ body: [UInt8]) throws(PostgresError) -> ClientMessage {
        var header = ByteWriter()
        header.writeUInt8(UInt8(ascii: type))
        header.writeInt32(Int32(body.count + 4))
        return try ClientMessage(ClientMessage.Header(header.shared), body: SharedBytes(body))
    }

    private static let bind =
        Array("p\0s\0".utf8) + [0, 1, 0, 1] + [0, 2, 255, 255, 255, 255, 0, 0, 0, 1, 7] + [0, 2, 0, 0, 0, 1]
    private static let samples: [(Unicode.Scalar, [UInt8])] = [
        ("Q", Array("SELECT 1\0".utf8)), ("P", Array("s\0SELECT $1\0".utf8) + [0, 1, 0, 0, 0, 23]), ("B", bind),
        ("D", Array("Ss\0".utf8)), ("C", Array("Pp\0".utf8)), ("E", Array("p\0".utf8) + [0, 0, 0, 9]), ("S", []),
    ]

    @Test("a Bind message has its values, and one format can stand for all")
    func bind() throws {
        guard case .bind(let bind) = try message("B", Self.bind) else { throw PostgresError(.warning, "no Bind") }
        #expect((bind.portal, bind.statement) == ("p", "s"))
        #expect(bind.values == [nil, [7]])
        #expect(try bind.parameterFormats.each(of: 2) == [.binary, .binary])
        #expect(try bind.resultFormats.each(of: 2) == [.text, .binary])
        #expect(throws: PostgresError.self) { try bind.resultFormats.each(of: 3) }
    }

    @Test("a message that is too short or too long ends the connection", arguments: samples)
    func lengths(type: Unicode.Scalar, body: [UInt8]) throws {
        _ = try message(type, body)
        for wrong in body.indices.map({ Array(body[..<$0]) }) + [body + [0]] {
            let error = #expect(throws: PostgresError.self) { try message(type, wrong) }
            #expect(error?.state == .protocolViolation && error?.isFatal == true)
        }
    }

    @Test("a query that is not UTF-8 fails alone")
    func encoding() {
        let error = #expect(throws: PostgresError.self) { try message("Q", [0xff, 0]) }
        #expect(error?.state == .characterNotInRepertoire && error?.isFatal == false)
    }

    @Test("a newer version or an extension is negotiated, and an older version is refused")
    func startup() throws {
        let body = [0, 3, 0, 2] + Array("user\0ann\0_pq_.x\01\0\0".utf8)
        guard case .startup(let startup) = try OpeningMessage(body: SharedBytes(body)) else {
            throw PostgresError(.warning, "no startup")
        }
        #expect(startup.parameters == ["user": "ann"] && startup.extensions == ["_pq_.x"] && startup.needsNegotiation)
        #expect(try OpeningMessage(body: [4, 210, 22, 47]) == .sslRequest)
        #expect(
            #expect(throws: PostgresError.self) { try OpeningMessage(body: [0, 2, 0, 0, 0]) }?.state.code == "0A000")
        #expect(throws: PostgresError.self) { try OpeningMessage.bodyByteCount(after: SharedBytes("GET ")) }
    }

    @Test("a NUL in an error cannot end its field")
    func error() {
        var writer = ByteWriter()
        ServerMessage.error(PostgresError(.syntaxError, "a\0b", position: 3)).write(to: &writer)
        #expect(writer.bytes == [69, 0, 0, 0, 35] + Array("SERROR\0VERROR\0C42601\0Ma\\0b\0P3\0\0".utf8))
    }
}
