// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// The file `<offset>.snapshot`: the producers as they were before the record at that offset, in Kafka's version 1.
///
/// Kafka stores one batch per producer. Our additional state (earlier batches, and which producers were forgotten)
/// follows the last entry, where Kafka's readers stop, and is covered by the same checksum.
/// - SeeAlso: docs/contributing/formats/log.md
enum ProducerSnapshot {
    private static let version: Int16 = 1
    private static let checksumEnd = 6
    private static let entryByteCount = 46
    /// "MYPS": marks the start of our extension.
    private static let extensionMagic: UInt32 = 0x4d59_5053
    /// "MYPT": marks the timestamps and evictions, which follow where 0.6.0 stops reading.
    private static let timestampsMagic: UInt32 = 0x4d59_5054

    static func encode(_ producers: ProducerStates) -> SharedBytes {
        let states = producers.inOrder
        var writer = ByteWriter(capacity: 64 + states.count * 72)
        writer.writeInt16(version)
        writer.writeInteger(UInt32(0))
        writer.writeInt32(Int32(states.count))
        for state in states { write(state, to: &writer) }
        writer.writeInteger(extensionMagic)
        writer.writeBool(producers.hasForgotten)
        for state in states {
            let earlierCount = max(0, state.entryCount - 1)
            writer.writeUInt8(UInt8(earlierCount))
            for index in 0..<earlierCount { write(state[index], to: &writer) }
        }
        writer.writeInteger(timestampsMagic)
        for state in states { writer.writeInt64(state.timestampMax.rawValue) }
        writer.writeBool(producers.evicted != nil)
        if let evicted = producers.evicted {
            writer.writeInt64(evicted.producerIDMax.rawValue)
            writer.writeInt64(evicted.timestampMax.rawValue)
            writer.writeInt64(evicted.lastWrite.rawValue)
        }
        writer.overwriteInteger(CRC32C.checksum(of: Array(writer.bytes[checksumEnd...])), at: checksumEnd - 4)
        return writer.shared
    }

    private static func write(_ state: ProducerState, to writer: inout ByteWriter) {
        var last =
            state.last
            ?? ProducerState.Entry(lastSequence: -1, lastOffset: Offset(-1), offsetDelta: 0, timestamp: .none)
        last.timestamp = state.lastWrite
        writer.writeInt64(state.producerID.rawValue)
        writer.writeInt16(state.epoch.rawValue)
        write(last, to: &writer)
        writer.writeInt32(state.coordinatorEpoch)
        writer.writeInt64(state.transactionStart?.rawValue ?? -1)
    }

    private static func write(_ entry: ProducerState.Entry, to writer: inout ByteWriter) {
        writer.writeInt32(entry.lastSequence)
        writer.writeInt64(entry.lastOffset.rawValue)
        writer.writeInt32(entry.offsetDelta)
        writer.writeInt64(entry.timestamp.rawValue)
    }

    /// - Parameter end: The offset the snapshot was taken at.
    /// - Throws: When version, checksum or length do not fit, or a transaction began after the end.
    static func decode(_ bytes: SharedBytes, before end: Offset) throws(DecodeError) -> ProducerStates {
        var reader = ByteReader(bytes)
        let version = try reader.readInt16()
        guard version == Self.version else { throw DecodeError(.invalidValue(Int64(version)), at: 0) }
        let expected: UInt32 = try reader.readInteger()
        let actual = CRC32C.checksum(of: bytes.slice(from: checksumEnd, count: bytes.count - checksumEnd))
        guard expected == actual else {
            throw DecodeError(.checksumMismatch(expected: expected, actual: actual), at: checksumEnd - 4)
        }
        let count = try reader.checkCount(Int(reader.readInt32()), elementByteCountMin: entryByteCount)
        var heads: [(state: ProducerState, last: ProducerState.Entry)] = []
        for _ in 0..<count { heads.append(try head(&reader)) }
        let isOurs = try begins(extensionMagic, &reader)
        var producers = ProducerStates()
        // Kafka's snapshots lack this flag. Assuming that one is complete would reject producers that Kafka expired.
        producers.hasForgotten = isOurs ? try reader.readBool() : true
        var states: [ProducerState] = []
        for (head, last) in heads {
            var state = head
            if isOurs {
                for _ in 0..<(try reader.readUInt8()) { state.add(try entry(&reader)) }
            }
            if last.lastSequence >= 0 { state.add(last) }
            states.append(state)
        }
        if try begins(timestampsMagic, &reader) {
            for index in states.indices { states[index].timestampMax = Timestamp(try reader.readInt64()) }
            if try reader.readBool() {
                producers.evicted = EvictedProducers(
                    producerIDMax: ProducerID(try reader.readInt64()), timestampMax: Timestamp(try reader.readInt64()),
                    lastWrite: Timestamp(try reader.readInt64()))
            }
        }
        for state in states { producers.put(state) }
        try producers.reopenTransactions(before: end)
        return producers
    }

    /// Reads the start of an extension, unless the snapshot ends here.
    private static func begins(_ expected: UInt32, _ reader: inout ByteReader) throws(DecodeError) -> Bool {
        guard reader.remaining >= 5 else { return false }
        let magic: UInt32 = try reader.readInteger()
        guard magic == expected else { throw DecodeError(.invalidValue(Int64(magic)), at: reader.position - 4) }
        return true
    }

    private static func head(
        _ reader: inout ByteReader
    ) throws(DecodeError) -> (state: ProducerState, last: ProducerState.Entry) {
        var state = ProducerState(ProducerID(try reader.readInt64()), epoch: ProducerEpoch(try reader.readInt16()))
        let last = try entry(&reader)
        (state.lastWrite, state.timestampMax) = (last.timestamp, last.timestamp)
        state.coordinatorEpoch = try reader.readInt32()
        let start = try reader.readInt64()
        state.transactionStart = start >= 0 ? Offset(start) : nil
        return (state, last)
    }

    private static func entry(_ reader: inout ByteReader) throws(DecodeError) -> ProducerState.Entry {
        ProducerState.Entry(
            lastSequence: try reader.readInt32(), lastOffset: Offset(try reader.readInt64()),
            offsetDelta: try reader.readInt32(), timestamp: Timestamp(try reader.readInt64()))
    }
}
