// SPDX-License-Identifier: Apache-2.0

internal import Synchronization

/// Bounds the memory that all requests of one kind hold together.
public final class MemoryBudget: Sendable {
    /// One request's part of the budget, which returns to the budget when the share is released.
    public final class Share: Sendable {
        private let budget: MemoryBudget
        private let taken = Atomic(0)

        public init(of budget: MemoryBudget) { self.budget = budget }

        deinit { budget.held.subtract(taken.load(ordering: .relaxed), ordering: .relaxed) }

        /// Returns false, and stays as it was, if the budget has no room. Only one thread may call it at a time.
        public func grow(to byteCount: Int) -> Bool {
            let added = byteCount - MemoryBudget.freeByteCount - taken.load(ordering: .relaxed)
            guard added > 0 else { return true }
            guard budget.held.add(added, ordering: .relaxed).newValue <= budget.byteCountMax else {
                budget.held.subtract(added, ordering: .relaxed)
                return false
            }
            taken.add(added, ordering: .relaxed)
            return true
        }
    }

    /// What each request may hold beside the budget, so that large requests cannot keep small ones out. The limit of
    /// connections bounds the sum.
    public static let freeByteCount = 32 << 10

    private let byteCountMax: Int
    private let held = Atomic(0)

    public init(byteCountMax: Int) { self.byteCountMax = byteCountMax }

    public var heldByteCount: Int { held.load(ordering: .relaxed) }
}
