// SPDX-License-Identifier: Apache-2.0

/// The failures of steps that do not depend on each other, so that the user can fix them all at once.
package struct Failures: Error {
    package private(set) var all: [Failure] = []

    package init() {}

    package mutating func add(_ error: any Error) {
        switch error {
        case let others as Failures: for failure in others.all { add(failure) }
        case let failure as Failure: if !all.contains(failure) { all.append(failure) }
        case let error as InputError: add(Failure(error))
        default: add(Failure(reason(error)))
        }
    }

    /// Returns nil if the step fails.
    @discardableResult
    package mutating func attempt<Value>(_ step: () throws -> Value?) -> Value? {
        do {
            return try step()
        } catch {
            add(error)
            return nil
        }
    }

    /// The results for those items whose step succeeds and has one.
    package mutating func each<Item, Value>(of items: [Item], _ step: (Item) throws -> Value?) -> [Value] {
        items.compactMap { item in attempt { try step(item) } }
    }

    package func throwIfAny() throws {
        if !all.isEmpty { throw self }
    }
}

extension Failures: CustomStringConvertible {
    package var description: String {
        all.flatMap { [$0.message] + $0.advice.map { "    \($0)" } }.map(\.printable).joined(separator: "\n")
    }
}

extension Array {
    /// Like `compactMap`, but continues after a failure, and throws all `Failures` at the end.
    package func attemptEach<Value>(_ step: (Element) throws -> Value?) throws -> [Value] {
        var failures = Failures()
        let values = failures.each(of: self, step)
        try failures.throwIfAny()
        return values
    }
}
