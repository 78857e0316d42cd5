// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The records of one partition replica: a folder of segments, their indexes, producer states and leader epochs.
///
/// A synchronous value owned by one thread. It has no clock or thread of its own: each call receives the disk and the
/// wall-clock time. One round of work is `append` for each batch, one `writeStaged` and one `beginSynchronize`. When
/// the disk reports the ticket, `synchronizeCompleted` advances `durableOffset`.
/// - SeeAlso: docs/contributing/formats/log.md; docs/contributing/decisions/0004-group-commit.md;
///   docs/contributing/decisions/0005-recovery.md
public struct PartitionLog: Sendable {
    /// Relative to the disk's root.
    public internal(set) var folder: String
    public let partition: PartitionID
    public var configuration: LogConfiguration
    public internal(set) var state: LogState = .open {
        didSet {
            if state.isClosed { buffer = nil }
            // A failed synchronize drops from the page cache what the file lacks. Readers may ask for those bytes,
            // which were durable in the journal, and must not get the device's zeros instead.
            guard case .failed = state else { return }
            for number in segments.indices where !segments[number].isDurable {
                segments[number].verified = VerifiedRanges()
            }
        }
    }
    /// First offset that may be read.
    public internal(set) var logStartOffset: Offset = .zero
    /// The offset of the next record to be appended, counting staged records.
    public internal(set) var logEndOffset: Offset = .zero
    /// All records below this offset are on stable storage, in their segments or in the `Journal`.
    public internal(set) var durableOffset: Offset = .zero
    /// All records below this offset are committed, as reported by the log's owner. Checkpoints store it as the
    /// starting point for the high watermark after a restart.
    public var committedOffset: Offset = .zero
    /// The damage found by recovery, reads or scrubs, sorted by position.
    public internal(set) var damages: [LogDamage] = []
    public internal(set) var recovery = RecoveryReport()

    /// All records below this offset are in the files or in `buffer`; those from here to `logEndOffset` are staged.
    public private(set) var writtenOffset: Offset = .zero

    /// Sorted by base offset and never empty. The last segment is active: it takes appends and has its file and index
    /// open.
    var segments: [Segment] = [] {
        // `writtenOffset` is stored, not computed: shards read it several times per round, and a method call from
        // another module copies the whole log.
        didSet { writtenOffset = segments.isEmpty ? .zero : segments[segments.count - 1].nextOffset }
    }
    var producers = ProducerStates()
    /// Since the log's owner last took these counts.
    var pressure = ProducerPressure()
    /// Nil unless the broker is short of room for producers, or has just been.
    var gate: ProducerGate?
    /// From this offset on, producers and aborted transactions may be missing because damaged batches were skipped. Nil
    /// if the state is complete.
    var unlearnedOffset: Offset?
    /// Offsets whose transaction outcome is unknown. Each range runs from the first record of an open transaction to
    /// skipped damage that may contain its marker. The ranges are not stored; they are rebuilt after a restart.
    var doubts: [Range<Offset>] = []
    var epochs = LeaderEpochs()
    var staging = Staging()
    /// Ends where the active segment does.
    var buffer: WriteBuffer?
    var recent = RecentPositions()
    /// The synchronize or write of the journal that makes new records durable.
    var synchronizing: Synchronizing?
    /// A second write of the journal, which has the bytes after those of `synchronizing`. It takes that one's place.
    var overlapping: Synchronizing?
    /// The synchronize that frees the log's part of the journal. Writes of the journal go on beside it.
    var catchingUp: Synchronizing?
    /// The number in the name of the folder's key file; nil while the journal has no valid entry of this log.
    var journalKey: UInt64?
    /// Whether the key file's name is on stable storage. The log uses the journal only from then on.
    var journalKeyIsDurable = false
    /// See `journalPosition`.
    var journalSteps = JournalSteps()
    var unjournaled = UnjournaledBytes()
    var tail = LogTail()
    /// Whether the folder's name and its topic id are on stable storage. No record is durable before they are.
    var folderIsDurable = false
    /// The size of the latest space reservation. It grows while the partition is busy.
    var reservationStep: Int64 = 0
    var pace = WritePace()
    /// Whether the disk is short of space, so that the log reserves only the smallest step ahead.
    package var savesSpace = false
    /// A failed write may have left bytes after the last batch; they must go before the next write.
    package internal(set) var mustCut = false
    /// A checkpoint on its way to the disk. Any other change of the stored checkpoint abandons it.
    var pendingCheckpoint: PendingCheckpoint?
    /// The recovery point of the last checkpoint, and how many bytes of the log lie before it.
    var checkpointOffset: Offset = .zero
    var checkpointByteCount: Int64 = 0
    var checkpointIsClean = false
    var checkpointCommittedOffset: Offset = .zero
    /// The base offsets of the closed segments whose index is in memory, in the order of loading.
    var loadedIndexes: [Offset] = []
    /// According to a durability mark, all records below this offset were durable before the log was opened. Anything
    /// missing there is damage.
    var provenOffset: Offset = .zero
    /// During recovery, the end position of the durability mark after the last batch; 0 if there is no mark.
    var markEnd: Int64 = 0
    /// Incremented by every truncation and repair, which invalidates earlier findings about the files.
    package internal(set) var revision = 0
    /// Every record below this offset has been through a compaction pass.
    var cleanedOffset: Offset = .zero
    /// A truncation does not lower them, because it brings no removed record back.
    package internal(set) var compactionBounds = CompactionBounds()
    /// Whether the bounds are those of their file, or zero without one.
    var boundsAreStored = true
    /// The number of times that a cleaned segment has replaced its sources.
    var exchangeCount: Int64 = 0
    /// Segments below this offset no longer have a producer snapshot.
    var snapshotStart: Offset = .zero
    /// The files renamed to `.deleted`, with the time of the rename.
    var removedFiles: [RemovedFile] = []
    private let passing = PassedByAddress()

