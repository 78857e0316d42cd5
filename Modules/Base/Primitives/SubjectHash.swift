// SPDX-License-Identifier: Apache-2.0

/// The hash under which an order of erasure keeps a person.
///
/// - SeeAlso: docs/contributing/formats/erasures.md
public enum SubjectHash {
    /// The 128-bit SipHash-2-4 of a subject. Orders are kept for years, so this function must never change.
    public static func hash(of subject: SharedBytes, under key: UInt128) -> UInt128 {
        let secret = KeyHash.Secret(
            first: UInt64(truncatingIfNeeded: key >> 64), second: UInt64(truncatingIfNeeded: key))
        let hash = KeyHash(subject, under: secret)
        return UInt128(hash.high) << 64 | UInt128(hash.low)
    }

    /// The subject in lower case; nil if that changes nothing, or if the subject is binary.
    public static func lowercased(_ subject: SharedBytes) -> SharedBytes? {
        var (hasCapital, isASCII) = (false, true)
        for index in 0..<subject.count {
            let byte = subject[index]
            guard byte >= 0x20 else { return nil }
            hasCapital = hasCapital || (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte)
            isASCII = isASCII && byte < 0x80
        }
        guard hasCapital || !isASCII, let text = String(validating: subject.array, as: UTF8.self) else { return nil }
        let lowered = SharedBytes(text.lowercased())
        return lowered == subject ? nil : lowered
    }

    /// The hash that all spellings of a subject share which differ only in letter case.
    public static func hash(ignoringCaseOf subject: SharedBytes, under key: UInt128) -> UInt128 {
        hash(of: lowercased(subject) ?? subject, under: key)
    }

    /// Keys or hashes as messages and records carry them: 16 bytes each, big-endian.
    public static func bytes(of numbers: [UInt128]) -> SharedBytes {
        var writer = ByteWriter(capacity: 16 * numbers.count)
        for number in numbers {
            writer.writeInteger(UInt64(truncatingIfNeeded: number >> 64))
            writer.writeInteger(UInt64(truncatingIfNeeded: number))
        }
        return writer.shared
    }

    /// The reverse of `bytes(of:)`; nil unless the length is a multiple of 16.
    public static func numbers(in bytes: SharedBytes) -> [UInt128]? {
        guard bytes.count.isMultiple(of: 16) else { return nil }
        return stride(from: 0, to: bytes.count, by: 16).map { start in
            let (high, low): (UInt64, UInt64) = (bytes.loadBigEndian(at: start), bytes.loadBigEndian(at: start + 8))
            return UInt128(high) << 64 | UInt128(low)
        }
    }
}
