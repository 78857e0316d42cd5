// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
package import Text

/// Finds the records of a list of people, of whom it knows only keyed hashes.
///
/// A record is a *hit* if the place where its topic names people has one of them, as an erasure reads it. Where no
/// such place is known, a person's name anywhere in the record makes it only *possible*: 4711 may be an amount.
package struct SubjectSieve: Sendable {
    /// How the records of one topic name people.
    package struct Naming: Sendable {
        package var source: SubjectReader.Source
        /// The versions of the topic's schemas, which tell the other names of a field.
        package var versions: [ParsedSchema]
        /// Whether `source` is only known to hold for the topic's origin, so that a record that is no hit is searched.
        package var isInherited: Bool

        package init(_ source: SubjectReader.Source, versions: [ParsedSchema] = [], isInherited: Bool = false) {
            (self.source, self.versions, self.isInherited) = (source, versions, isInherited)
        }
    }

    /// What the caller has to look up before the sieve can go on.
    package enum Need: Error, Equatable, Sendable {
        case schema(RecordSchemas.Missing)
        /// The topic that a dead letter comes from.
        case origin(String)
    }

    package struct Hit: Sendable {
        package var offset: Offset
        /// Indexes into the list.
        package var subjects: [Int]
        /// Nil unless the sieve `showsHits`.
        package var document: JSONValue?
    }

    package struct Progress: Sendable {
        /// The offsets that have not been looked at.
        package var rest: Range<Offset>
        package var hits: [Hit] = []
        package var hitByteCount = 0
        package var possible = SubjectSet()
        package var possibleCount: Int64 = 0
        package var firstPossible: Offset?
        package var readCount: Int64 = 0
        /// Those among the records read that are no hit, and could not be decoded.
        package var unreadCount: Int64 = 0
        /// Whether a dead letter names people otherwise than the topic that holds it.
        package var hasForeignLetters = false
        package var need: Need?

        package init(rest: Range<Offset>) { self.rest = rest }
    }

    /// The headers by which an erasure tells the origin of a dead letter.
    private static let originHeaders = [SharedBytes("myelin.dead.letter.topic"), SharedBytes("__dlq.errors.topic")]
    /// Producers can write any header. Letters of further origins are searched.
    private static let originCountMax = 2_000

    private let key: UInt128
    private let indexes: [UInt128: [Int]]
    private let holdsLetters: Bool
    /// By origin, and under nil for the topic itself. A topic that does not say where it names people has nil.
    private var namings: [String?: Naming?]
    private var schemas = RecordSchemas()
    private var encrypted: [SchemaTag: EncryptedFields] = [:]
    package var showsHits = false

    package init(key: UInt128, hashes: [UInt128], naming: Naming?, holdsLetters: Bool) {
        (self.key, self.holdsLetters, namings) = (key, holdsLetters, [nil: naming])
        indexes = Dictionary(grouping: hashes.indices) { hashes[$0] }
    }

    package mutating func note(
        _ schema: ParsedSchema?, encrypting fields: EncryptedFields? = nil, for missing: RecordSchemas.Missing
    ) {
        encrypted[missing.tag] = fields
        schemas.note(schema, for: missing)
    }

    package mutating func note(_ naming: Naming?, ofOrigin origin: String) { namings[origin] = .some(naming) }

    /// Looks at the records of `progress.rest`, until none is left, something is needed or `isEnough` says so.
    ///
    /// - Parameters:
    ///   - batches: All batches with records at these offsets, ascending.
    ///   - budget: Holds for each record anew. If it is interrupted, the record stays in the rest.
    package func sift(
        _ batches: [Batch], _ progress: inout Progress, budget: WorkBudget = WorkBudget(.record),
        isEnough: (Progress) -> Bool = { _ in false }
    ) {
        let decompressor = Decompressor()
        var readers: [String?: SubjectReader] = [:]
        let end = progress.rest.upperBound
        progress.need = nil
        defer { budget.renew() }
        for batch in batches where progress.rest.overlaps(batch.header.baseOffset..<batch.header.nextOffset) {
            do {
                let records = try RecordSlices.records(of: batch, decompressor)
                for (index, position) in try RecordSlices.positions(in: records).enumerated() {
                    let slices = try RecordSlices(at: position, in: records, of: batch.header)
                    guard progress.rest.contains(slices.offset) else { continue }
                    budget.renew()
                    guard take(slices, &progress, &readers, budget) else { return }
                    progress.rest = slices.offset.next..<end
                    let isTimeToAsk = slices.byteCount > 4_096 || index % 64 == 63
                    if isTimeToAsk, isEnough(progress) { return }
                }
            } catch {
                progress.readCount += Int64(batch.header.recordCount)
                progress.unreadCount += Int64(batch.header.recordCount)
            }
            progress.rest = min(batch.header.nextOffset, end)..<end
            if isEnough(progress) { return }
        }
        progress.rest = end..<end
    }

    /// - Returns: False if the record has to be looked at again.
    private func take(
        _ slices: RecordSlices, _ progress: inout Progress, _ readers: inout [String?: SubjectReader],
        _ budget: WorkBudget
    ) -> Bool {
        var next = (subjects: [Int](), isNamed: false, isComplete: false)
        var document: JSONValue?
        if slices.headerCount <= RecordSieve.headerCountMax {
            let record = slices.shared
            do throws(Need) {
                let origin = try origin(of: record)
                let naming = namings[origin] ?? nil
                if naming?.source != (namings[nil] ?? nil)?.source { progress.hasForeignLetters = true }
                let reader = readers[origin] ?? reader(naming ?? Naming(.key))
                readers[origin] = reader
                next.isComplete = true
                if naming != nil {
                    let (candidates, isComplete) = try read(record, with: reader)
                    next = (subjects(among: candidates), true, isComplete)
                }
                if next.subjects.isEmpty, naming?.isInherited != false {
                    try requireSchemas(of: record)
                    let keys = naming == nil || naming?.source == .key ? reader : self.reader(Naming(.key))
                    let words = RecordWords(schemas: schemas, budget: budget).all(of: record, keys: keys)
                    let isSearched = words.isComplete && !hasEncryptedFields(record)
                    next = (subjects(among: words.candidates), false, next.isComplete && isSearched)
                }
                if budget.refusal != nil { next.isComplete = false }
                if showsHits, next.isNamed, !next.subjects.isEmpty {
                    try requireSchemas(of: record)
                    var shown = slices
                    shown.hideConnectorSettings()
                    document = RecordWords(schemas: schemas, budget: budget).document(of: shown.shared)
                }
            } catch {
                progress.need = error
                return false
            }
        }
        guard budget.refusal?.isPermanent != false else { return false }
        progress.readCount += 1
        if next.subjects.isEmpty {
            if !next.isComplete { progress.unreadCount += 1 }
        } else if next.isNamed {
            progress.hits.append(Hit(offset: slices.offset, subjects: next.subjects, document: document))
            progress.hitByteCount += showsHits ? slices.byteCount : 0
        } else {
            for subject in next.subjects { progress.possible.insert(subject) }
            progress.possibleCount += 1
            progress.firstPossible = progress.firstPossible ?? slices.offset
        }
        return true
    }

    private func subjects(among candidates: [SharedBytes]) -> [Int] {
        Set(candidates.flatMap { indexes[SubjectHash.hash(of: $0, under: key)] ?? [] }).sorted()
    }

    /// Nil unless the record is a dead letter.
    private func origin(of record: Record) throws(Need) -> String? {
        guard holdsLetters, let bytes = record.headers.first(where: { Self.originHeaders.contains($0.key) })?.value
        else { return nil }
        let origin = String(decoding: bytes.array.prefix(256), as: UTF8.self)
        guard namings.index(forKey: origin) != nil || namings.count > Self.originCountMax else { throw .origin(origin) }
        return origin
    }

    private func reader(_ naming: Naming) -> SubjectReader {
        SubjectReader(naming.source, versions: naming.versions, encrypted: encrypted) { [schemas] tag, _ in
            schemas.schema(tag)
        }
    }

    private func read(_ record: Record, with reader: SubjectReader) throws(Need) -> ([SharedBytes], Bool) {
        let reading = reader.read(record)
        if case .missingSchema(let tag, let part)? = reading.gap, let missing = schemas.missing(tag, for: part) {
            throw .schema(missing)
        }
        let isSuspect = reading.lacksColumn && !subjects(among: reader.values(inRowOf: record)).isEmpty
        return (reading.subjects, reading.gap == nil && !isSuspect)
    }

    private func hasEncryptedFields(_ record: Record) -> Bool {
        !encrypted.isEmpty
            && [(RecordPart.key, record.key), (.value, record.value)].contains { part, bytes in
                RecordSchemas.tag(of: part, bytes, headers: record.headers).flatMap { encrypted[$0] } != nil
            }
    }

    private func requireSchemas(of record: Record) throws(Need) {
        for (part, bytes) in [(RecordPart.key, record.key), (.value, record.value)] {
            let tag = RecordSchemas.tag(of: part, bytes, headers: record.headers)
            if let missing = tag.flatMap({ schemas.missing($0, for: part) }) { throw .schema(missing) }
        }
    }
}
