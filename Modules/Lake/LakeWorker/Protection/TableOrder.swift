// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import DerivedProtection
internal import FoundationEssentials
package import Iceberg
package import LakeRows
internal import LakeTail
package import Primitives
internal import RecordPrivacy
package import SchemaRegistry
internal import Settings
package import Tenancy
internal import Text

/// An erasure order, as far as it concerns one table. It decides about rows as `ErasureRule` does about records.
///
/// - SeeAlso: docs/contributing/formats/erasures.md
package struct TableOrder {
    package enum Decision: Equatable {
        case keep
        /// With the subjects' positions in the order's list.
        case erase([Int])
        /// The row does not tell. The brokers have read its record, if the topic still had it.
        case askTopic
    }

    /// How an order reads rows.
    package struct Reading: Hashable {
        let fields: [String]
        let decodes, hasDigests: Bool
        let stampSecrets: [UInt128]
    }

    private struct Document: Decodable {
        struct Topic: Decodable {
            let name, id: String
            let ends: [Int64]
            let knownEnds: [Int64]?
            let lettersOf: [String]
            let subjectField: String?
            let isDerived: Bool?
            let erasedKeys: String?
        }

        let version: Int
        let id, subjectField, key: String
        let hashes: [String]
        let digests, lowercaseHashes, stampSecrets: String?
        let topics: [Topic]
        let orderedAt: Int64
        let rootTime: Int64?
    }

    package let id: String
    /// Orders with the same `reading` can share one sieve.
    package let reading: Reading
    private let topic: Document.Topic
    private let cutoff: Timestamp
    private let isOriginal: Bool
    private let people: SubjectIndex
    /// By partition and by the hash of a key, the offset up to which the key's rows are removed.
    private let erasedKeys: [Int: [UInt128: Offset]]
    /// The partitions and offsets of `erasedKeys`.
    private let erasedPlaces: [Int: Set<Offset>]
    /// The same keys by their `_key_hash`, which a row keeps when a mask changes its key.
    private var maskedKeys: [Int: [String: Offset]] = [:]

    /// Throws for an order that this release cannot read, or that is not about the topic.
    package init(_ text: String, for topicID: TopicID) throws {
        let document = try JSONDecoder().decode(Document.self, from: Data(text.utf8))
        let numbers = ([document.key] + document.hashes).compactMap { UInt128($0, radix: 16) }
        guard (1...2).contains(document.version), numbers.count == document.hashes.count + 1,
            let topic = document.topics.first(where: { $0.id == "\(topicID)" })
        else { throw TablePause(cause: "erasure", reason: "An erasure needs a lake worker of a later release.") }
        (id, self.topic, cutoff) = (document.id, topic, Timestamp(document.rootTime ?? document.orderedAt))
        isOriginal = cutoff.rawValue == document.orderedAt
        func list(_ base64: String?) -> [UInt128] {
            base64.flatMap(Base64.decode).flatMap { SubjectHash.numbers(in: SharedBytes($0)) } ?? []
        }
        people = SubjectIndex(
            key: numbers[0], hashes: Array(numbers.dropFirst()), digestHashes: list(document.digests),
            lowercaseHashes: list(document.lowercaseHashes))
        let keys = topic.erasedKeys.flatMap(Base64.decode).flatMap { ErasedKey.list(in: SharedBytes($0)) } ?? []
        erasedKeys = Dictionary(grouping: keys) { Int($0.partition.rawValue) }
            .mapValues { $0.offsets(in: $0[0].partition) }
        erasedPlaces = erasedKeys.mapValues { Set($0.values) }
        let fields = [topic.isDerived == true ? nil : document.subjectField, topic.subjectField].compactMap(\.self)
        reading = Reading(
            fields: Set(fields).sorted(), decodes: document.version > 1, hasDigests: people.hasDigests,
            stampSecrets: people.hasDigests ? list(document.stampSecrets) : [])
    }

    package func sieve(_ registry: RegistryImage, masked: MaskedRows, secret: UInt128?) -> RowSieve {
        let sources = reading.fields.compactMap {
            SubjectReader.Source(ErasureSubject.read($0) ?? .unnamed, of: topic.name)
        }
        return RowSieve(
            sources, of: topic.name, registry, decodes: reading.decodes, masked: masked,
            secret: reading.hasDigests ? secret : nil, stamps: SubjectStamps(secrets: reading.stampSecrets))
    }

    var hasErasedKeys: Bool { !erasedKeys.isEmpty }

    /// Learns the `_key_hash` of an erased key from the row of its erased record.
    package mutating func noteKey(of row: StoredRow) {
        guard erasedPlaces[row.partition]?.contains(row.offset) == true, let hash = row.keyHash else { return }
        maskedKeys[row.partition, default: [:]][hash] = row.offset
    }

    /// Whether the brokers have erased this or a later record of the row's key from a compacted topic.
    private func hasErasedKey(_ row: StoredRow) -> Bool {
        guard let offsets = erasedKeys[row.partition] else { return false }
        let offset =
            row.key.flatMap { offsets[SubjectHash.hash(of: $0, under: people.key)] }
            ?? row.keyHash.flatMap { maskedKeys[row.partition]?[$0] }
        return offset.map { row.offset <= $0 } ?? false
    }

    /// Whether a key that is one of the subjects has become the name of a column, which outlasts the rows.
    package func namesColumn(of schema: IcebergSchema) -> Bool {
        !people.named(ignoringCaseBy: OwnColumn.inferredNames(in: schema).map { SharedBytes($0) }).isEmpty
    }

    /// - Parameter isReplay: Whether the order had ended before, so that its subjects may have come back since.
    package func decide(
        _ row: StoredRow, _ found: RowSieve.Reading, lost: LostRows = LostRows(), isReplay: Bool = false
    ) -> Decision {
        // The ends are those of the log at the time of the order, which a later loss has given to other records.
        let isOfLaterLog = isReplay && lost.hasLoss(in: row.partition, before: row.generation, after: cutoff)
        func isBelow(_ ends: [Int64]) -> Bool {
            !isOfLaterLog && ends.indices.contains(row.partition) && row.offset.rawValue < ends[row.partition]
        }
        // The ends do not bound a lost row. It is later than an order only by a timestamp that can be true.
        let loss = lost.range(ofGeneration: row.generation, partition: row.partition, offset: row.offset)
        let isEarlier = row.timestamp <= cutoff || loss.map { isOriginal && !isReplay || row.timestamp > $0.at } == true
        let isBelowEnd = isBelow(topic.ends) || loss != nil && isEarlier
        guard isBelowEnd || isEarlier else { return .keep }
        let origins = topic.lettersOf.isEmpty ? [] : row.headerValues(named: OriginHeader.names)
        let isReached = topic.lettersOf.isEmpty || origins.contains(where: topic.lettersOf.contains)
        // A mask may have emptied the header that named the origin.
        let mayBeReached = isReached || origins.contains("")
        let subjects = people.named(in: found)
        // A table can have earlier rows beyond the order's ends, which a failover or a restore has cut.
        if isEarlier || isBelow(topic.knownEnds ?? topic.ends) {
            if !subjects.isEmpty, isReached { return .erase(subjects) }
            if hasErasedKey(row) { return .erase([]) }
        }
        guard mayBeReached || origins.isEmpty else { return .keep }
        let isUnread = reading.fields.isEmpty || found.isBlind && mayBeReached
        let isPossible = !subjects.isEmpty || !people.named(ignoringCaseBy: found.subjects + found.words).isEmpty
        return isBelowEnd && (isUnread || isPossible) ? .askTopic : .keep
    }
}

