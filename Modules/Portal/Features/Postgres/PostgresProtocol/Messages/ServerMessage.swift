// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// What the server sends, apart from `DataRows`.
package enum ServerMessage: Sendable {
    case passwordRequest
    case authenticationOK
    /// Offers version 3.0, without these extensions.
    case negotiateProtocolVersion(refused: [String])
    case backendKey(BackendKey)
    case parameterStatus(name: String, value: String)
    case readyForQuery(TransactionStatus)
    case parseComplete
    case bindComplete
    case closeComplete
    case parameterDescription([PostgresType])
    case rowDescription([PostgresColumn], [ValueFormat])
    case noData
    case commandComplete(tag: String)
    case emptyQuery
    case portalSuspended
    case error(PostgresError)
    case notice(PostgresError)

    /// Some clients read the number of columns as a signed number of 16 bits.
    package static let columnCountMax = Int(Int16.max)

    package func write(to writer: inout ByteWriter) {
        func write(_ type: Unicode.Scalar, _ body: (inout ByteWriter) -> Void = { _ in }) {
            writer.write(type)
            writer.writeWithLength(countsItself: true, body)
        }
        switch self {
        case .passwordRequest: write("R") { $0.writeInt32(3) }
        case .authenticationOK: write("R") { $0.writeInt32(0) }
        case .negotiateProtocolVersion(let refused):
            write("v") { body in
                // The specification asks for the minor version, but PostgreSQL sends both, and its clients expect that.
                body.writeInt32(3 << 16)
                body.writeInt32(Int32(refused.count))
                for name in refused { body.writeTerminated(name) }
            }
        case .backendKey(let key):
            write("K") { body in
                body.writeInt32(key.id)
                body.writeInt32(key.secret)
            }
        case .parameterStatus(let name, let value):
            write("S") { body in
                body.writeTerminated(name)
                body.writeTerminated(value)
            }
        case .readyForQuery(let status): write("Z") { $0.writeUInt8(status.rawValue) }
        case .parseComplete: write("1")
        case .bindComplete: write("2")
        case .closeComplete: write("3")
        case .parameterDescription(let types):
            write("t") { body in
                body.writeInteger(UInt16(types.count))
                for type in types { body.writeInteger(type.oid) }
            }
        case .rowDescription(let columns, let formats):
            write("T") { body in
                body.writeInt16(Int16(columns.count))
                for (column, format) in zip(columns, formats) {
                    body.writeTerminated(column.name)
                    // No table's OID and no number of a column in it.
                    body.writeZeros(6)
                    body.writeInteger(column.type.oid)
                    body.writeInt16(column.type.byteCount)
                    body.writeInt32(column.type.modifier)
                    body.writeInt16(format.rawValue)
                }
            }
        case .noData: write("n")
        case .commandComplete(let tag): write("C") { $0.writeTerminated(tag) }
        case .emptyQuery: write("I")
        case .portalSuspended: write("s")
        case .error(let error): write("E") { $0.writeFields(of: error, severity: error.isFatal ? "FATAL" : "ERROR") }
        case .notice(let notice): write("N") { $0.writeFields(of: notice, severity: "WARNING") }
        }
    }
}

extension ByteWriter {
    /// A column's name or an error can quote a NUL from the data, which would end the field.
    fileprivate mutating func writeTerminated(_ text: String) {
        for byte in text.utf8 { byte == 0 ? writeUTF8("\\0") : writeUInt8(byte) }
        writeUInt8(0)
    }

    fileprivate mutating func writeFields(of error: PostgresError, severity: String) {
        let fields: KeyValuePairs<Unicode.Scalar, String?> = [
            "S": severity, "V": severity, "C": error.state.code, "M": error.message, "H": error.hint,
            "P": error.position?.description, "R": error.routine,
        ]
        for case (let code, let text?) in fields {
            write(code)
            writeTerminated(text)
        }
        writeUInt8(0)
    }
}
