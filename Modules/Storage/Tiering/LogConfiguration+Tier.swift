// SPDX-License-Identifier: Apache-2.0

public import StorageEngine

extension LogConfiguration {
    /// Each new segment costs a few synchronizes, so a tiny local limit does not make segments smaller than this.
    private static let tieredSegmentByteCountMin: Int64 = 1 << 20
    private static let tieredSegmentMillisecondsMin: Int64 = 10_000

    /// Tightens retention to the local limits of a tiered topic. A negative limit is none.
    ///
    /// The disk is freed in whole segments, so these shrink to half of the limits.
    public mutating func keepLocally(milliseconds: Int64, byteCount: Int64) {
        if milliseconds >= 0 {
            retentionMilliseconds = min(milliseconds, retentionMilliseconds ?? .max)
            segmentMilliseconds = min(segmentMilliseconds, max(milliseconds / 2, Self.tieredSegmentMillisecondsMin))
        }
        if byteCount >= 0 {
            retentionByteCount = min(byteCount, retentionByteCount ?? .max)
            removesOversizedSegments = true
            segmentByteCountMax = min(segmentByteCountMax, max(byteCount / 2, Self.tieredSegmentByteCountMin))
        }
    }
}
