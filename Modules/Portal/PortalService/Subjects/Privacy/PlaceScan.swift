// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordSearch
internal import Tenancy

/// Scans one place of a request for a moment, and stores how far it has come.
struct PlaceScan: SubjectService {
    let service: SelfService
    let cluster: ClusterEnvironment
    let request: PrivacyRequest
    let subjects: PrivacySubjects

    /// Keeps the positions of one slice within one change of the rows.
    private static let findCountMax = 5_000
    /// About 10 MB of positions in the portal's rows.
    private static let exportedCountMax: Int64 = 1_000_000

    func slice(of old: PrivacyPlace) async throws {
        var (place, finds) = (old, [PrivacyFinds]())
        do {
            finds = try await read(&place)
        } catch {
            try Task.checkCancellation()
            place = old
            place.trouble = "\(error)"
        }
        try await store.changeIfNeeded { [place, finds] in try $0.privacy.advance(old, to: place, finds: finds) }
    }

    private func read(_ place: inout PrivacyPlace) async throws -> [PrivacyFinds] {
        var reader = try await PlaceReader(place, subjects, showsHits: false, in: cluster, store)
        guard let partitionCount = try await cluster.topics.partitionCount(of: place) else {
            place.end(at: clock.now, because: .deleted)
            return []
        }
        let (before, end) = (place, clock.end(of: .privacySlice))
        var finds: [PrivacyFinds] = []
        // At least one step, so that a slow look-up cannot keep the scan from moving.
        var hasTime = true
        while hasTime, place.cursor.partition < partitionCount {
            let index = place.cursor.partition
            var rest = place.cursor.rest.map { Offset($0.lowerBound)..<Offset($0.upperBound) }
            if rest == nil { rest = try await reader.offsets(of: index) }
            var scan = PartitionScan(reader.partition(index), rest ?? .zero..<Offset.zero, isBackward: false, count: 1)
            while hasTime, !scan.rest.isEmpty {
                let progress = try await reader.step(&scan).progress
                place.add(progress, of: index)
                if request.action == .export, !progress.hits.isEmpty, place.foundCount <= Self.exportedCountMax {
                    finds.append(PrivacyFinds(progress.hits.map(\.offset.rawValue), in: place, partition: index))
                }
                hasTime = clock.uptime < end && finds.reduce(0) { $0 + 20 + $1.offsets.count } < Self.findCountMax
            }
            place.cursor.rest = scan.rest.isEmpty ? nil : scan.rest.lowerBound.rawValue..<scan.rest.upperBound.rawValue
            if scan.rest.isEmpty { place.cursor.partition += 1 }
            hasTime = hasTime && clock.uptime < end
        }
        // Fetches go by name, so what they have brought counts only if the topic is still the same.
        guard let lastCount = try await cluster.topics.partitionCount(of: place) else {
            place = before
            place.end(at: clock.now, because: .deleted)
            return []
        }
        if request.action == .export, place.foundCount > Self.exportedCountMax { place.obstacle = .tooManyRecords }
        place.trouble = nil
        if place.cursor.partition >= lastCount { place.endScan(of: request.action, at: clock.now) }
        return finds
    }
}

extension PrivacyPlace {
    fileprivate mutating func add(_ progress: SubjectSieve.Progress, of partition: Int32) {
        readCount += progress.readCount
        unreadCount += progress.unreadCount
        foundCount += Int64(progress.hits.count)
        for subject in progress.hits.flatMap(\.subjects) { found.insert(subject) }
        possibleCount += progress.possibleCount
        possible.formUnion(progress.possible)
        firstPossible = firstPossible ?? progress.firstPossible.map { "partition \(partition), offset \($0)" }
        hasForeignLetters = hasForeignLetters || progress.hasForeignLetters
    }
}

extension PrivacyPlace.Obstacle {
    static let deleted = Self("it was deleted while the request ran", remedy: "repeat the request")
    fileprivate static let tooManyRecords = Self(
        "it has more than a million records of these people, and the export has only the first",
        remedy: "make one request for fewer people")
}
