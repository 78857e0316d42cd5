// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import RecordPrivacy
package import Tenancy
internal import Text

/// Makes the headers by which erasures and masks reach the states, rows and tombstones of an aggregate.
package struct GroupStamper: Sendable {
    private static let subjectHeader = SharedBytes(QueryLineage.subjectHeader)
    /// How a key spells NULL, and a zero byte of a text.
    private static let null = SharedBytes("%00"), zero = "%C0%80"
    /// A broker takes these keys for JSON without a string or a number, and would deliver them with a tombstone.
    private static let literals = ["true", "false", "null"].map { SharedBytes($0) }

    private let subjectPlaces: [Int]
    private let repeatedPlaces: [(place: Int, header: SharedBytes)]
    /// Set if the key has one column, and only `literals` need its header.
    private let literalHeader: SharedBytes?
    private let stamps: SubjectStamps
    private let time: SharedBytes
    /// The column may have the JSON of a key with a schema, in which an erasure means the one value.
    private let reader = SubjectReader(.key) { _, _ in nil }

    /// Nil if no record needs a header.
    package init?(_ grouping: Grouping, stamps: SubjectStamps, at time: Timestamp) {
        subjectPlaces = grouping.subjectPlaces
        repeatedPlaces = grouping.keys.enumerated().filter(\.element.needsHeader).map {
            ($0, SharedBytes(Grouping.keyHeader(of: $1.name)))
        }
        let isSingle = grouping.keys.count == 1 && repeatedPlaces.isEmpty
        literalHeader = isSingle ? SharedBytes(Grouping.keyHeader(of: grouping.keys[0].name)) : nil
        guard !subjectPlaces.isEmpty || !repeatedPlaces.isEmpty || isSingle else { return nil }
        self.stamps = stamps
        self.time = SubjectHash.bytes(of: [UInt128(truncatingIfNeeded: time.rawValue)])
    }

    /// - Parameter part: Gives the still encoded value at a place of the key.
    package func headers(ofGroup key: SharedBytes, part: (Int) -> SharedBytes) -> [RecordHeader] {
        var headers: [RecordHeader] = []
        for place in subjectPlaces {
            headers += values(naming: part(place), in: key).map { RecordHeader(key: Self.subjectHeader, value: $0) }
        }
        for (place, header) in repeatedPlaces { headers.append(RecordHeader(key: header, value: part(place))) }
        if let literalHeader, Self.literals.contains(key) {
            headers.append(RecordHeader(key: literalHeader, value: key))
        }
        return headers
    }

    private func values(naming encoded: SharedBytes, in key: SharedBytes) -> [SharedBytes] {
        guard !encoded.isEmpty, encoded != Self.null else { return [] }
        let reading = read(Self.decoded(encoded))
        let place = SharedBytes(joining: [time, key])
        return reading.subjects.map { stamps.stamp(SubjectStamps.digest(of: $0), at: place) ?? $0 }
            + (reading.gap == nil ? [] : [RecordStamper.unknownSubject])
    }

    private func read(_ subject: SharedBytes) -> (subjects: [SharedBytes], gap: SubjectReader.Gap?) {
        guard "{[\"".utf8.contains(subject[0]) else { return ([subject], nil) }
        let reading = reader.read(Record(timestamp: .none, key: subject, value: nil))
        return (reading.subjects, reading.gap)
    }

    private static func decoded(_ part: SharedBytes) -> SharedBytes {
        guard let decoded = part.percentDecoded else { return part }
        guard decoded.array.contains(0xC0) else { return decoded }
        return SharedBytes(String(decoding: part.array, as: UTF8.self).replacing(zero, with: "%00")).percentDecoded
            ?? decoded
    }
}
