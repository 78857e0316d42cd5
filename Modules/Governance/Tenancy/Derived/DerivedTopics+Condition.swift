// SPDX-License-Identifier: Apache-2.0

public import Primitives

extension DerivedTopics {
    /// What the workers report, unless the rows tell why none runs it.
    public func condition(of derived: DerivedTopic, at now: Timestamp) throws -> DerivedProgress {
        var condition = try progress(of: derived, at: now)
        let obstacle = try obstacle(to: derived, at: now)
        if derived.isPaused || obstacle != nil {
            condition.state = derived.isPaused ? .paused : .stopped
            condition.cause = obstacle
        } else if derived.phase == .preparing {
            condition.state = .starting
            condition.cause = derived.trouble.map { "The portal cannot prepare it yet, and tries again: \($0.reason)." }
        }
        return condition
    }
}
