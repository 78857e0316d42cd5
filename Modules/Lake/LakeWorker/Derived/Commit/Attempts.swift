// SPDX-License-Identifier: Apache-2.0

/// The outcomes of one step for several partitions, which fail independently.
struct Attempts<Key: Hashable & Comparable & Sendable, Value: Sendable>: Sendable {
    /// Steps nest once, and a connection takes 256 requests at a time.
    private static var concurrency: Int { 8 }

    private(set) var values: [Key: Value] = [:]
    /// The first one.
    private(set) var error: (any Error)?

    init<Input: Sendable>(on inputs: [Key: Input], _ step: @escaping @Sendable (Key, Input) async throws -> Value) async
    {
        await withThrowingTaskGroup(of: (Key, Value).self) { group in
            for (place, (key, input)) in inputs.sorted(by: { $0.key < $1.key }).enumerated() {
                if place >= Self.concurrency, let result = await group.nextResult() { note(result) }
                group.addTask { (key, try await step(key, input)) }
            }
            while let result = await group.nextResult() { note(result) }
        }
    }

    private mutating func note(_ result: Result<(Key, Value), any Error>) {
        switch result {
        case .success(let (key, value)): values[key] = value
        case .failure(let failure): error = error ?? failure
        }
    }
}
