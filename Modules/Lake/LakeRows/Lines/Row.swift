// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Text

/// The line of one record while a walk writes it. It lets only values pass that DuckDB and Iceberg's readers accept.
///
/// A null writes nothing, so that the caller can leave its name out. No message quotes a value.
final class Row {
    /// Why a value gets no columns at all.
    typealias Failure = DecodeError

    /// DuckDB reads lines of up to 16 MiB. The rest is room for the error.
    static let byteCountMax = (16 << 20) - (64 << 10)
    /// Values, with the nulls of the columns in lists. A few bytes can stand for any number of them.
    private static let cellCountMax = 2_000_000
    /// The years 1 to 9999, beyond which Python has no dates.
    static let days: ClosedRange<Int64> = -719_162...2_932_896

    let line = LineBuffer()
    /// The members of `_rest`.
    let rest = LineBuffer()
    /// The first misfit.
    var error: String?
    private(set) var cellCount = 0
    var paths: [[String?]] = []
    /// For each of `paths`, the names of the columns that lead to it. A list or a map adds none.
    var columnPaths: [[String]] = []
    private(set) var inexactValues: [InexactValue] = []
    /// The index in `paths` of the column at hand, and whether the walk is within its JSON text.
    private var column: Int?
    private(set) var isText = false
    /// For each list and map around the value, its position in it.
    var positions: [Int] = []
    /// For walks of JSON. They take 2 KiB, which a walk of its own would clear for each row and copy for many calls.
    var names = JSONNames()
    /// For the entries of the open maps: where each begins, and where its key ends.
    private var entries: [Range<Int>] = []

    func begin() {
        line.rewind(to: 0)
        cellCount = 0
        forgetValue()
    }

    func forgetValue() {
        rest.rewind(to: 0)
        (error, column) = (nil, nil)
        if !positions.isEmpty { positions.removeAll(keepingCapacity: true) }
        if !entries.isEmpty { entries.removeAll(keepingCapacity: true) }
        if !inexactValues.isEmpty { inexactValues.removeAll(keepingCapacity: true) }
    }

    @inline(__always)
    func enter(_ node: RowPlan.Node) throws(Failure) {
        isText = node.column == nil
        if !isText { column = node.column }
        try spend(1)
    }

    @inline(__always)
    func spend(_ cells: Int) throws(Failure) {
        cellCount += cells
        guard cellCount <= Self.cellCountMax, line.count + rest.count <= Self.byteCountMax else { throw .tooLarge }
    }

    // MARK: What the columns do not hold

    /// The way to the value at hand, such as `items.2.price`. A mask reads that as it reads nested fields.
    private func path(below step: String? = nil) -> String {
        var positions = positions[...]
        let steps = (column.map { paths[$0] } ?? []).map { $0 ?? "\(positions.popFirst() ?? 0)" }
        return (steps + (step.map { [$0] } ?? [])).joined(separator: ".")
    }

    /// False if a value that does not fit its declared type is only null. An error would cost a query the whole record.
    var reportsDeclaredMisfits = true

    func misfit(_ reason: String) {
        guard error == nil else { return }
        let path = path()
        error = "\(path.isEmpty ? "The value" : "'\(path)'") \(reason)."
    }

    /// Begins a member of `_rest`. The caller writes its value and a comma.
    func beginRest(below step: String? = nil) {
        rest.append(string: path(below: step))
        rest.append(":")
    }

    /// Keeps the original of the value at hand, which its column holds only roughly.
    func keep(_ json: String, ofInexact kind: InexactValue.Kind) {
        keep(json, below: nil)
        guard let column, case let value = InexactValue(kind: kind, path: columnPaths[column]) else { return }
        if !inexactValues.contains(value) { inexactValues.append(value) }
    }

    /// Keeps what has no place in a column, such as a member that the schema does not declare.
    func keep(_ json: String, below step: String?) {
        beginRest(below: step)
        rest.append(verbatim: json)
        rest.append(",")
    }

    // MARK: Values

    func write(_ flag: Bool) { if flag { line.append(literal: "true") } else { line.append(literal: "false") } }

    /// A float is written with all its digits, so that the line stays right when its column is widened.
    func write(_ number: Float) {
        if isText, number.isFinite { line.append(verbatim: number.description) } else { write(Double(number)) }
    }

    func write(_ number: Double) {
        guard !number.isFinite else { return line.append(verbatim: number.description) }
        line.append(literal: number.isNaN ? "\"NaN\"" : number < 0 ? "\"-Infinity\"" : "\"Infinity\"")
    }

    /// `_rest` gets an integer that the column has to round.
    func write(promoted integer: Int64, isFloat: Bool) {
        line.append(integer: integer)
        let isExact = isFloat ? Float(exactly: integer) != nil : Double(exactly: integer) != nil
        if !isExact { keep("\(integer)", ofInexact: .number) }
    }

    func write(string: SharedBytes) throws(Failure) {
        guard string.count <= Self.byteCountMax else { throw .tooLarge }
        if !line.append(string: string) { misfit("is not valid UTF-8") }
    }

    func write(bytes: SharedBytes) throws(Failure) {
        guard bytes.count <= Self.byteCountMax else { throw .tooLarge }
        line.append(base64: bytes)
    }

    func write(day: Int64) {
        guard Self.days.contains(day) else { return misfit("is not in the years 1 to 9999") }
        if isText { line.append(string: "\(CivilDate(dayNumber: Int(day)))") } else { line.append(integer: day) }
    }

