// SPDX-License-Identifier: Apache-2.0

internal import Iceberg
internal import LakeRows
internal import LakeTail
internal import MaskedReading
internal import Primitives
internal import Tenancy

/// What a worker keeps of one table from round to round. None of it is needed to continue after a crash.
///
/// It needs no lock, because `TableWorker` gives it to one round at a time, and does not use it meanwhile.
final class TableMemory: @unchecked Sendable {
    /// The table has every record of its topic, and the worker's lease says since when.
    struct Quiet: Sendable {
        var checkedAt: Timestamp
        /// The topic's `SourceCluster.mark` at that time.
        let mark: Int
    }

    /// As last read or written.
    var head: LakeHead?
    /// Set before the head says so, and cleared after it has stopped saying so.
    var quiet: Quiet?
    /// The topic's `SourceCluster.outline` in the last round that has come to its end.
    var outline: Int?
    var cache = RoundCache()
    var protection = ProtectionMemory()
    var divergence = Divergence.Memory()
    var survey = MaskSurvey.Memory()
    var schemaSurvey: SchemaSurvey.Memory?
    var refill: Refill.Memory?
    var widening = Widening.Memory()
    var reading = ReadingMemory()
    var current = CurrentMemory()
    var upkeep: UpkeepMemory
    var retries = RetryTimer()
    /// When this worker first deleted the folder of the dropped table.
    var disposedAt: Instant?

    init(_ tools: WorkerTools) { upkeep = UpkeepMemory(tools) }
}

/// What a round would otherwise load or build again.
struct RoundCache {
    /// The latest version that was loaded or committed. A quiet table gives it up, and its writer too.
    var table: IcebergTable?
    /// The positions of one version, with the name of its metadata file.
    var positions: (file: String, value: TablePositions)?
    var masking: TopicMasking?
    var writer: (masks: [String], value: RowWriter)?

    mutating func shrink() {
        table = nil
        writer = nil
    }
}
