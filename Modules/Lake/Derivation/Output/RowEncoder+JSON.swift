// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

extension RowEncoder {
    /// - Returns: Where the value of the member at `keyIndex` is in `writer`.
    @discardableResult
    mutating func write(_ members: [JSONForm.Member], keyIndex: Int? = nil) throws(Malformed) -> Range<Int>? {
        var keyPlace: Range<Int>?
        try pass("[", as: "{")
        for index in members.indices {
            if index > 0 { try pass(",", as: ",") }
            writer.writeBytes(members[index].label)
            let start = writer.count
            try write(nullable: members[index].form)
            if index == keyIndex { keyPlace = start..<writer.count }
        }
        try pass("]", as: "}")
        return keyPlace
    }

    private mutating func write(nullable form: JSONForm) throws(Malformed) {
        guard !cursor.maybeSkipNull() else { return writer.writeUTF8("null") }
        switch form {
        case .boolean: writer.writeUTF8(cursor.readBoolean() ? "true" : "false")
        case .integer: writer.writeUTF8(String(try cursor.readInteger()))
        case .float: write(real: Float(try cursor.readDouble()))
        case .double: write(real: try cursor.readDouble())
        case .decimal:
            try cursor.readString(into: &text)
            writeDecimal()
        case .string:
            try cursor.readQuoted(into: &text)
            writer.writeBytes(text)
        case .inputText:
            try cursor.readQuoted(into: &text)
            if isBareInInput { text = Array(text.dropFirst().dropLast()) }
            writer.writeBytes(text)
        case .mixedText(let kinds):
            try cursor.readQuoted(into: &text)
            let bare = String(decoding: text.dropFirst().dropLast(), as: UTF8.self)
            let isNumber = kinds.contains(.numbers) && JSONNumber(validating: bare) != nil
            if isNumber || kinds.contains(.booleans) && Bool(bare) != nil { text = Array(bare.utf8) }
            writer.writeBytes(text)
        case .keyText(let isOfInput):
            try cursor.readQuoted(into: &text)
            let bare = String(decoding: text.dropFirst().dropLast(), as: UTF8.self)
            // A broker reads 10.0 and 1e1 as 10.
            let spelling = JSONNumber(validating: bare).map { number in number.integer.map { "\($0)" } ?? bare }
            if spelling == bare, !isOfInput || isBareInInput { text = Array(bare.utf8) }
            writer.writeBytes(text)
        case .document:
            try cursor.readString(into: &text)
            let document = (try? JSONValue(parsing: text)) ?? .string(String(decoding: text, as: UTF8.self))
            writer.writeUTF8(document.text)
        case .date:
            let days = Int32(clamping: try cursor.readInteger())
            writer.writeUTF8("\"\(CivilDate(dayNumber: Int(days)))\"")
        case .time:
            let moment = Self.moment(try cursor.readInteger())
            writer.writeUTF8("\"\(moment.drop { $0 != "T" }.dropFirst())\"")
        case .timestamp(let isLocal):
            let moment = Self.moment(try cursor.readInteger())
            writer.writeUTF8("\"\(moment)\(isLocal ? "" : "Z")\"")
        case .array(let element): try writeElements(of: element, hasKeys: false)
        case .map(let element): try writeElements(of: element, hasKeys: true)
        case .object(let members): try write(members)
        }
    }

    private mutating func writeElements(of form: JSONForm, hasKeys: Bool) throws(Malformed) {
        try pass("[", as: hasKeys ? "{" : "[")
        var isFirst = true
        while !cursor.maybeSkip("]") {
            if !isFirst { try pass(",", as: ",") }
            isFirst = false
            if hasKeys {
                try cursor.skip("[")
                try write(nullable: JSONForm.string)
                try pass(",", as: ":")
            }
            try write(nullable: form)
            if hasKeys { try cursor.skip("]") }
        }
        writer.writeUTF8(hasKeys ? "}" : "]")
    }

    /// Whether the string in `text` is a number or a boolean in the input record, and only its column is text.
    ///
    /// If the record also has it in quotes anywhere, it stays a string. So no string ever becomes a number.
    private var isBareInInput: Bool {
        guard let input = plainInput, input.count > 0, input[0] == UInt8(ascii: "{") else { return false }
        let bare = text.dropFirst().dropLast()
        let isWord = bare.elementsEqual("true".utf8) || bare.elementsEqual("false".utf8)
        guard isWord || !bare.isEmpty && bare.allSatisfy({ "0123456789+-.eE".utf8.contains($0) }) else { return false }
        func has(_ part: ArraySlice<UInt8>) -> Bool {
            guard part.count <= input.count else { return false }
            return (0...input.count - part.count).contains { start in
                part.indices.allSatisfy { input[start + $0 - part.startIndex] == part[$0] }
            }
        }
        guard !has(text[...]), has(bare) else { return false }
        return (try? JSONValue(parsing: Array(bare))) != nil
    }

    private mutating func pass(_ printed: Unicode.Scalar, as written: Unicode.Scalar) throws(Malformed) {
        try cursor.skip(printed)
        writer.writeUInt8(UInt8(ascii: written))
    }

    /// A number is spelled the same in every type that holds it, so that widening changes neither values nor keys.
    private mutating func writeDecimal() {
        let (point, zero) = (UInt8(ascii: "."), UInt8(ascii: "0"))
        guard let place = text.firstIndex(of: point) else { return writer.writeBytes(text) }
        while text.last == zero { text.removeLast() }
        if text.last == point { text.removeLast() }
        // DuckDB writes no digit before the point if the type has none there.
        if place == 0 || text[place - 1] == UInt8(ascii: "-") { text.insert(zero, at: place) }
        writer.writeBytes(text)
    }

    /// JSON has no numbers that are not finite, so these become strings.
    private mutating func write(real: some BinaryFloatingPoint & CustomStringConvertible) {
        guard real.isFinite else {
            misfit = "A number is NaN or infinite, which JSON Schema does not allow."
            return writer.writeUTF8(real.isNaN ? #""NaN""# : real < 0 ? #""-Infinity""# : #""Infinity""#)
        }
        let digits = real.description
        writer.writeUTF8(digits.hasSuffix(".0") ? String(digits.dropLast(2)) : digits)
    }

    /// In ISO 8601, without a zone, and with no, three or six digits after the second.
    private static func moment(_ microseconds: Int64) -> String {
        let (seconds, rest) = microseconds.floorDivided(by: 1_000_000)
        let fraction = rest.isMultiple(of: 1_000) ? (rest / 1_000).zeroPadded(to: 3) : rest.zeroPadded(to: 6)
        return "\(CivilTime(secondsSince1970: seconds))" + (rest == 0 ? "" : ".\(fraction)")
    }
}
