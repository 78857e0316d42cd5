// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
internal import Text

/// Names a person in a derived record's header, so that an erasure can tell who it is and a reader cannot.
///
/// A stamp is the subject's digest, encrypted with a keyed hash. It differs from record to record, so a reader can
/// neither test a guess nor tell that two records are about the same person. It is a JSON object with two fields,
/// which a `SubjectReader` without the secret reports as a gap.
/// - SeeAlso: docs/contributing/formats/erasures.md
package struct SubjectStamps: Sendable {
    package static let headerName = "myelin.subject"
    private static let start = SharedBytes(#"{"stampVersion":1,"stamp":""#), end = SharedBytes(#""}"#)
    /// A tag and a digest in Base64.
    private static let textByteCount = 44

    private let keys: [(tags: UInt128, pads: UInt128)]

    /// - Parameter secrets: The first makes stamps, and all open them.
    package init(secrets: [UInt128] = []) {
        keys = secrets.map { secret in
            func key(for purpose: String) -> UInt128 { SubjectHash.hash(of: SharedBytes(purpose), under: secret) }
            return (key(for: "stamp tags"), key(for: "stamp pads"))
        }
    }

    package init(secret: UInt128?) { self.init(secrets: secret.map { [$0] } ?? []) }

    package var isEmpty: Bool { keys.isEmpty }

    package static func digest(of subject: SharedBytes) -> UInt128 { SubjectHash.hash(of: subject, under: 0) }

    /// Nil without a secret.
    ///
    /// - Parameter place: Tells the record from the person's other records.
    package func stamp(_ digest: UInt128, at place: SharedBytes) -> SharedBytes? {
        guard let keys = keys.first else { return nil }
        let nonce = SubjectHash.hash(
            of: SharedBytes(joining: [SubjectHash.bytes(of: [digest]), place]), under: keys.tags)
        let tag = Self.tag(of: digest, nonce: nonce >> 64, under: keys.tags)
        let text = Base64.encode(SubjectHash.bytes(of: [tag, digest ^ Self.hash([tag], under: keys.pads)]).array)
        return SharedBytes(joining: [Self.start, SharedBytes(text), Self.end])
    }

    static func hasForm(_ value: SharedBytes) -> Bool {
        value.count == start.count + textByteCount + end.count && value.slice(from: 0, count: start.count) == start
    }

    /// Nil unless the value is an intact stamp from one of the secrets.
    package func digest(in value: SharedBytes?) -> UInt128? {
        guard !isEmpty, let value, Self.hasForm(value),
            let bytes = Base64.decode(value.slice(from: Self.start.count, count: Self.textByteCount).string),
            let numbers = SubjectHash.numbers(in: SharedBytes(bytes)), numbers.count == 2
        else { return nil }
        let (tag, sealed) = (numbers[0], numbers[1])
        for keys in keys {
            let digest = sealed ^ Self.hash([tag], under: keys.pads)
            if Self.tag(of: digest, nonce: tag >> 64, under: keys.tags) == tag { return digest }
        }
        return nil
    }

    /// The nonce in the upper half, and in the lower what authenticates it and the digest.
    private static func tag(of digest: UInt128, nonce: UInt128, under key: UInt128) -> UInt128 {
        nonce << 64 | hash([nonce, digest], under: key) >> 64
    }

    private static func hash(_ numbers: [UInt128], under key: UInt128) -> UInt128 {
        SubjectHash.hash(of: SubjectHash.bytes(of: numbers), under: key)
    }
}

extension SubjectReader {
    /// Like `read`, but gives the digests of the stamps that it can open.
    package func read(_ record: Record, opening stamps: SubjectStamps) -> Reading {
        guard !stamps.isEmpty, case .header(let name) = source else { return read(record) }
        let key = SharedBytes(name)
        var (rest, digests) = (record, [UInt128]())
        rest.headers.removeAll { header in
            guard header.key == key, let digest = stamps.digest(in: header.value) else { return false }
            digests.append(digest)
            return true
        }
        var reading = read(rest)
        reading.digests = digests
        return reading
    }
}
