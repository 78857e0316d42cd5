// SPDX-License-Identifier: Apache-2.0

package import Primitives
internal import ResultRows
internal import Text

extension Parameter {
    /// The most digits of DuckDB's `DECIMAL`.
    private static let precisionMax = 38

    /// - Parameters:
    ///   - value: As a Bind message has it; nil for null.
    ///   - type: Nil if it is open. The value then counts as text.
    package init(_ value: SharedBytes?, in format: ValueFormat, as type: PostgresType?) throws(PostgresError) {
        guard let value else {
            self = .null(type)
            return
        }
        let type = type ?? .text
        let decoder = Decoder(scalar: type.scalar, isBinary: format == .binary)
        guard type.isArray else {
            self.init(literal: try decoder.literal(of: value))
            return
        }
        guard let elements = format == .binary ? Self.elements(ofBinary: value) : Self.elements(ofText: value) else {
            throw PostgresError(decoder.misfit.state, "a parameter is not a one-dimensional array of \(type.scalar)")
        }
        var literals: [String] = []
        for element in elements {
            guard let element else {
                literals.append("NULL")
                continue
            }
            literals.append(try decoder.literal(of: element))
        }
        let numbers = type.scalar == .numeric ? elements.compactMap { $0.flatMap(decoder.number) } : []
        let name = if let name = type.scalar.duckDBName { name } else { try Self.decimalType(holding: numbers) }
        self.init(literal: "CAST([\(literals.joined(separator: ","))] AS \(name)[])")
    }

    /// The list that a bare string such as `'{a,b}'` stands for where its context needs one; nil for other values.
    ///
    /// psycopg leaves the type of a list of texts open.
    package var asList: Parameter? {
        guard literal.utf8.starts(with: "'{".utf8) else { return nil }
        var (scanner, text) = (ValueScanner(SharedBytes(literal)), [UInt8]())
        _ = scanner.take("'")
        while !scanner.take("'") || scanner.next == .apostrophe, let byte = scanner.takeByte() { text.append(byte) }
        return try? Parameter(SharedBytes(text), in: .text, as: PostgresType(.text, isArray: true))
    }

    private static func decimalType(holding numbers: [DecimalNumber]) throws(PostgresError) -> String {
        let scale = numbers.map(\.scale).max() ?? 0
        let precision = max(1, (numbers.map(\.integerDigitCount).max() ?? 0) + scale)
        if precision <= precisionMax { return "DECIMAL(\(precision),\(scale))" }
        guard scale == 0 else {
            throw PostgresError(.numericValueOutOfRange, "a numeric parameter has more than \(precisionMax) digits")
        }
        return "BIGNUM"
    }

    private static func elements(ofBinary array: SharedBytes) -> [SharedBytes?]? {
        var reader = ByteReader(array)
        do throws(DecodeError) {
            let dimensionCount = try reader.readInt32()
            // The flags and the type of the elements follow, and later the lower bound, which a list does not have.
            try reader.skip(8)
            guard dimensionCount == 1 else { return dimensionCount == 0 && reader.isAtEnd ? [] : nil }
            let count = Int(try reader.readInt32())
            guard count >= 0, try reader.readInt32() == 1 || count == 0 else { return nil }
            var elements: [SharedBytes?] = []
            for _ in 0..<count { elements.append(try reader.readValue()) }
            return reader.isAtEnd ? elements : nil
        } catch {
            return nil
        }
    }

    private static func elements(ofText array: SharedBytes) -> [SharedBytes?]? {
        var (scanner, elements) = (ValueScanner(array), [SharedBytes?]())
        guard scanner.take("{") else { return nil }
        if scanner.take("}") { return scanner.isAtEnd ? [] : nil }
        repeat {
            scanner.skipSpaces()
            if scanner.take("\"") {
                var bytes: [UInt8] = []
                while !scanner.take("\"") {
                    _ = scanner.take("\\")
                    guard let byte = scanner.takeByte() else { return nil }
                    bytes.append(byte)
                }
                elements.append(SharedBytes(bytes))
                scanner.skipSpaces()
            } else {
                var bytes = scanner.take { !"{},\"\\".utf8.contains($0) }
                while !bytes.isEmpty, bytes[bytes.count - 1] == .space { bytes = bytes.slice(0..<bytes.count - 1) }
                guard !bytes.isEmpty else { return nil }
                elements.append(bytes.count == 4 && bytes.wholeText.uppercased() == "NULL" ? nil : bytes)
            }
        } while scanner.take(",")
        return scanner.take("}") && scanner.isAtEnd ? elements : nil
    }

    /// Checks each value itself, because DuckDB's casts round `'1.5'` to an integer and ignore the `BC` of a time.
    private struct Decoder {
        let scalar: PostgresType.Scalar
        let isBinary: Bool

        var misfit: PostgresError {
            PostgresError(
                isBinary ? .invalidBinaryRepresentation : .invalidTextRepresentation,
                "a parameter is not a valid \(scalar)")
        }

        func number(_ value: SharedBytes) -> DecimalNumber? {
            isBinary ? DecimalNumber(binary: value) : DecimalNumber(text: value)
        }

