// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The latest writes of a log, still in the memory of their requests, so that the journal need not read them back.
struct UnjournaledBytes: Sendable {
    /// Room for this many pieces is kept between entries, so that the usual entry does not allocate.
    private static let keptCountMax = 8

    private var segment = Offset.zero
    private var range: Range<Int64> = 0..<0
    private var pieces: [SharedBytes] = []

    func prefetch() { Prefetch.elements(of: pieces) }

    /// Notes a write. It keeps no more than one entry of the journal can hold.
    mutating func note(_ written: some Collection<SharedBytes>, at place: Range<Int64>, of segment: Offset) {
        if pieces.isEmpty || segment != self.segment || place.lowerBound != range.upperBound {
            removeAll()
            (self.segment, range) = (segment, place.lowerBound..<place.lowerBound)
        }
        guard place.upperBound - range.lowerBound <= Journal.crowdedEntryByteCountMax else { return removeAll() }
        pieces.append(contentsOf: written)
        range = range.lowerBound..<place.upperBound
    }

    /// The bytes at `place`, if exactly those are kept.
    func pieces(at place: Range<Int64>, of segment: Offset) -> [SharedBytes]? {
        !pieces.isEmpty && segment == self.segment && place == range ? pieces : nil
    }

    /// A copy of all that is kept, if it ends at `end` and has at most `byteCountMax` bytes.
    func joined(endingAt end: Int64, of segment: Offset, byteCountMax: Int) -> SharedBytes? {
        guard range.upperBound == end, range.count <= byteCountMax, let pieces = pieces(at: range, of: segment) else {
            return nil
        }
        return ReadBuffer.copying(pieces)
    }

    mutating func removeAll() { pieces.removeAll(keepingCapacity: pieces.count <= Self.keptCountMax) }
}
