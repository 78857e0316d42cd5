// SPDX-License-Identifier: Apache-2.0

import Ledger
import PortalAPI
import PortalWeb
import Primitives
import Testing
import Text
import Usage

@Suite("pages with extreme values")
struct ExtremeFigureTests {
    @Test("any figures are written and drawn", arguments: 0..<40 as Range<UInt64>)
    func figures(seed: UInt64) {
        var entropy = Entropy(seed: seed)
        let values = (0..<4).map { _ in entropy.extreme(isSigned: true) }
        for value in values {
            let texts = [
                Wording.decimalBytes(value), Wording.duration(milliseconds: value), Words.share(value, of: values[0]),
                Currency.dollar.words(value), Moment(Timestamp(value)).text,
            ]
            #expect(!texts.contains(""))
        }
        let days = Day(number: -2)...Day(number: 1)
        let series = [Chart.Series("One", whole: values), Chart.Series("Other", whole: values)]
        let bars = Chart(.stackedBars, over: .days(days), series, unit: .bytes).plot.bars
        #expect(bars.allSatisfy { $0.y.isFinite && $0.height.isFinite })
        let times = values.sorted().map { Timestamp($0) }
        let levels = Chart(.lines, over: .times(times), series, unit: .recordsPerSecond).plot.levels
        #expect(levels.count >= 2 && levels.allSatisfy { $0.place.isFinite })
    }

    @Test("any text is read as a number or a time, or refused")
    func texts() {
        var entropy = Entropy(seed: 1)
        let pieces = [
            "9999-12-31", "0000-01-01", "10000-01-01", "T23:59:59", "9223372036854775807", "2147483647", "000", "1",
            ".",
            ",", "'", "-", "+", ":", " ", "w", "ago", "t", "z", "½", "٣", "\u{301}", "=", "&", "%",
        ]
        for _ in 0..<1_000 {
            let text = (0...entropy.index(below: 4)).map { _ in pieces[entropy.index(below: pieces.count)] }.joined()
            #expect((Words.number(text, digitCount: entropy.index(below: 10), unit: "EUR") ?? 0) >= 0)
            _ = (Moment(text), try? TypedTime(text, at: Timestamp(0)), FormValues(text)[text], Words.sentence(text))
        }
    }
}

extension Entropy {
    /// A bound of `Int64`, a small number, or a number of any length.
    fileprivate mutating func extreme(isSigned: Bool = false) -> Int64 {
        let choices: [Int64] = [0, 1, .max, .max - 1, Int64(next() >> 1) >> index(below: 63)]
        let value = choices[index(below: choices.count)]
        return isSigned && chance(1, in: 2) ? ~value : value
    }
}
