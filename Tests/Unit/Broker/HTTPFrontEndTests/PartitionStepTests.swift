// SPDX-License-Identifier: Apache-2.0

import HTTPFrontEnd
import KafkaProtocol
import Primitives
import Testing

@Suite("What a fetch tells an HTTP reader")
struct PartitionStepTests {
    private func step(endOfEpoch2 end: Int64, isStart: Bool) -> PartitionStep {
        var answer = FetchResponse.PartitionData()
        (answer.divergingEpoch.epoch, answer.divergingEpoch.endOffset) = (2, end)
        return PartitionStep(answer, after: PartitionCursor(Offset(20), epoch: LeaderEpoch(3), isStart: isStart))
    }

    @Test("a leader that lacks the epoch of the reader's last record has lost it", arguments: [10, 20, 30] as [Int64])
    func lostRecords(end: Int64) {
        guard case .truncated(let next) = step(endOfEpoch2: end, isStart: false) else {
            Issue.record("no gap")
            return
        }
        #expect(next.offset == Offset(min(end, 20)))
    }

    @Test("a reader that has only begun loses nothing unless the log is shorter", arguments: [10, 20, 30] as [Int64])
    func emptyEpoch(end: Int64) {
        let step = step(endOfEpoch2: end, isStart: true)
        if case .truncated = step { #expect(end < 20) } else { #expect(end >= 20) }
        #expect(step.next?.offset == Offset(min(end, 20)) && step.next?.epoch == LeaderEpoch(2))
    }

    @Test("an error leaves the reader where it is", arguments: [ErrorCode.offsetOutOfRange, .offsetNotAvailable])
    func errors(code: ErrorCode) {
        var answer = FetchResponse.PartitionData()
        answer.errorCode = code.rawValue
        #expect(PartitionStep(answer, after: .zero).next == nil)
    }
}
