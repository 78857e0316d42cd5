// SPDX-License-Identifier: Apache-2.0

internal import LakeTail
internal import Primitives

/// What the reading of a table's topic keeps between its rounds.
struct ReadingMemory {
    /// The high watermarks at a time. A table that has reached them is complete up to that time.
    struct Goal {
        let time: Timestamp
        let setAt: Instant
        let ends: [Offset]
    }

    var goal: Goal?
    /// When the next records are read; nil for at once.
    var dueAt: Instant?
    /// The setting from which `dueAt` follows.
    var lagSeconds = 0 {
        didSet { if lagSeconds != oldValue { dueAt = nil } }
    }
    /// That of the table's `CommitDemand`.
    var demandCount = 0 {
        didSet { if demandCount != oldValue { dueAt = nil } }
    }
    /// The position of the registry when the table's columns were last compared with it.
    var registryPosition: Offset?
    /// For each partition, the leader epoch in which its log was last found to continue the table.
    var verifiedEpochs: [Int: LeaderEpoch] = [:]
    /// By partition.
    var schemaGraces: [Int: SchemaGrace] = [:]
    /// The partition that gets the first bytes of the next round.
    var cursor = 0
    /// The bytes of rows that one commit may have. It shrinks when DuckDB runs out of memory.
    var sliceByteCount = 32 << 20
}
