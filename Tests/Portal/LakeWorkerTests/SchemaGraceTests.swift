// SPDX-License-Identifier: Apache-2.0

import LakeWorker
import Primitives
import Testing

@Test("one wait for schemas covers the records that had arrived, and later ones get their own")
func schemaGrace() {
    var grace = SchemaGrace()
    let start = ContinuousClock.now
    grace.miss(at: Offset(3), logEnd: Offset(10), at: start)
    grace.miss(at: Offset(5), logEnd: Offset(20), at: start + .seconds(100))
    #expect([119, 120].map { grace.waitedEnd(at: start + .seconds($0)) } == [.zero, Offset(10)])
    grace.miss(at: Offset(10), logEnd: Offset(20), at: start + .seconds(121))
    #expect([240, 241].map { grace.waitedEnd(at: start + .seconds($0)) } == [.zero, Offset(20)])
}
