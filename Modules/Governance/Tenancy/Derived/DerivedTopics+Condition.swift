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

    /// Why the groups in an aggregate's output may lack records of its inputs, as a clause for any of its readers.
    public func delay(ofGroupsIn topic: OwnedTopic, at now: Timestamp) throws -> String? {
        guard topic.isAggregate, let derived = try find(DerivedTopic.self, topic.id) else { return nil }
        let condition = try condition(of: derived, at: now)
        guard condition.state == .running else { return "its query is \(condition.state.rawValue)" }
        let health = try health(of: derived, in: condition).state
        return health == .behind || health == .failing ? "its query is \(health.rawValue)" : nil
    }

    /// Why the current states that a query joins may differ from their sources. No sentence names a column.
    public func lookupWarnings(of derived: DerivedTopic) throws -> [String] {
        var warnings: [String] = []
        for lookup in derived.definition.lookups {
            guard let head = try rows.lake.entry(named: lookup.table, in: derived.environment)?.head else { continue }
            let sentences = head.current?.warnings ?? []
            warnings += sentences.map { "The lookup \(lookup.table) has a warning. \($0)" }
        }
        return warnings
    }

    public func health(of derived: DerivedTopic, in condition: DerivedProgress) throws -> FlowHealth {
        switch condition.state {
        case .paused: return FlowHealth(.paused)
        case .starting: return FlowHealth(.unknown, because: condition.cause)
        case .held: return FlowHealth(.behind, because: condition.cause)
        case .stopped: return FlowHealth(.failing, because: condition.cause)
        case .running:
            let status = try status(of: derived)
            let remedies = FlowHealth.Remedies(
                stall:
                    "Ask an operator to read the lake workers' logs, and to look for an open transaction in its input.",
                delay:
                    "That is normal while it reads its input's history. Otherwise ask an operator for more lake workers.",
                failures:
                    "The dead letters in \(derived.deadLetterTopic) have the errors. Change the query or its input, "
                    + (derived.definition.aggregate == nil
                        ? "and replay the input from the first failure."
                        : "and replay the whole input, so that the totals count those records."))
            return FlowHealth(status.progress ?? .steady, status.outcomes, remedies)
        }
    }
}
