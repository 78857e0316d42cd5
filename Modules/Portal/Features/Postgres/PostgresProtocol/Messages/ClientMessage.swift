// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import Text

package enum ValueFormat: Int16, Sendable {
    case text
    case binary
}

/// What a client sends after its startup message: a type byte, a length that counts itself, and a body.
package enum ClientMessage: Hashable, Sendable {
    case password(String)
    case query(String)
    /// An OID of 0 leaves the type open.
    case parse(name: String, text: String, parameterOIDs: [UInt32])
    case bind(Bind)
    case describe(Target)
    /// - Parameter rowCountMax: Nil for all rows.
    case execute(portal: String, rowCountMax: Int?)
    case close(Target)
    case flush
    case sync
    case functionCall
    /// CopyData, CopyDone or CopyFail, which a client may still send after its COPY was refused.
    case copy
    case terminate

    package enum Target: Hashable, Sendable {
        case statement(String)
        case portal(String)
    }

    package struct Bind: Hashable, Sendable {
        package let portal: String
        package let statement: String
        package let parameterFormats: Formats
        package let values: [SharedBytes?]
        package let resultFormats: Formats
    }

    /// No format, which means text; one for all values; or one for each.
    package struct Formats: Hashable, Sendable {
        fileprivate let given: [ValueFormat]

        package static let text = Formats(given: [])

        package func each(of count: Int) throws(PostgresError) -> [ValueFormat] {
            if given.count <= 1 { return Array(repeating: given.first ?? .text, count: count) }
            guard given.count == count else {
                throw PostgresError(.protocolViolation, "a Bind message has \(given.count) formats for \(count) values")
            }
            return given
        }
    }

    package struct Header: Sendable {
        package static let byteCount = 5

        package let type: Unicode.Scalar
        package let bodyByteCount: Int

        /// Whether ReadyForQuery follows an error without a Sync.
        package var endsCycle: Bool { type == "Q" || type == "F" }

        package init(_ bytes: SharedBytes) throws(PostgresError) {
            (type, bodyByteCount) = (Unicode.Scalar(bytes[0]), Int(bytes.loadBigEndian(at: 1) as Int32) - 4)
            guard "pQPBDECHSFdcfX".unicodeScalars.contains(type), bodyByteCount >= 0 else {
                throw .fatal(.protocolViolation, "a message has the unknown type \(bytes[0]), or an invalid length")
            }
        }
    }

    /// - Throws: A fatal error if the message is malformed, and another one if its text is not UTF-8.
    package init(_ header: Header, body: SharedBytes) throws(PostgresError) {
        self = try decode(body, named: "'\(header.type)'") { reader in
            switch header.type {
            case "p": return .password(try reader.readTerminatedText())
            case "Q": return .query(try reader.readTerminatedText())
            case "P":
                return .parse(
                    name: try reader.readTerminatedText(), text: try reader.readTerminatedText(),
                    parameterOIDs: try reader.readList { try $0.readInteger() })
            case "B":
                return .bind(
                    Bind(
                        portal: try reader.readTerminatedText(), statement: try reader.readTerminatedText(),
                        parameterFormats: try reader.readFormats(), values: try reader.readList { try $0.readValue() },
                        resultFormats: try reader.readFormats()))
            case "D": return .describe(try reader.readTarget())
            case "C": return .close(try reader.readTarget())
            case "E":
                let (portal, count) = (try reader.readTerminatedText(), Int(try reader.readInt32()))
                return .execute(portal: portal, rowCountMax: count > 0 ? count : nil)
            case "H": return .flush
            case "S": return .sync
            case "X": return .terminate
            default:
                try reader.skip(reader.remaining)
                return header.type == "F" ? .functionCall : .copy
            }
        }
    }
}

private struct InvalidField: Error {}

/// Reads a body, which has to end with its last field.
func decode<Message>(_ body: SharedBytes, named name: String, _ read: (inout ByteReader) throws -> Message)
    throws(PostgresError) -> Message
{
    do {
        var reader = ByteReader(body)
        let message = try read(&reader)
        try reader.finish()
        return message
    } catch {
        throw error as? PostgresError ?? .fatal(.protocolViolation, "a \(name) message is malformed")
    }
}

extension ByteReader {
    mutating func readTerminatedText() throws -> String {
        guard let end = (position..<bytes.count).first(where: { bytes[$0] == 0 }) else { throw InvalidField() }
        let text = bytes.slice(position..<end)
        try skip(text.count + 1)
        return try text.checkedText()
    }

    /// Nil for null, whose length is -1.
    mutating func readValue() throws(DecodeError) -> SharedBytes? {
        let count = Int(try readInt32())
        return count == -1 ? nil : try readBytes(count: count)
    }

    fileprivate mutating func readList<Element>(_ read: (inout ByteReader) throws -> Element) throws -> [Element] {
        let count = try checkCount(Int(try readInteger() as UInt16), elementByteCountMin: 2)
        return try (0..<count).map { _ in try read(&self) }
    }

    fileprivate mutating func readFormats() throws -> ClientMessage.Formats {
        ClientMessage.Formats(
            given: try readList {
                guard let format = ValueFormat(rawValue: try $0.readInt16()) else { throw InvalidField() }
                return format
            })
    }

    fileprivate mutating func readTarget() throws -> ClientMessage.Target {
        switch Unicode.Scalar(try readUInt8()) {
        case "S": return .statement(try readTerminatedText())
        case "P": return .portal(try readTerminatedText())
        default: throw InvalidField()
        }
    }
}
