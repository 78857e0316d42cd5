// SPDX-License-Identifier: Apache-2.0

import LakeWorker
import Testing

@Suite("The last change of a stream's fields")
struct FieldChangeTests {
    @Test("the last record with former fields is found in any order of partitions, and after a restart")
    func order() {
        let times: [[String: Int64]] = [["a": 1], ["b": 9], ["a": 5], ["b": 7, "c": 3]]
        for order in [times, times.reversed()] {
            var change = FieldChange()
            for next in order {
                change = FieldChange(change.text)
                change.note(next)
            }
            #expect(change.text == "b 9 5")
            #expect(change.isAfter(5) && !change.isAfter(6))
        }
    }

    @Test("one set of fields is no change, and two within a millisecond are one")
    func edges() {
        var change = FieldChange()
        #expect(change.text == nil)
        change.note(["a": 1])
        change.note(["a": 2])
        #expect(!change.isAfter(0))
        change.note(["b": 2])
        #expect(change.isAfter(2))
    }
}