    struct RemovedFile: Sendable {
        let path: String
        let since: Timestamp
        var file: FileID?
    }

    /// A synchronize in flight, and what it covers.
    struct Synchronizing: Sendable {
        let ticket: DiskTicket
        let segment: Offset
        var byteCount: Int64
        var offset: Offset
        /// Whether the write in flight goes to the journal, and not to the segment's file.
        var isJournaled = false
        /// Whether the names in the folder are synchronized first, and the key that is among them.
        var coversNames = false
        var journalKey: UInt64?
        /// Whether it leaves out earlier bytes of the file, which are in the journal.
        var skipsBacklog = false
    }

    /// Opens the folder, creating it if absent, and recovers from a crash if necessary.
    ///
    /// - Parameters:
    ///   - folder: Relative to the disk's root, such as `payments-0`.
    ///   - partition: Must be the one the folder was made for.
    ///   - isKnownOwner: Whether records are this partition's even if the folder names no topic. If not, such a folder
    ///     is set aside, and the log begins empty.
    ///   - knownStart: Where the log began, in case it has no checkpoint. Missing first segments then count as damage.
    /// - Complexity: A handful of system calls after a clean close; otherwise also a scan of what was written after the
    ///   last checkpoint.
    public init(
        opening folder: String, of partition: PartitionID, configuration: LogConfiguration, isKnownOwner: Bool = false,
        knownStart: Offset? = nil, at now: Timestamp, on disk: any Disk
    ) throws(OpenFault) {
        self.folder = folder
        self.partition = partition
        self.configuration = configuration
        try recover(isKnownOwner: isKnownOwner, knownStart: knownStart, at: now, on: disk)
    }

    /// Bytes of all segments, reserved space not counted.
    public var byteCount: Int64 { segments.indices.reduce(0) { $0 + segments[$1].byteCount } }
    /// Leader epoch of the last record, `.none` in an empty log.
    public var latestEpoch: LeaderEpoch { epochs.latest }
    /// Base offset and size of each segment, in order.
    public var segmentByteCounts: [(baseOffset: Offset, byteCount: Int64)] {
        segments.map { ($0.baseOffset, $0.byteCount) }
    }

    /// Producers by id, for DescribeProducers.
    public func describeProducers() -> [ProducerDescription] {
        producers.inOrder.sorted { $0.producerID < $1.producerID }.map {
            ProducerDescription(
                producerID: $0.producerID, producerEpoch: $0.epoch, lastSequence: $0.last?.lastSequence ?? -1,
                lastTimestamp: $0.lastWrite, coordinatorEpoch: $0.coordinatorEpoch,
                currentTransactionStart: $0.transactionStart)
        }
    }

    /// Forgets producers that wrote nothing for `producer.id.expiration.ms`.
    public mutating func expireProducers(at now: Timestamp) {
        producers.expire(before: now.advanced(byMilliseconds: -configuration.producerExpirationMilliseconds))
        producers.limitDates(to: now)
    }

    /// Where `epoch` ends, for OffsetForLeaderEpoch; nil when it is newer than any known.
    public func endOffset(of epoch: LeaderEpoch) -> EpochEnd? { epochs.end(of: epoch, logEnd: logEndOffset) }

    /// No log reaches this offset, which leaves headroom against overflow.
    package static var offsetMax: Offset { LogFiles.offsetMax }

    /// Epoch of the record at `offset`, `.none` when unknown.
    public func epoch(of offset: Offset) -> LeaderEpoch { epochs.epoch(of: offset) }

    func path(_ name: String) -> String { folder + "/" + name }
    func path(_ segment: Segment, _ suffix: String) -> String { path(LogFiles.name(segment.baseOffset, suffix)) }

    /// Wraps a disk fault: `.failed` if it has put the log out of service, otherwise `.disk`.
    func fault(_ fault: DiskFault) -> LogFault {
        if case .failed = state { .failed(fault) } else { .disk(fault) }
    }

    func checkInService() throws(LogFault) {
        switch state {
        case .open: return
        case .failed(let fault): throw .failed(fault)
        case .closed: throw .closed
        }
    }
}
