// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import Foundation
import Primitives
import Text

/// A month of UTC on the command line.
package struct Month: ExpressibleByArgument, CustomStringConvertible, Sendable {
    static let help = "2027-12, 12/2027, this, last or next."

    /// Months since January 1970.
    private let number: Int

    static var current: Month {
        Month(number: CivilTime(secondsSince1970: Date.timestamp.rawValue / 1000).date.monthNumber)
    }

    private init(number: Int) { self.number = number }

    package init?(argument: String) {
        let text: String = argument.lowercased().filter { !$0.isWhitespace }
        if let distance = ["last": -1, "this": 0, "next": 1][text] {
            number = Self.current.number + distance
            return
        }
        let parts: [Substring] = text.split(omittingEmptySubsequences: false) { "-/.".contains($0) }.sorted {
            $0.count > $1.count
        }
        guard parts.count == 2, parts[1].count <= 2, parts[0].count == 4, let year = Int(parts[0]), year >= 1970,
            let month = Int(parts[1]), let first = CivilDate(year: year, month: month, day: 1)
        else { return nil }
        number = first.monthNumber
    }

    /// `2027-12`.
    package var description: String { CivilDate(monthNumber: number).monthText }
    var defaultValueDescription: String { "this" }
}
