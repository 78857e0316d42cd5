// SPDX-License-Identifier: Apache-2.0

/// How far a table's files have followed the changes of its masks.
///
/// An earlier release drops it when it writes the head. The table is then checked again, as it has to be.
public struct LakeMasking: Codable, Hashable, Sendable {
    /// A set of masks that some of the rows obey, and others do not yet.
    public struct Change: Codable, Hashable, Sendable {
        /// A digest of the table and the masks.
        public let id: String
        /// Those among them that the topic lists, and those of dead letters by origin.
        public let masks: [String]
        public let letterMasks: [String: [String]]
        /// The table's positions when the change began. Later rows were written under these masks.
        public let generation: Int
        public let offsets: [Int64]
        /// The versions of the table whose new files were rewritten under these masks.
        public var rewrittenVersions: [ClosedRange<Int>] = []
        /// What an administrator has to accept; nil if the masks take nothing that only the table has.
        public var loss: MaskLoss?
        /// Whether a count after the acceptance has found no more than `loss`.
        public var isAccepted = false

        public init(id: String, masks: [String], letterMasks: [String: [String]], generation: Int, offsets: [Int64]) {
            self.id = id
            self.masks = masks
            self.letterMasks = letterMasks
            self.generation = generation
            self.offsets = offsets
        }
    }

    /// How far the rows have followed `myelin.masked.keys=visible`.
    public enum VisibleKeys: String, Codable, Sendable {
        case allowed
        /// The setting has ended, and rows may still have such keys.
        case ended
    }

    /// Nil if no row has them.
    public var visibleKeys: VisibleKeys?
    /// The version of the masker that all rows have passed.
    public var maskerVersion = 0
    /// The masks that the schemas of new records have brought, and that earlier rows lack.
    public var pendingLearnedMasks: [String] = []
    /// The masks of schemas under which the rows were last rewritten.
    public var appliedLearnedMasks: [String] = []
    /// The `LakeTable.withdrawnMasks` that the worker has acted on.
    public var withdrawnMasks: [String] = []
    public var change: Change?
    /// By partition, the offset from which rows obey masks that the whole table does not. A partition that is not
    /// listed counts from 0.
    public var maskedFrom: [Int64]?
    /// Likewise, where rows may lack values because of a mask that has ended. The worker reads them again.
    public var refillFrom: [Int64]?
    /// Rises with each mask that ends, so that a refill which is under way begins anew.
    public private(set) var refillCount = 0

    public init() {}

    public mutating func refill(from offsets: [Int64]?) {
        guard let offsets else { return }
        refillFrom = zip(refillFrom ?? offsets, offsets).map { min($0, $1) }
        refillCount += 1
    }

    /// Follows `LakeTable.withdrawnMasks`.
    public mutating func withdraw(_ masks: [String]) {
        guard masks != withdrawnMasks else { return }
        withdrawnMasks = masks
        pendingLearnedMasks.removeAll(where: masks.contains)
        refill(from: appliedLearnedMasks.contains(where: masks.contains) ? [] : maskedFrom)
        appliedLearnedMasks.removeAll(where: masks.contains)
    }

    /// For the table's successor after a failover or a restore, whose offsets and files differ.
    var forked: LakeMasking {
        var next = self
        next.change = change.map {
            Change(id: "", masks: $0.masks, letterMasks: $0.letterMasks, generation: 0, offsets: [])
        }
        next.maskedFrom = maskedFrom.map { _ in [] }
        next.refillFrom = refillFrom.map { _ in [] }
        return next
    }
}

extension LakeCustody {
    public var masking: LakeMasking {
        get { maskState ?? LakeMasking() }
        set { maskState = newValue }
    }
}

extension LakeHead {
    /// The loss for which the table waits.
    public var maskLoss: MaskLoss? {
        state != .dropped && custody.masking.change?.isAccepted == false ? custody.masking.change?.loss : nil
    }
}
