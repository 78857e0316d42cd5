// SPDX-License-Identifier: Apache-2.0

import Iceberg
import LakeTail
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

    @Test("a change concerns only the columns that some rows lack, unless version 0.6.0 has seen it")
    func steadyColumns() throws {
        let row = IcebergSchema(fields: zip(1..., ["id", "city", "plan"]).map { .init(id: $0, name: $1, type: .int) })
        let history = IcebergSchema(fields: [IcebergField(id: 9, name: "after", type: .structure(row.fields))])
        var (change, text) = (FieldChange(), String?.none)
        for (time, names) in [(Int64(1), ["id", "city"]), (2, ["id", "city", "plan"])] {
            var steady = try #require(SteadyColumns(text, for: change))
            steady.keep(Set(names), of: history)
            change.note([names.joined(): time])
            text = steady.text(for: change)
        }
        #expect(SteadyColumns(text, for: change)?.others(in: row) == ["plan"])
        change.note(["id": 3])
        #expect(SteadyColumns(text, for: change, seeing: ["id": 4]) == nil)
        #expect(SteadyColumns(nil, for: FieldChange("a 1")) == nil)
        #expect(SteadyColumns(nil, for: FieldChange("a 1"), seeing: ["a": 2]) != nil)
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
