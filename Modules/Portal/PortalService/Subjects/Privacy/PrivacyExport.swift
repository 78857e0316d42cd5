// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordSearch
internal import RowStore
internal import Tenancy
internal import Text

/// The records that an export has found, read from their topics as JSON lines.
///
/// Each record is matched again, because a log that was cut or restored may have somebody else's at the same offset.
package struct PrivacyExport: SubjectService {
    package let context: ServiceContext
    @Given var lakeService: LakeService
    let request: PrivacyRequest
    let subjects: PrivacySubjects

    /// Beyond this distance the next record gets a fetch of its own.
    private static let gapOffsetCountMax: Int64 = 1_000

    /// - Parameter send: Gets whole lines.
    package func write(to send: ([UInt8]) async throws -> Void) async throws {
        let ids = try await store.read { try $0.rows.ids(PrivacyFinds.kind, where: "request", is: request.id) }
        var current: (place: PrivacyPlace, reader: PlaceReader)?
        for id in ids {
            guard let finds = try await store.read({ try $0.find(PrivacyFinds.self, id) }) else {
                throw TenancyRefusal.conflict(.outdated, "the time of the export has ended")
            }
            guard finds.attempt == request.attempt else { continue }
            let found = try await store.read { try $0.find(PrivacyPlace.self, finds.place) }
            if let place = found, let line = try await withholding(finds, of: place) {
                try await send(line)
                continue
            }
            if let place = found, place.tableOf != nil {
                try await TableReader(place, subjects, context, lakeService).export(to: send)
                continue
            }
            if current?.place.id != finds.place { current = try await open(finds.place) }
            guard let place = current?.place, var reader = current?.reader else { continue }
            try await write(finds, of: place, &reader, to: send)
            current?.reader = reader
        }
    }

    /// The line that stands for records in a Connect worker's storage topic; nil for any other place.
    private func withholding(_ finds: PrivacyFinds, of place: PrivacyPlace) async throws -> [UInt8]? {
        let storage = try await store.read {
            try $0.workers.storage(behind: place.tableOf ?? place.topic, in: place.environment)
        }
        guard let storage, storage.isOfConnect else { return nil }
        let line: JSONValue = [
            "environment": .string(place.environment), "topic": .string(place.topic),
            "partition": .number("\(finds.partition)"), "withheld": .string(storage.reason),
        ]
        return Array("\(line.text)\n".utf8)
    }

    private func open(_ id: String) async throws -> (PrivacyPlace, PlaceReader) {
        guard let place = try await store.read({ try $0.find(PrivacyPlace.self, id) }),
            place.attempt == request.attempt
        else { throw TenancyRefusal.conflict(.outdated, "the request was repeated") }
        let cluster = try environment(place.environment)
        return (place, try await PlaceReader(place, subjects, showsHits: true, in: cluster, store))
    }

    private func write(
        _ finds: PrivacyFinds, of place: PrivacyPlace, _ reader: inout PlaceReader,
        to send: ([UInt8]) async throws -> Void
    ) async throws {
        func line(_ offset: Int64, _ members: JSONValue) -> [UInt8] {
            let position: JSONValue = [
                "environment": .string(place.environment), "topic": .string(place.topic),
                "partition": .number("\(finds.partition)"), "offset": .number("\(offset)"),
            ]
            return Array("\(position.adding(members).text)\n".utf8)
        }
        let exists = try await environment(place.environment).topics.partitionCount(of: place) != nil
        let kept = exists ? try await reader.offsets(of: finds.partition) : nil
        var rest = finds.offsets[...]
        while let first = rest.first {
            var (hits, aborted) = ([Int64: SubjectSieve.Hit](), [Range<Offset>]())
            var end = first + 1
            if let kept, kept.contains(Offset(first)) {
                for offset in rest.dropFirst() where offset - end < Self.gapOffsetCountMax { end = offset + 1 }
                let offsets = Offset(first)..<min(Offset(end), kept.upperBound)
                var scan = PartitionScan(reader.partition(finds.partition), offsets, isBackward: false, count: 1)
                let step = try await reader.step(&scan)
                hits = Dictionary(step.progress.hits.map { ($0.offset.rawValue, $0) }) { $1 }
                (aborted, end) = (step.aborted, scan.rest.lowerBound.rawValue)
            }
            var lines: [UInt8] = []
            while let offset = rest.first, offset < end {
                rest.removeFirst()
                guard let hit = hits[offset], let document = hit.document else {
                    lines += line(offset, ["isGone": .boolean(true)])
                    continue
                }
                let facts: JSONValue = [
                    "subjects": .array(hit.subjects.map { .number("\($0 + 1)") }),
                    "isAborted": .boolean(aborted.contains { $0.contains(hit.offset) }),
                ]
                lines += line(offset, facts.adding(document))
            }
            try await send(lines)
        }
    }
}
