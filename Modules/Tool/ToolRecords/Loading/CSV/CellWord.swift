// SPDX-License-Identifier: Apache-2.0

import Primitives

/// A short word with a meaning of its own in a table, in any letter case.
enum CellWord {
    case boolean(Bool)
    /// What R, pandas, spreadsheets and databases write for a missing number.
    case missing
    /// What people write in place of a number, where it can also mean zero, secret or doubtful.
    case placeholder
    /// What a row of sums begins with.
    case total

    init?(_ range: Range<Int>, in bytes: SharedBytes) {
        guard range.count <= 11 else { return nil }
        func matches(_ word: StaticString) -> Bool {
            guard word.utf8CodeUnitCount == range.count else { return false }
            return word.withUTF8Buffer { letters in
                letters.indices.allSatisfy { index in
                    let byte = bytes[range.lowerBound + index]
                    return letters[index] == (byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte)
                }
            }
        }
        if matches("true") || matches("false") {
            self = .boolean(range.count == 4)
        } else if matches("na") || matches("n/a") || matches("#n/a") || matches("nan") || matches("null")
            || matches("\\n")
        {
            self = .missing
        } else if matches("none") || matches("-") || matches("?") || matches("..") {
            self = .placeholder
        } else if matches("total") || matches("totals") || matches("grand total") || matches("sum") {
            self = .total
        } else {
            return nil
        }
    }
}
