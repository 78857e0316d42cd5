// SPDX-License-Identifier: Apache-2.0

import Metadata
import Primitives
import RecordBatch
import SimulatedCluster

/// A made-up person with records in one topic, whom the operator erases.
final class Canary {
    static let header = "person"

    let name: String
    let orderID: String
    let topic: String
    /// The topic's `myelin.erasure.subject`.
    let subject: String
    /// Whether an order has been sent. The canary gets no records from then on.
    var isOrdered = false
    /// Whether the other site had a topic of the name then that no certificate need name. It may be deleted since.
    var hasStranger = false
    /// The ids of the orders whose certificates have been read, with their clusters.
    var certificates: Set<[String]> = []
    /// The line of `__erasures` that the operator has exported.
    var export: String?
    /// The sites that must not have its records. A store stands for a site and for its heirs.
    var cleanSites: Set<ObjectIdentifier> = []
    /// The sites that existed at the first certificate. A later one has only what it has copied.
    var knownSites: Set<ObjectIdentifier> = []
    /// The places that a certificate has named.
    var gaps: [ErasureGap] = []

    init(_ number: Int, in topic: String, subject: String) {
        (name, self.topic, self.subject) = ("canary-\(number)", topic, subject)
        orderID = "e\(number)"
    }

    var isErasedEverywhere: Bool { !cleanSites.isEmpty && cleanSites.isSuperset(of: knownSites) }

    var key: String? { subject == "key" ? name : nil }

    var headers: [RecordHeader] {
        subject.hasPrefix("header:") ? [RecordHeader(key: SharedBytes(Self.header), value: SharedBytes(name))] : []
    }
}

/// The values of the scene `erasure`: plain JSON with the record's number, by which a search finds it anywhere.
enum MarkedValue {
    static let field = "person"
    private static let mark = Array(#""mark":"#.utf8)
    private static let padding = String(repeating: "0", count: 240)

    static func make(_ number: Int, key: String, person: String?) -> SharedBytes {
        SharedBytes(#"{"\#(field)":"\#(person ?? "other-\(number)")"\#(tail(number, key))"#)
    }

    private static func tail(_ number: Int, _ key: String) -> String {
        #","mark":\#(number),"key":"\#(key)","padding":"\#(padding)"}"#
    }

    /// Whether the key, the number and the value still belong together.
    static func isIntact(_ record: Record, number: Int) -> Bool {
        guard let value = record.value else { return true }
        let end = SharedBytes(tail(number, String(decoding: record.key?.array ?? [], as: UTF8.self)))
        return value.count > end.count && value.slice(from: value.count - end.count, count: end.count) == end
    }

    /// The numbers of all records in a file, an object or an answer, also of those in compressed batches.
    static func numbers(in bytes: SharedBytes, using decompressor: Decompressor) -> Set<Int> {
        var found = plainNumbers(in: bytes)
        // A batch has its length at byte 8, its magic at 16, and its codec at 22.
        for magic in bytes.positions(of: [2]) where magic >= 16 && magic + 45 <= bytes.count {
            let (attributes, length): (UInt16, UInt32) = (
                bytes.loadBigEndian(at: magic + 5), bytes.loadBigEndian(at: magic - 8)
            )
            guard attributes < 64, (1...4).contains(attributes & 7), magic - 4 + Int(length) <= bytes.count else {
                continue
            }
            var batches = Batches(bytes.slice(from: magic - 16, count: Int(length) + 12))
            guard let batch = try? batches.next(), var records = try? Records(batch, using: decompressor) else {
                continue
            }
            for record in (try? records.remaining()) ?? [] { found.formUnion(plainNumbers(in: record.value ?? .empty)) }
        }
        return found
    }

    private static func plainNumbers(in bytes: SharedBytes) -> Set<Int> {
        Set(
            bytes.positions(of: mark).compactMap { position in
                let start = position + mark.count
                let text = bytes.slice(from: start, count: min(8, bytes.count - start)).array
                // A torn write can end within the number.
                return text.firstIndex(of: UInt8(ascii: ",")).flatMap {
                    Int(String(decoding: text[..<$0], as: UTF8.self))
                }
            })
    }
}
