// SPDX-License-Identifier: Apache-2.0

import Primitives
import RecordSearch
import Testing
import Text

@Suite("The histogram of a search")
struct TimeHistogramTests {
    @Test("each record counts in the step of its time, also after steps were merged and written into an address")
    func counts() throws {
        for span in [900, 60_000, 86_400_000, 4_000_000_000_000] as [Int64] {
            let times = (0..<300).map { (index: Int64) in
                Timestamp(1_830_000_000_000 + index * 7_919 % 300 * span / 300)
            }
            var histogram = TimeHistogram()
            for time in times {
                histogram = try #require(TimeHistogram("\(histogram)"))
                histogram.add(1, at: time)
            }
            for countMax in [TimeHistogram.stepCountMax, 8] {
                histogram.limitSteps(to: countMax)
                #expect(histogram.counts.count <= countMax && histogram.total == 300)
                #expect(histogram.counts == histogram.steps.map { step in Int64(times.count(where: step.contains)) })
            }
        }
    }

    @Test("any timestamp can be counted, and a forged address is refused")
    func extremes() {
        var histogram = TimeHistogram()
        for time in [Int64.min, -1, .max] { histogram.add(1, at: Timestamp(time)) }
        #expect([histogram.counts.first, histogram.counts.last] == [2, 1])
        let forged = ["", "99.0.1", "0.-1.1", "0.0.x", "28.999999.1", "0.0" + String(repeating: ".1", count: 73)]
        #expect(forged.compactMap { TimeHistogram($0) } == [])
    }
}

@Suite("The marks of a search")
struct MatchMarksTests {
    @Test("only the fields that meet a comparison are marked, and never a masked one")
    func fields() throws {
        let value = #"{"cents":-5,"store":"Frome","to":{"city":"Rome"},"card":"•••","n":1}"#
        let marks = MatchMarks(SearchTerms([.field: "cents < 0 or store = Elgin or city = rome or card != 1"]))
        let fields = try #require(RecordFields(of: value, WorkBudget())).all
        #expect(fields.filter(marks.marks).map(\.name) == ["cents", "to.city"])
    }

    @Test("a text is marked wherever it occurs, in any letter case")
    func text() {
        let marks = MatchMarks(SearchTerms([.contains: "köln"]))
        #expect(marks.parts(of: "KÖLN to Köln") == ["", "KÖLN", " to ", "Köln", ""])
        #expect(marks.parts(of: "Bonn") == ["Bonn"])
        #expect(marks.parts(of: String(repeating: "Köln", count: 5_000)).count == 1)
    }
}
