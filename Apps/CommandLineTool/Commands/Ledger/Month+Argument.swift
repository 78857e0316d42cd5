// SPDX-License-Identifier: Apache-2.0

public import ArgumentParser
import Foundation
import Text
public import Usage

extension Month: ExpressibleByArgument {
    static let help = "2027-12, 12/2027, this, last or next."

    static var current: Month { Day(Date.timestamp).month }

    public init?(argument: String) {
        let text: String = argument.lowercased().filter { !$0.isWhitespace }
        if let distance = ["last": -1, "this": 0, "next": 1][text] {
            self.init(number: Self.current.number + distance)
            return
        }
        let parts: [Substring] = text.split(omittingEmptySubsequences: false) { "-/.".contains($0) }.sorted {
            $0.count > $1.count
        }
        guard parts.count == 2, parts[1].count <= 2, parts[0].count == 4, let year = Int(parts[0]), year >= 1970,
            let month = Int(parts[1]), let first = CivilDate(year: year, month: month, day: 1)
        else { return nil }
        self.init(number: first.monthNumber)
    }

    public var defaultValueDescription: String { "this" }
}