        func literal(of value: SharedBytes) throws(PostgresError) -> String {
            var (text, name) = (ByteWriter(), scalar.duckDBName ?? "")
            switch scalar {
            case .text, .varchar, .bpchar, .name, .char: return SQLQuoting.literal(try value.checkedText())
            case .json, .jsonb:
                let versionCount = isBinary && scalar == .jsonb ? 1 : 0
                guard versionCount == 0 || !value.isEmpty && value[0] == 1 else { throw misfit }
                return "CAST(\(SQLQuoting.literal(try value.slice(versionCount..<value.count).checkedText())) AS JSON)"
            case .bytea:
                guard let bytes = isBinary ? value.array : Self.bytes(ofText: value) else { throw misfit }
                return "from_hex('\(bytes.hexadecimal)')"
            case .numeric:
                guard let number = number(value) else { throw misfit }
                number.writeText(to: &text)
                name = try decimalType(holding: [number])
            case .date, .time, .timetz, .timestamp, .timestamptz:
                try checkLength(of: value)
                guard let time = isBinary ? TimeValue(scalar, binary: value) : TimeValue(scalar, text: value) else {
                    throw misfit
                }
                time.writeText(in: .duckDB, to: &text)
            case .interval:
                try checkLength(of: value)
                guard let interval = isBinary ? Interval(binary: value) : Interval(text: value) else { throw misfit }
                text.writeUTF8(interval.duckDBText)
            case .bool, .int2, .int4, .int8, .oid, .float4, .float8, .uuid, .varbit:
                try checkLength(of: value)
                guard let checked = isBinary ? self.text(ofBinary: value) : self.text(of: try value.checkedText())
                else { throw misfit }
                text.writeUTF8(checked)
            }
            return "CAST('\(text.text)' AS \(name))"
        }

        private func checkLength(of value: SharedBytes) throws(PostgresError) {
            if isBinary, scalar.byteCount > 0, value.count != scalar.byteCount { throw misfit }
        }

        private func text(of text: String) -> String? {
            switch scalar {
            case .bool:
                let word = text.lowercased()
                if ["t", "true", "y", "yes", "on", "1"].contains(word) { return "true" }
                return ["f", "false", "n", "no", "off", "0"].contains(word) ? "false" : nil
            case .int2: return Int16(text)?.description
            case .int4: return Int32(text)?.description
            case .int8: return Int64(text)?.description
            case .oid: return UInt32(text)?.description
            case .float4: return Float(text).flatMap { Self.text(of: $0, spelled: text) }
            case .float8: return Double(text).flatMap { Self.text(of: $0, spelled: text) }
            case .uuid:
                let digits = text.filter { $0 != "-" }
                return digits.utf8.count == 32 && digits.allSatisfy(\.isHexDigit) ? digits : nil
            default: return !text.isEmpty && text.allSatisfy("01".contains) ? text : nil
            }
        }

        private func text(ofBinary value: SharedBytes) -> String? {
            switch scalar {
            case .bool: return "\(value[0] != 0)"
            case .int2: return "\(value.loadBigEndian(at: 0) as Int16)"
            case .int4: return "\(value.loadBigEndian(at: 0) as Int32)"
            case .int8: return "\(value.loadBigEndian(at: 0) as Int64)"
            case .oid: return "\(value.loadBigEndian(at: 0) as UInt32)"
            case .float4: return Self.text(of: Float(bitPattern: value.loadBigEndian(at: 0)))
            case .float8: return Self.text(of: Double(bitPattern: value.loadBigEndian(at: 0)))
            case .uuid: return value.array.hexadecimal
            default:
                guard value.count > 4, case let count = Int(value.loadBigEndian(at: 0) as Int32),
                    (count + 7) / 8 == value.count - 4
                else { return nil }
                return String((0..<count).map { value[4 + $0 / 8] & 0x80 >> ($0 % 8) == 0 ? "0" : "1" })
            }
        }

        /// Nil if the digits of `text` were too many for the type.
        private static func text(
            of number: some BinaryFloatingPoint & CustomStringConvertible, spelled text: String = ""
        )
            -> String?
        {
            number.isNaN ? "NaN" : number.isInfinite && text.contains(where: \.isNumber) ? nil : number.description
        }

        /// The hexadecimal format, or the older one, which has octal escapes.
        private static func bytes(ofText text: SharedBytes) -> [UInt8]? {
            var (scanner, bytes) = (ValueScanner(text), [UInt8]())
            let isHexadecimal = scanner.take(word: "\\x")
            while !scanner.isAtEnd {
                if !isHexadecimal, scanner.take("\\"), scanner.next != .backslash {
                    guard let high = scanner.takeDigit(radix: 4), let middle = scanner.takeDigit(radix: 8),
                        let low = scanner.takeDigit(radix: 8)
                    else { return nil }
                    bytes.append(high << 6 | middle << 3 | low)
                } else {
                    guard let byte = isHexadecimal ? scanner.takeHexadecimalByte() : scanner.takeByte() else {
                        return nil
                    }
                    bytes.append(byte)
                }
            }
            return bytes
        }
    }
}
