// SPDX-License-Identifier: Apache-2.0

/// Collects a known number of answers that come in any order.
///
/// It is inlinable because the front end uses it for each produce request, where generic code takes 4 % of the time.
@usableFromInline
package final class Gathering<Answer> {
    @usableFromInline var answers: [Answer?]
    @usableFromInline var missing: Int
    @usableFromInline let continuation: ([Answer]) -> Void

    @inlinable
    package init(count: Int, then continuation: @escaping ([Answer]) -> Void) {
        answers = Array(repeating: nil, count: count)
        missing = count
        self.continuation = continuation
    }

    @inlinable
    package func set(_ answer: Answer, at place: Int) {
        precondition(answers[place] == nil, "answer \(place) came twice")
        answers[place] = answer
        missing -= 1
        guard missing == 0 else { return }
        var all: [Answer] = []
        all.reserveCapacity(answers.count)
        for case let answer? in answers { all.append(answer) }
        continuation(all)
    }
}
