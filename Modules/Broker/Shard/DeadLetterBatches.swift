// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch

/// Packs dead letters into batches.
struct DeadLetterBatches {
    /// Before compression. Well below the usual `max.message.bytes`; a larger record gets a batch of its own.
    private static let batchByteCountMax = 256 << 10

    private let now: Timestamp
    private let byteCountMax: Int
    private var builder = Self.newBuilder()
    private var batches: [SharedBytes] = []

    /// - Parameter byteCountMax: The largest batch that the dead-letter topic takes.
    init(at now: Timestamp, byteCountMax: Int = .max) {
        let limit = min(byteCountMax, DeadLetterWriter.deadLetterByteCountMax)
        // Leave room for the header of a batch, and for gzip to enlarge random bytes.
        (self.now, self.byteCountMax) = (now, limit - limit / 100 - 128)
    }

    /// Whether the topic takes a batch with this letter, however badly it compresses.
    func canHold(_ letter: Record) -> Bool { letter.encodedByteCountMax <= byteCountMax }

    /// The letter is stamped with the present time, or retention could delete that of an old record at once.
    mutating func add(_ letter: Record, using compressor: Compressor) {
        let byteCount = builder.uncompressedByteCount + letter.encodedByteCountMax
        if byteCount > min(byteCountMax, Self.batchByteCountMax) { closeBatch(using: compressor) }
        builder.append(timestamp: now, key: letter.key, value: letter.value, headers: letter.headers)
    }

    mutating func finish(using compressor: Compressor) -> [SharedBytes] {
        closeBatch(using: compressor)
        return batches
    }

    private mutating func closeBatch(using compressor: Compressor) {
        guard !builder.isEmpty else { return }
        batches.append(builder.build(using: compressor).bytes)
        builder = Self.newBuilder()
    }

    /// The added headers repeat, so they compress to little; every client reads gzip without a further library.
    private static func newBuilder() -> BatchBuilder { BatchBuilder(codec: .gzip) }
}
