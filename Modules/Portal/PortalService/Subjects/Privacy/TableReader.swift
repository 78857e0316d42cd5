// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import DuckDBProcess
internal import Iceberg
internal import LakeFiles
internal import LakeRows
internal import MaskedReading
internal import Primitives
internal import RecordPrivacy
internal import SchemaRegistry
internal import ServiceSettings
internal import Settings
internal import Synchronization
internal import Tenancy
internal import Text

/// What one file of a table has.
struct TableFindings: Sendable {
    var found = SubjectSet(), possible = SubjectSet()
    var readCount: Int64 = 0, foundCount: Int64 = 0, possibleCount: Int64 = 0, unreadCount: Int64 = 0
    var firstPossible: String?
    /// The lines of an export.
    var lines: [UInt8] = []
}

/// Reads the rows of an Iceberg table for a privacy request, whether or not the table is served.
struct TableReader {
    private let place: PrivacyPlace
    private let access: LakeAccess
    private let people: SubjectIndex
    private let sieve: RowSieve
    /// Nil if the table has no commit yet.
    let table: IcebergTable?
    /// By partition, the offset from which the topic has every record, and so answers for the rows that cannot.
    private let starts: [Offset]
    /// The topic does not answer for these.
    private let lost: LostRows

    /// Throws `.notFound` if the table is gone.
    init(_ place: PrivacyPlace, _ subjects: PrivacySubjects, _ context: ServiceContext, _ lakeService: LakeService)
        async throws
    {
        let (cluster, topic) = (try context.environment(place.environment), place.tableOf ?? "")
        let entry = try await context.store.read { try $0.lake.entry(OwnedTopic.id(place.environment, topic)) }
        guard let entry, case let head = entry.head, head.copyName == place.topic else {
            throw TenancyRefusal.notFound("table", name: place.topic)
        }
        guard !head.custody[owes: .fork], !head.custody[owes: .history], !head.custody[owes: .replay] else {
            throw TenancyRefusal.conflict(.busy, "a lake worker has yet to move the table to its new folder")
        }
        let sources: [SubjectReader.Source] =
            switch ErasureSubject.read(place.field) ?? .unnamed {
            case .unnamed: []
            case .key: [.key(of: topic)]
            case .header(let name): [.header(name)]
            case .field(let path): [.field(path)]
            }
        let (masking, access) = (TopicMasking(of: topic, cluster.registryCopy), try lakeService.requireAccess())
        try await masking.refresh()
        self.place = place
        self.access = access
        people = try subjects.index()
        let (secret, stampSecret) = try await context.store.read {
            (try $0.lake.secret(of: entry.table), try $0.derivedLineage.stampSecret())
        }
        sieve = RowSieve(
            sources, of: topic, masking.registry ?? RegistryImage(),
            masked: MaskedRows(wasMasked: head.custody.wasMasked, areMarked: head.custody.marksMaskedRows == true),
            secret: people.hasDigests ? secret : nil,
            stamps: SubjectStamps(secret: people.hasDigests ? stampSecret : nil))
        let partitions = try await cluster.admin.describeTopic(topic).partitions
        starts = head.custody.wasCompacted ? [] : partitions.map { $0.error == nil ? $0.logStartOffset : Offset(.max) }
        table =
            if let file = head.metadataFile { try await access.files.table(at: access.files.url(of: file)) } else {
                nil
            }
        guard let lost = LostRows(summary: table?.summary ?? [:]) else {
            throw TenancyRefusal.conflict(.busy, "the table's snapshot has no valid offsets")
        }
        self.lost = lost
    }

    func read(_ file: DataFile, showsHits: Bool) async throws -> TableFindings {
        guard let schema = table?.metadata.schema else { return TableFindings() }
        let copy = try await UnnamedFile(access.files.read(file), in: access.cacheFolder)
        let parquet = ParquetFiles(
            try DuckDB(setting: access.settings[.duckDBPath]), in: access.cacheFolder,
            memoryBytes: access.settings[.lakeMemoryBytes],
            timeoutMilliseconds: 600_000)
        let layout = RowLayout(schema)
        let findings = Mutex(TableFindings())
        try await parquet.scan([copy], schema: schema, columns: layout.allIDs) { line in
            findings.withLock { add(StoredRow(line, in: layout), showsHits: showsHits, to: &$0) }
        }
        return findings.withLock { $0 }
    }

