// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordPrivacy

/// Writes and reads the entry of `_subject_hashes` for one place in which records name people.
///
/// An order has a key of its own, so the worker has to get a subject's digest back. So the digests are encrypted,
/// with their authentication tag as the nonce. The tag covers the row's place, so a reader of the table cannot tell
/// that two rows are about the same person.
/// - SeeAlso: docs/contributing/formats/row-hashes.md
struct SubjectSeal: Sendable {
    struct Entry {
        var digests: [UInt128]
        /// False if the record may be about further people.
        var isComplete: Bool
    }

    /// The first byte of a cell.
    static let version: UInt8 = 1
    /// In Base64, it fits into the room that `Row.byteCountMax` leaves in a line.
    private static let cellByteCountMax = 32 << 10
    private static let headByteCount = 2 + 16

    private let tagKey, padKey: UInt128

    init(_ source: SubjectReader.Source, secret: UInt128) {
        let name =
            switch source {
            case .key: "key"
            case .stateKey: "state key"
            case .header(let name): "header:\(name)"
            case .field(let path): "field:\(path.filter { !$0.isWhitespace })"
            }
        tagKey = RowIdentity.key(for: "tags \(name)", from: secret)
        padKey = RowIdentity.key(for: "pads", from: secret)
    }

    /// - Parameter stamped: The digests of further subjects.
    func write(
        _ subjects: [SharedBytes], stamped: [UInt128], isComplete: Bool, partition: Int, offset: Offset,
        to cell: LineBuffer
    ) {
        let room = (Self.cellByteCountMax - cell.count - Self.headByteCount) / 16
        guard room > 0 else { return }
        if subjects.count == 1, stamped.isEmpty {
            let digest = CollectionOfOne(SubjectStamps.digest(of: subjects[0]))
            return write(digests: digest, isComplete: isComplete, partition: partition, offset: offset, to: cell)
        }
        let digests = stamped + subjects.prefix(room + 1).map(SubjectStamps.digest(of:))
        write(
            digests: Set(digests.prefix(room)).sorted(), isComplete: isComplete && digests.count <= room,
            partition: partition, offset: offset, to: cell)
    }

    private func write(
        digests: some Collection<UInt128>, isComplete: Bool, partition: Int, offset: Offset, to cell: LineBuffer
    ) {
        let shape = UInt16(digests.count << 1 | (isComplete ? 1 : 0))
        let tag = tag(of: digests, shape, partition: partition, offset: offset, in: cell)
        cell.append(bigEndian: shape)
        cell.append(bigEndian: tag)
        for (index, digest) in digests.enumerated() { cell.append(bigEndian: digest ^ pad(index, tag: tag, in: cell)) }
    }

    /// Nil if the row has no entry for this place and secret.
    func entry(in row: StoredRow) -> Entry? {
        guard let cell = row.subjectHashes, !cell.isEmpty, cell[0] == Self.version else { return nil }
        let scratch = LineBuffer(capacity: cell.count)
        var start = 1
        while start + Self.headByteCount <= cell.count {
            let shape: UInt16 = cell.loadBigEndian(at: start)
            let end = start + Self.headByteCount + 16 * Int(shape >> 1)
            guard end <= cell.count,
                let numbers = SubjectHash.numbers(in: cell.slice(from: start + 2, count: end - start - 2))
            else { return nil }
            let digests = (1..<numbers.count).map { numbers[$0] ^ pad($0 - 1, tag: numbers[0], in: scratch) }
            if tag(of: digests, shape, partition: row.partition, offset: row.offset, in: scratch) == numbers[0] {
                return Entry(digests: digests, isComplete: shape & 1 == 1)
            }
            start = end
        }
        return nil
    }

    private func tag(
        of digests: some Collection<UInt128>, _ shape: UInt16, partition: Int, offset: Offset, in scratch: LineBuffer
    ) -> UInt128 {
        let start = scratch.count
        scratch.append(bigEndian: UInt32(shape))
        scratch.append(bigEndian: UInt32(truncatingIfNeeded: partition))
        scratch.append(bigEndian: offset.rawValue)
        for digest in digests { scratch.append(bigEndian: digest) }
        return scratch.takeHash(from: start, under: tagKey)
    }

    private func pad(_ index: Int, tag: UInt128, in scratch: LineBuffer) -> UInt128 {
        let start = scratch.count
        scratch.append(bigEndian: tag &+ UInt128(index))
        return scratch.takeHash(from: start, under: padKey)
    }
}