    /// Iceberg keeps microseconds, so `_rest` gets a time that has more digits.
    func write(seconds: Int64, nanoseconds: Int64, isLocal: Bool, keepsDigits: Bool = true) {
        guard Self.days.contains(seconds.floorDivided(by: 86_400).quotient), (0..<1_000_000_000).contains(nanoseconds)
        else { return misfit("is not in the years 1 to 9999") }
        var text: String {
            "\"\(CivilTime(secondsSince1970: seconds)).\(nanoseconds.zeroPadded(to: 9))\(isLocal ? "" : "Z")\""
        }
        guard !isText else { return line.append(verbatim: text) }
        line.append(integer: seconds * 1_000_000 + nanoseconds / 1_000)
        if keepsDigits, nanoseconds % 1_000 != 0 { keep(text, ofInexact: .time) }
    }

    /// - Parameter bytes: The digits as an integer in two's complement, most significant byte first.
    func write(decimal bytes: SharedBytes, precision: Int, scale: Int) {
        guard !bytes.isEmpty else { return misfit("is a decimal without digits") }
        var number = Int128(Int8(bitPattern: bytes[0]))
        for index in 1..<bytes.count {
            guard number.magnitude >> 119 == 0 else { return misfit("has more than \(precision) digits") }
            number = number << 8 | Int128(bytes[index])
        }
        func power(_ exponent: Int) -> UInt128 { (0..<exponent).reduce(1) { product, _ in product &* 10 } }
        func append(_ part: UInt128, digitCount: Int) {
            if let small = UInt64(exactly: part) { return line.append(digits: small, countMin: digitCount) }
            line.append(digits: UInt64(part / power(19)), countMin: digitCount - 19)
            line.append(digits: UInt64(part % power(19)), countMin: 19)
        }
        guard number.magnitude < power(precision) else { return misfit("has more than \(precision) digits") }
        let (whole, fraction) = number.magnitude.quotientAndRemainder(dividingBy: power(scale))
        if !isText { line.append("\"") }
        if number < 0 { line.append("-") }
        append(whole, digitCount: 1)
        if scale > 0 {
            line.append(".")
            append(fraction, digitCount: scale)
        }
        if !isText { line.append("\"") }
    }

    /// Turns the JSON that was written since `start` into a string.
    func quote(from start: Int) {
        if line.count > start { _ = line.append(string: line.cut(from: start)) }
    }

    // MARK: Objects, lists and maps

    /// Ends a member that began at `start`. Only JSON text keeps one without a value.
    @inline(__always)
    func endMember(from start: Int, valueStart: Int, of node: RowPlan.Node) {
        guard line.count > valueStart || node.column == nil else { return line.rewind(to: start) }
        endElement(from: valueStart)
    }

    @inline(__always)
    func endElement(from start: Int) {
        if line.count == start { line.append(literal: "null") }
        line.append(",")
    }

    func beginList() {
        line.append("[")
        positions.append(-1)
    }

    /// - Returns: Where the element begins.
    @inline(__always)
    func beginElement(_ element: RowPlan.Node) throws(Failure) -> Int {
        positions[positions.count - 1] += 1
        try spend(element.cellCount - 1)
        return line.count
    }

    func endList() {
        line.close("]")
        positions.removeLast()
    }

    /// - Returns: The mark for `endMap`.
    func beginMap(_ map: RowPlan.Node) -> Int {
        line.append(map.column == nil ? "{" : "[")
        positions.append(-1)
        return entries.count
    }

    /// Writes an entry as a member in JSON text, and otherwise as a pair. An entry whose key does not fit is left out.
    @inline(__always)
    func writeEntry(
        of map: RowPlan.Node, value element: RowPlan.Node, _ writePart: (_ isKey: Bool) throws(Failure) -> Void
    ) throws(Failure) {
        let (start, isPair) = (try beginElement(element), map.column != nil)
        if isPair { line.append(literal: "{\"k\":") }
        let keyStart = line.count
        try writePart(true)
        let hasKey = line.count > keyStart
        if hasKey, !isPair, line[keyStart] != UInt8(ascii: "\"") { quote(from: keyStart) }
        let keyEnd = line.count
        if isPair { line.append(literal: ",\"v\":") } else { line.append(":") }
        let valueStart = line.count
        try writePart(false)
        guard hasKey else { return line.rewind(to: start) }
        if line.count == valueStart { line.append(literal: "null") }
        if isPair { line.append("}") }
        line.append(",")
        entries.append(start..<keyEnd)
    }

    /// Of entries with the same key, the last one stays.
    ///
    /// - Returns: Whether the keys were distinct.
    @discardableResult
    func endMap(_ map: RowPlan.Node, from mark: Int) -> Bool {
        defer {
            entries.removeLast(entries.count - mark)
            line.close(map.column == nil ? "}" : "]")
            positions.removeLast()
        }
        guard mayRepeatKeys(from: mark) else { return true }
        let start = entries[mark].lowerBound
        let all = line.cut(from: start)
        let keys = entries[mark...].map { all.slice(from: $0.lowerBound - start, count: $0.count) }
        let last = Dictionary(zip(keys, 0...)) { $1 }
        for (index, key) in keys.enumerated() where last[key] == index {
            let begin = entries[mark + index].lowerBound - start
            let end = index + 1 < keys.count ? entries[mark + index + 1].lowerBound - start : all.count
            line.append(all.slice(from: begin, count: end - begin))
        }
        return last.count == keys.count
    }

    /// Comparing a few keys costs less than hashing them.
    private func mayRepeatKeys(from mark: Int) -> Bool {
        guard entries.count - mark <= 16 else { return true }
        for later in mark..<entries.count {
            for earlier in mark..<later where entries[earlier].count == entries[later].count {
                let distance = entries[later].lowerBound - entries[earlier].lowerBound
                if entries[earlier].reversed().allSatisfy({ line[$0] == line[$0 + distance] }) { return true }
            }
        }
        return false
    }
}