    private func add(_ row: StoredRow, showsHits: Bool, to findings: inout TableFindings) {
        let reading = sieve.read(row)
        let subjects = SubjectSet(people.named(in: reading))
        findings.readCount += 1
        if !subjects.isEmpty {
            findings.found.formUnion(subjects)
            findings.foundCount += 1
            guard showsHits else { return }
            let line: JSONValue = [
                "environment": .string(place.environment), "topic": .string(place.tableOf ?? ""),
                "table": .string(place.topic), "partition": JSONValue(row.partition),
                "offset": JSONValue(row.offset.rawValue),
                "subjects": .array(subjects.indexes.map { JSONValue($0 + 1) }),
                "row": row.document,
            ]
            return findings.lines += "\(line.text)\n".utf8
        }
        let isLost = lost.range(ofGeneration: row.generation, partition: row.partition, offset: row.offset) != nil
        guard isLost || !starts.indices.contains(row.partition) || row.offset < starts[row.partition] else { return }
        let mentioned = reading.words.isEmpty ? people.mentioned(in: sieve.words(in: row)) : []
        let possible = SubjectSet(people.named(ignoringCaseBy: reading.subjects + reading.words) + mentioned)
        if !possible.isEmpty {
            findings.possible.formUnion(possible)
            findings.possibleCount += 1
            findings.firstPossible = findings.firstPossible ?? "partition \(row.partition), offset \(row.offset)"
        } else if reading.isBlind {
            findings.unreadCount += 1
        }
    }

    /// Reads the table again, because its files are merged all the time.
    func export(to send: ([UInt8]) async throws -> Void) async throws {
        for file in table?.files ?? [] {
            let lines = try await read(file, showsHits: true).lines
            if !lines.isEmpty { try await send(lines) }
        }
    }
}

extension PlaceScan {
    /// Like `slice(of:)`, a day at a time: a row keeps its day when its file is merged.
    func slice(ofTable old: PrivacyPlace) async throws {
        var place = old
        place.trouble = nil
        do {
            let reader = try await TableReader(old, subjects, context, lakeService)
            let end = clock.end(of: .privacySlice)
            let files = (reader.table?.files ?? []).filter { old.cursor.rest?.contains(Int64($0.day)) ?? true }
            var days = Dictionary(grouping: files, by: \.day).sorted { $0.key > $1.key }
            while let (day, files) = days.popLast() {
                for file in files { place.add(try await reader.read(file, showsHits: false)) }
                place.cursor.rest = Int64(day + 1)..<Int64.max
                guard clock.uptime < end else { break }
            }
            if days.isEmpty { place.end(at: clock.now) }
        } catch TenancyRefusal.notFound {
            place.end(at: clock.now, because: .deleted)
        } catch {
            place = old
            place.trouble = "\(error)"
        }
        try Task.checkCancellation()
        // One row tells the export that the table has something.
        let finds =
            request.action == .export && !place.found.isEmpty ? [PrivacyFinds([0], in: place, partition: 0)] : []
        try await store.changeIfNeeded { [place] in try $0.privacy.advance(old, to: place, finds: finds) }
    }
}

extension PrivacyPlace {
    fileprivate mutating func add(_ findings: TableFindings) {
        found.formUnion(findings.found)
        possible.formUnion(findings.possible)
        (readCount, unreadCount) = (readCount + findings.readCount, unreadCount + findings.unreadCount)
        (foundCount, possibleCount) = (foundCount + findings.foundCount, possibleCount + findings.possibleCount)
        firstPossible = firstPossible ?? findings.firstPossible
    }
}
