// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordSearch
internal import Settings
internal import Tenancy

/// Scans one place of a request for a moment, and stores how far it has come.
struct PlaceScan: SubjectService {
    let context: ServiceContext
    @Given var lakeService: LakeService
    let cluster: ClusterEnvironment
    let request: PrivacyRequest
    let subjects: PrivacySubjects

    /// Keeps the positions of one slice within one change of the rows.
    private static let findCountMax = 5_000
    /// About 10 MB of positions in the portal's rows.
    private static let exportedCountMax: Int64 = 1_000_000

    func slice(of old: PrivacyPlace) async throws {
        var (place, finds) = (old, [PrivacyFinds]())
        place.trouble = nil
        do {
            // What was read before a fetch has failed is kept, or a slow object store would never let the scan end.
            do { try await read(&place, &finds) } catch { place.trouble = "\(error)" }
            // Fetches go by name, so what they have brought counts only if the topic is still the same.
            if let partitionCount = try await cluster.topics.partitionCount(of: old) {
                if place.cursor.partition >= partitionCount {
                    if request.action == .erase { try await declareOrigins(of: &place) }
                    place.endScan(of: request.action, at: clock.now)
                }
            } else {
                (place, finds) = (old, [])
                place.end(at: clock.now, because: .deleted)
            }
        } catch {
            (place, finds) = (old, [])
            place.trouble = "\(error)"
        }
        try Task.checkCancellation()
        try await store.changeIfNeeded { [place, finds] in try $0.privacy.advance(old, to: place, finds: finds) }
    }

    /// Makes a topic a copy of the topics whose dead letters it still has. The brokers do that when a letter is
    /// produced, but not for an earlier release's letter, nor for a producer that may not read the origin.
    private func declareOrigins(of place: inout PrivacyPlace) async throws {
        guard let origins = place.letterOrigins,
            let settings = try await cluster.topics.sightings(of: [place.topic])[place.topic]?.settings
        else { return }
        let known = CopyOrigin.list(settings[CopyOrigin.settingName]).map(\.topic) + [place.topic]
        let missing = origins.filter { !known.contains($0) }.map { CopyOrigin(.headers, of: $0) }
        guard !missing.isEmpty else { return }
        let addition = [CopyOrigin.settingName: CopyOrigin.text(of: missing)]
        if let refusal = try await cluster.protection.add([(place.topic, addition)])[place.topic] {
            place.obstacle = .init(
                "it has dead letters of \(missing[0].topic), and cannot become a copy of that topic: \(refusal)",
                remedy: "remove that cause or trim the topic, and repeat the request")
        } else {
            place.hasNewOrigin = true
        }
    }

    private func read(_ place: inout PrivacyPlace, _ finds: inout [PrivacyFinds]) async throws {
        guard let partitionCount = try await cluster.topics.partitionCount(of: place) else { return }
        var reader = try await PlaceReader(place, subjects, showsHits: false, in: cluster, store)
        let end = clock.end(of: .privacySlice)
        var current: PartitionScan?
        while place.cursor.partition < partitionCount {
            let index = place.cursor.partition
            var scan = if let current { current } else { try await begin(at: place.cursor, reader) }
            if !scan.rest.isEmpty {
                let progress = try await reader.step(&scan).progress
                place.add(progress, of: index)
                if request.action == .export, place.foundCount > Self.exportedCountMax {
                    place.obstacle = .tooManyRecords
                } else if request.action == .export, !progress.hits.isEmpty {
                    finds.append(PrivacyFinds(progress.hits.map(\.offset.rawValue), in: place, partition: index))
                }
            }
            current = scan.rest.isEmpty ? nil : scan
            place.cursor.rest = current.map { $0.rest.lowerBound.rawValue..<$0.rest.upperBound.rawValue }
            if current == nil { place.cursor.partition += 1 }
            // A row takes as much room as 20 positions.
            guard clock.uptime < end, finds.reduce(0, { $0 + 20 + $1.offsets.count }) < Self.findCountMax else {
                return
            }
        }
    }

    private func begin(at cursor: PrivacyPlace.Cursor, _ reader: PlaceReader) async throws -> PartitionScan {
        let rest =
            if let rest = cursor.rest {
                Offset(rest.lowerBound)..<Offset(rest.upperBound)
            } else {
                try await reader.offsets(of: cursor.partition)
            }
        return PartitionScan(reader.partition(cursor.partition), rest, isBackward: false, count: 1)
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
        if !progress.letterOrigins.isEmpty {
            letterOrigins = progress.letterOrigins.union(letterOrigins ?? []).sorted()
        }
    }
}

extension PrivacyPlace.Obstacle {
    static let deleted = Self("it was deleted while the request ran", remedy: "repeat the request")
    fileprivate static let tooManyRecords = Self(
        "it has more than a million records of these people, and the export has only the first",
        remedy: "make one request for fewer people")
}
