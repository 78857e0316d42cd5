// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import SchemaRegistry
internal import Text

/// The values of Kafka Connect's and Debezium's logical types, which are the same in Avro and in JSON.
extension Row {
    /// Writes a date, a time of day or a timestamp.
    func write(count: Int64, as type: ConnectLogicalType) {
        if let infinity = type.infinity(count) { return write(infinity, isDate: type == .date) }
        switch type {
        case .time(let unit): write(clock: count, unitNanoseconds: unit)
        case .timestamp(let unit, let isLocal):
            let (seconds, fraction) = count.floorDivided(by: 1_000_000_000 / unit)
            write(seconds: seconds, nanoseconds: fraction * unit, isLocal: isLocal)
        default: write(day: count)
        }
    }

    /// Writes a date or a timestamp of ISO 8601.
    func write(iso text: String, as type: ConnectLogicalType) {
        let isDate = type == .isoDate
        guard let parts = TimeText.parts(of: isDate && text.hasSuffix("Z") ? String(text.dropLast()) : text),
            let day = parts.date?.dayNumber
        else {
            if let infinity = ConnectLogicalType.Infinity(rawValue: text) { return write(infinity, isDate: isDate) }
            // The former row of a deletion can have an empty text for a column that the database has not sent.
            if !text.isEmpty { misfit("is not a time in the years 1 to 9999") }
            return
        }
        guard !isDate else { return write(day: Int64(day)) }
        let (clock, nanoseconds) = (parts.clockNanoseconds ?? 0).quotientAndRemainder(dividingBy: 1_000_000_000)
        let seconds = Int64(day) * 86_400 + clock - (parts.zoneSeconds ?? 0)
        write(seconds: seconds, nanoseconds: nanoseconds, isLocal: type == .isoTimestamp)
    }

    /// Writes a decimal whose scale or precision no column has.
    func write(unscaled bytes: SharedBytes, scale: Int, as type: ConnectLogicalType) throws(Failure) {
        if case .variableScaleDecimal = type, (0...RowPlan.commonScale).contains(scale) {
            return write(decimal: bytes, precision: RowPlan.precisionMax - RowPlan.commonScale + scale, scale: scale)
        }
        // A decimal takes time by the square of its length.
        try spend(bytes.count * bytes.count / 16)
        guard let text = BinaryDecimal.text(of: bytes.array, scale: scale) else {
            return misfit("is out of the range of its logical type")
        }
        write(number: text, as: type)
    }

    /// `_rest` gets a number with more digits behind its point than the column has.
    func write(number text: String, as type: ConnectLogicalType) {
        if case .decimal(_, 0...) = type { return line.append(string: text) }
        guard !isText else { return line.append(verbatim: text) }
        var cut = text
        if let point = text.firstIndex(of: "."), !text.contains(where: \.isLetter) {
            cut = String(text[..<point] + text[point...].prefix(1 + RowPlan.commonScale))
            if JSONNumber(cut) != JSONNumber(text) { keep(text, ofInexact: .number) }
        }
        write(number: cut, precision: RowPlan.precisionMax, scale: RowPlan.commonScale)
    }

    func write(number text: String, precision: Int, scale: Int) {
        guard let bytes = BinaryDecimal.bytes(of: JSONNumber(text), scale: scale, precision: precision) else {
            return misfit("has more digits than its column")
        }
        write(decimal: SharedBytes(bytes), precision: precision, scale: scale)
    }

    /// The column gets its first or last value, so that comparisons are right, and `_rest` gets the word.
    private func write(_ infinity: ConnectLogicalType.Infinity, isDate: Bool) {
        guard !isText else { return line.append(string: infinity.rawValue) }
        let perDay: Int64 = isDate ? 1 : 86_400_000_000
        let last = (Self.days.upperBound + 1) * perDay - 1
        line.append(integer: infinity == .positive ? last : Self.days.lowerBound * perDay)
        keep("\"\(infinity.rawValue)\"", ofInexact: .infinity)
    }

    /// The text of `ConnectLogicalType.plain`, without its allocations.
    private func write(clock count: Int64, unitNanoseconds unit: Int64) {
        let (seconds, fraction) = count.magnitude.quotientAndRemainder(dividingBy: UInt64(1_000_000_000 / unit))
        line.append("\"")
        if count < 0 { line.append("-") }
        line.append(digits: seconds / 3_600, countMin: 2)
        line.append(":")
        line.append(digits: seconds / 60 % 60, countMin: 2)
        line.append(":")
        line.append(digits: seconds % 60, countMin: 2)
        line.append(".")
        line.append(digits: fraction, countMin: unit == 1 ? 9 : unit == 1_000 ? 6 : 3)
        line.append("\"")
    }
}