extension Admin.ErasureConfirmRequest {
    /// - Parameters:
    ///   - unreadCount: The rows of which nothing tells whether they are the subjects'.
    ///   - strays: The names of the table's `StrayFolders`.
    ///   - namesColumn: See `TableOrder.namesColumn`.
    init(
        _ order: String, by head: LakeHead, unreadCount: Int64, strays: [String], namesColumn: Bool,
        _ remains: Remains?
    ) {
        self.init(
            order, byTable: head.copyName, uuid: head.id, head.custody.tallies[order] ?? .init(),
            scannedCount: head.recordCount, unreadCount: unreadCount, strays: strays, namesColumn: namesColumn, remains)
    }

    init(
        _ order: String, byTable name: String, uuid: String, _ tally: LakeCustody.Tally, scannedCount: Int64 = 0,
        unreadCount: Int64 = 0, strays: [String] = [], namesColumn: Bool = false, _ remains: Remains?
    ) {
        self.init(table: name)
        id = order
        readsUntaggedRecords = true
        (erasure.id, erasure.stage) = (uuid, .certified)
        var (place, finding) = (Admin.ErasedPlace(), Admin.ErasureFinding())
        (place.kind, place.topic, place.erasedRecordCount) = ("table", name, tally.erasedCount)
        (place.scannedRecordCount, place.unreadRecordCount) = (scannedCount, unreadCount)
        (finding.topic, finding.foundBitmap) = (name, SharedBytes(tally.found.bitmap))
        (erasure.places, erasure.findings) = ([place], [finding])
        var checks = [Admin.Check("rows", compared: 1, of: 1, "tables")]
        if unreadCount > 0 {
            let reason = "the rows of the table \(name) that do not tell whom they are about, and that its topic "
            checks[0] = Admin.Check(
                "rows", unknownBecause: reason + "no longer has: \(unreadCount)",
                remedy: "Rebuild the table, which drops all that its topic no longer has, and repeat the order.")
        }
        if let remains {
            let problem = "the deleted files of the table \(name): \(remains.reason)"
            let remedy = "Let the lake's credentials list and delete old versions, and repeat the order."
            checks.append(
                remains.isCertain && tally.erasedCount > 0
                    ? Admin.Check(
                        "versions", compared: 1, of: 1, "", flaws: [.init("versions", problem, remedy: remedy)])
                    : Admin.Check("versions", unknownBecause: problem, remedy: remedy))
        }
        if namesColumn {
            checks.append(
                Admin.Check(
                    "columns", unknownBecause: "a column of the table \(name), which is named after a subject",
                    remedy: "Mask the object that has people as its keys, or rebuild the table. Then repeat the order.")
            )
        }
        if let stray = strays.first {
            checks.append(
                Admin.Check(
                    "folders", unknownBecause: "the former table \(stray), which no lake worker has erased",
                    remedy: "Follow 'myelin doctor tables' for each former table, and repeat the order."))
        }
        erasure.verdict = Admin.Verdict(checks)
    }
}
