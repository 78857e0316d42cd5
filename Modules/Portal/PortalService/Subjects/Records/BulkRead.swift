// SPDX-License-Identifier: Apache-2.0

internal import MyelinClient
internal import PortalAPI
internal import Primitives
internal import RecordBatch
internal import RecordFrames
internal import RecordSearch
internal import Tenancy
internal import Text

/// One request of a reader that takes all records of some offsets, as `myelin topic consume` does.
package struct BulkRead: Sendable {
    package static let recordCountMax = 100_000

    private var ranges: [(partition: Int, offsets: Range<Offset>)] = []
    /// Of the records as they are stored. The last record may exceed it.
    let byteCountMax: Int
    /// Whether decoded parts are written as a table shows them.
    let isPlain: Bool

    /// - Parameter text: Such as `0:10-500,1:0-300`.
    package init(ranges text: String, byteCountMax: Int, isPlain: Bool) throws {
        (self.byteCountMax, self.isPlain) = (byteCountMax, isPlain)
        for range in text.split(separator: ",") {
            let numbers = range.split(omittingEmptySubsequences: false) { $0 == ":" || $0 == "-" }.map { Int($0) }
            guard numbers.count == 3, let partition = numbers[0], let first = numbers[1], let end = numbers[2],
                first <= end, ranges.count < RecordEndpoints.rangeCountMax,
                !ranges.contains(where: { $0.partition == partition })
            else {
                throw Self.refusal("has to list up to \(RecordEndpoints.rangeCountMax) partitions, each once")
            }
            ranges.append((partition, Offset(Int64(first))..<Offset(Int64(end))))
        }
    }

    private static func refusal(_ rule: String) -> TenancyRefusal {
        .invalid(field: "ranges", rule, validValue: "0:10-500,1:0-300")
    }

    /// A scan for each range, once the cluster has confirmed that all its offsets are committed.
    func scans(of topic: String, in environment: ClusterEnvironment) async throws -> [PartitionScan] {
        let (client, patience) = (environment.client, environment.clock.milliseconds(of: .question))
        let all = try await client.partitions(of: topic, withinMilliseconds: patience)
        guard ranges.allSatisfy({ $0.partition < all.count }) else {
            throw Self.refusal("has to name partitions from 0 to \(all.count - 1)")
        }
        guard !ranges.isEmpty else { return [] }
        let ends = try await client.offsets(
            of: ranges.map { all[$0.partition] }, at: .latest, isolationLevel: .readCommitted,
            withinMilliseconds: patience)
        return try ranges.map { index, offsets in
            let end = ends[all[index]] ?? .zero
            guard offsets.upperBound <= end else {
                throw TenancyRefusal.conflict(
                    .wrongState,
                    "the committed records of \(all[index]) end at offset \(end), not \(offsets.upperBound)")
            }
            return PartitionScan(all[index], offsets, isBackward: false, count: 1)
        }
    }

    /// Writes the hits of the scans, as far as time and size allow. The reader asks again for the others.
    func page(
        of scans: [PartitionScan], byteCount: Int, _ display: RecordDisplay, summary: RecordPage.Summary,
        clock: PortalClock, _ budget: WorkBudget
    ) -> (bytes: [UInt8], recordCount: Int) {
        let (end, hasMasks) = (clock.end(of: .recordScan), display.masks.hasOwn)
        var composer = PageComposer(display.schemas, isPlain: isPlain, byteCount: byteCount) {
            $0.hasSuffix(RecordSieve.originHeaderSuffix) || hasMasks && DeadLetter.mayQuoteRecord(header: $0)
        }
        var summary = summary
        display.masks.sifting { view in
            for scan in scans {
                let left = composer.append(Array(scan.hits), of: scan.partition.partition, through: view, budget) {
                    clock.uptime > end
                } show: {
                    shown(display.seen($0, in: scan.partition, budget))
                }
                summary.nextOffsets[scan.partition.partition] = left ?? scan.rest.lowerBound
            }
        }
        return (composer.finish(with: summary), composer.recordCount)
    }

    private func shown(_ seen: SeenRecord) -> ShownRecord {
        func bytes(_ text: String?) -> SharedBytes? { text.map { SharedBytes($0) } }
        let record = Record(
            offset: Offset(seen.offset), timestamp: seen.timestamp, key: bytes(isPlain ? seen.exportedKey : seen.key),
            value: bytes(isPlain ? seen.exportedValue : seen.value),
            headers: seen.headers.map { RecordHeader(key: SharedBytes($0.name), value: bytes($0.value)) })
        var shown = ShownRecord(record, of: PartitionIndex(seen.partition), format: .init(name: seen.format))
        (shown.isCut, shown.clearTextField) = (seen.isCut, seen.clearTextField)
        (shown.encryptedFields, shown.encryptedKeyFields) = (seen.encryptedFields, seen.encryptedKeyFields)
        return shown
    }
}
