// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives

/// A connection's cache of authorization results. It is cleared when the access rules change.
struct AccessDecisions {
    struct Question: Hashable {
        /// Compared byte by byte, as access rules compare it.
        struct Name: Primitives.Name { let rawValue: String }

        let operation: AccessOperation
        let kind: ResourceKind
        let name: Name
    }

    private static let countMax = 1_000
    private var generation: UInt64 = 0
    private var answers: [Question: Bool] = [:]
    /// Outlives changes of the rules.
    private var allowedTopics: Set<Question.Name> = []

    mutating func answer(to question: Question, at generation: UInt64, by decide: () -> Bool) -> Bool {
        if generation != self.generation { (self.generation, answers) = (generation, [:]) }
        if let known = answers[question] { return known }
        if answers.count >= Self.countMax { answers = [:] }
        let answer = decide()
        answers[question] = answer
        if answer, question.kind == .topic, allowedTopics.count < Self.countMax { allowedTopics.insert(question.name) }
        return answer
    }

    /// A copy for another shard, which numbers the changes of the rules in its own way.
    var withoutAnswers: AccessDecisions {
        var copy = AccessDecisions()
        copy.allowedTopics = allowedTopics
        return copy
    }

    /// Whether the client was allowed to do anything with the topic, now or earlier.
    func hasAllowed(topic: String) -> Bool { allowedTopics.contains(Question.Name(topic)) }
}
