// SPDX-License-Identifier: Apache-2.0

/// Collects a known number of answers that come in any order.
package final class Gathering<Answer> {
    private var answers: [Answer?]
    private var missing: Int
    private let continuation: ([Answer]) -> Void

    package init(count: Int, then continuation: @escaping ([Answer]) -> Void) {
        answers = Array(repeating: nil, count: count)
        missing = count
        self.continuation = continuation
    }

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
