// SPDX-License-Identifier: Apache-2.0
import Primitives
import Text

/// How an answer spells the values of one type, where DuckDB's JSON would surprise. A list has its elements' spelling.
indirect enum CellSpelling: Sendable {
    case asPrinted
    /// DuckDB writes the float 0.1 as the double 0.10000000149011612.
    case float
    /// Inferred amounts and their products have a decimal of 38 digits, whose scale says nothing about them.
    case amount
    case time
    case map(values: CellSpelling)
    case structure([CellSpelling])

    private static let depthMax = 128

    /// - Parameter type: As `DESCRIBE` prints it, such as `STRUCT("paid at" TIMESTAMP)[]`.
    init(of type: String) {
        var rest = type[...]
        if type.utf8.contains(UInt8(ascii: "(")) {
            rest.replace(#/"[^"]*"|'[^']*'/#.matchingSemantics(.unicodeScalar), with: "_")
        }
        self.init(taking: &rest, depth: 0)
    }

    private init(taking rest: inout Substring, depth: Int) {
        let name = rest.prefix { !"(),[".contains($0) }
        rest = rest[name.endIndex...]
        let hasAllDigits = rest.hasPrefix("(38,")
        var parts: [CellSpelling] = []
        if rest.first == "(", depth < Self.depthMax {
            repeat {
                rest = rest.dropFirst().trimmingPrefix(" ")
                if name == "STRUCT" { rest = rest.drop { $0 != " " }.dropFirst() }
                parts.append(CellSpelling(taking: &rest, depth: depth + 1))
            } while rest.first == ","
            rest = rest.dropFirst()
        }
        while rest.first == "[" { rest = rest.drop { $0 != "]" }.dropFirst() }
        self =
            switch name {
            case "FLOAT": .float
            case "DECIMAL" where hasAllDigits: .amount
            case "MAP": .map(values: parts.last ?? .asPrinted)
            case "STRUCT": .structure(parts)
            default: name.hasPrefix("TIMESTAMP") ? .time : .asPrinted
            }
    }

    /// Of an object's member.
    @inline(__always)
    func member(at index: Int) -> CellSpelling {
        switch self {
        case .map(let values): values
        case .structure(let parts) where index < parts.count: parts[index]
        default: .asPrinted
        }
    }

    @inline(__always)
    func write(number place: Range<Int>, of line: SharedBytes, to cells: inout ByteWriter) {
        switch self {
        case .float:
            let text = line.text(in: place)
            cells.writeUTF8(Float(text)?.description ?? text)
        case .amount: cells.write(Self.withoutPadding(place, of: line), of: line)
        default: cells.write(place, of: line)
        }
    }

    /// A time such as `2027-01-31 18:00:00+00` follows RFC 3339. A year without four digits stays as it is.
    @inline(__always)
    func write(text place: Range<Int>, of line: SharedBytes, to cells: inout ByteWriter) {
        let (gap, end) = (place.lowerBound + 10, place.upperBound)
        guard case .time = self, place.count > 11, line[gap] == UInt8(ascii: " "), line[gap + 1] != UInt8(ascii: "(")
        else { return cells.write(place, of: line) }
        let isUTC = line[end - 3] == UInt8(ascii: "+") && line.loadBigEndian(at: end - 2) as UInt16 == 0x3030
        let start = cells.count
        cells.write(place.lowerBound..<(isUTC ? end - 3 : end), of: line)
        cells.overwriteInteger(UInt8(ascii: "T"), at: start + 10)
        if isUTC { cells.writeUInt8(UInt8(ascii: "Z")) }
    }

    /// A decimal with up to three places keeps them all.
    private static func withoutPadding(_ decimal: Range<Int>, of line: SharedBytes) -> Range<Int> {
        guard let point = decimal.first(where: { line[$0] == UInt8(ascii: ".") }), decimal.upperBound - point > 4 else {
            return decimal
        }
        var end = decimal.upperBound
        while line[end - 1] == UInt8(ascii: "0") { end -= 1 }
        return decimal.lowerBound..<(end == point + 1 ? point : end)
    }
}
