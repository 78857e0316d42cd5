// SPDX-License-Identifier: Apache-2.0

/// Settings of one partition log, with Kafka's defaults. All may change while the log is open.
public struct LogConfiguration: Equatable, Sendable {
    /// `segment.bytes`: a batch that would make a segment larger begins a new one.
    public var segmentByteCountMax: Int64 = 1 << 30
    /// `segment.ms`: once a segment is this old, by the clock given to `append`, the next batch begins a new one.
    public var segmentMilliseconds: Int64 = 7 * 86_400_000
    /// `segment.jitter.ms`: each segment's age limit is lowered by up to this much, drawn from `jitterSeed` and its
    /// base offset, so that partitions created together do not roll together.
    public var segmentJitterMilliseconds: Int64 = 0
    public var jitterSeed: UInt64 = 0
    /// `index.interval.bytes`: the minimum number of bytes between two index entries.
    public var indexIntervalByteCount: Int = 4096
    /// `segment.index.bytes`: a segment whose offset or time index would exceed this is closed.
    public var indexByteCountMax: Int = 10 << 20
    /// `retention.ms`; nil keeps records forever.
    public var retentionMilliseconds: Int64? = 7 * 86_400_000
    /// `retention.bytes`; nil sets no bound.
    public var retentionByteCount: Int64?
    /// Whether a segment goes that alone exceeds both that bound and the segment size. Only for a log whose removed
    /// records stay in tiered storage.
    public var removesOversizedSegments = false
    /// Set if `cleanup.policy` includes `compact`.
    public var compaction: CompactionConfiguration?
    /// `file.delete.delay.ms`: how long a removed segment stays on disk under `.deleted`, so that readers may finish.
    public var fileDeleteDelayMilliseconds: Int64 = 60_000
    /// `producer.id.expiration.ms`: how long a producer that writes nothing is remembered.
    public var producerExpirationMilliseconds: Int64 = 86_400_000
    /// Beyond this many producers, the idle ones are evicted, the least recently active one first.
    public var producerCountMax: Int = 10_000
    /// Space reserved for the first batch of a segment; doubles with each further reservation.
    public var preallocationByteCountMin: Int64 = 16 << 10
    /// Largest single reservation.
    public var preallocationByteCountMax: Int64 = 64 << 20
    /// Whether opening truncates the log at a sector lost in a power cut. Turn it off if the owner tracks durability
    /// itself.
    public var cutsLostSectors = true
    /// The most entries in an in-memory index. Beyond that, every second entry is dropped and the interval doubles, so
    /// an index takes at most 20 bytes times this number.
    public var indexEntryCountMax: Int = 4096

    public init() {}
}
