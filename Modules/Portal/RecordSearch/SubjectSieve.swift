// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import RecordPrivacy
package import SchemaRegistry
package import Text

/// Finds the records of a list of people, of whom it knows only keyed hashes.
///
/// A record is a *hit* if the place where its topic names people has one of them, as an erasure reads it. A dead
/// letter is read like the topic that its header names. A person's name anywhere else in a record, or in other letter
/// case, makes it only *possible*: 4711 may be an amount, and `aB` another id than `Ab`.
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
        /// The topics whose dead letters are among the hits.
        package var letterOrigins: Set<String> = []
        package var need: Need?

        package init(rest: Range<Offset>) { self.rest = rest }
    }

    /// What one record has.
    private struct Finding {
        var subjects: [Int] = []
        var isHit = false
        var isComplete = false
    }

    /// Producers can write any header. Letters of further origins are searched.
    private static let originCountMax = 2_000
    /// Among the readers by origin, that of any record's key. No topic has this name.
    private static let keyReaderName = " "

    private let people: SubjectIndex
    private let stamps: SubjectStamps
    private let holdsLetters: Bool
    /// By origin, and under nil for the topic itself. A topic that does not say where it names people has nil.
    private var namings: [String?: Naming?]
    private var schemas = RecordSchemas()
    private var encrypted: [SchemaTag: EncryptedFields] = [:]
    package var showsHits = false
    /// Whether a searched record with an encrypted field counts as not looked at. Its other fields are searched anyway.
    package var doubtsEncryptedFields = true

    /// - Parameter holdsLetters: Whether the topic is for dead letters, so that `naming` does not apply to those.
    package init(_ people: SubjectIndex, naming: Naming?, holdsLetters: Bool, stamps: SubjectStamps = SubjectStamps()) {
        (self.people, self.holdsLetters, namings) = (people, holdsLetters, [nil: naming])
        self.stamps = people.hasDigests ? stamps : SubjectStamps()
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
        var next = Finding()
        var document: JSONValue?
        if slices.headerCount <= RecordSieve.headerCountMax {
            let record = slices.shared
            do throws(Need) {
                next = try find(in: record, &progress, &readers, budget)
                if showsHits, next.isHit {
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
        } else if next.isHit {
            progress.hits.append(Hit(offset: slices.offset, subjects: next.subjects, document: document))
            progress.hitByteCount += showsHits ? slices.byteCount : 0
        } else {
            for subject in next.subjects { progress.possible.insert(subject) }
            progress.possibleCount += 1
            progress.firstPossible = progress.firstPossible ?? slices.offset
        }
        return true
    }

    private func find(
        in record: Record, _ progress: inout Progress, _ readers: inout [String?: SubjectReader], _ budget: WorkBudget
    ) throws(Need) -> Finding {
        let origin = try origin(of: record)
        let (own, letters) = (namings[nil] ?? nil, namings[origin] ?? nil)
        if holdsLetters, letters?.source != own?.source { progress.hasForeignLetters = true }
        var (finding, named, isNamed) = (Finding(isComplete: true), [SharedBytes](), false)
        for topic in origin == nil || holdsLetters ? [origin] : [nil, origin] {
            guard let naming = namings[topic] ?? nil else { continue }
            let reader = readers[topic] ?? reader(naming)
            readers[topic] = reader
            let (reading, isComplete) = try read(record, with: reader)
            if case let subjects = people.named(by: reading.subjects, digests: reading.digests), !subjects.isEmpty {
                if let topic { progress.letterOrigins.insert(topic) }
                return Finding(subjects: subjects, isHit: true, isComplete: true)
            }
            named += reading.subjects
            finding.isComplete = finding.isComplete && isComplete
            isNamed = isNamed || !naming.isInherited
        }
        try requireSchemas(of: record)
        let keys = readers[Self.keyReaderName] ?? reader(Naming(.key))
        readers[Self.keyReaderName] = keys
        let words = RecordWords(schemas: schemas, budget: budget).all(of: record, keys: keys)
        let elsewhere =
            isNamed ? people.mentioned(in: words.candidates) : people.named(ignoringCaseBy: words.candidates)
        let stamped = people.named(by: [], digests: record.headers.compactMap { stamps.digest(in: $0.value) })
        finding.subjects = Set(people.named(ignoringCaseBy: named) + elsewhere + stamped).sorted()
        // A record that says whom it is about has been looked at, also if its other parts cannot be decoded.
        if !isNamed, !words.isComplete || hasEncryptedFields(record) || budget.refusal != nil {
            finding.isComplete = false
        }
        return finding
    }

    /// Nil unless the record is a dead letter.
    private func origin(of record: Record) throws(Need) -> String? {
        guard let bytes = record.headers.first(where: { OriginHeader.matches($0.key) })?.value else { return nil }
        let origin = String(decoding: bytes.array.prefix(256), as: UTF8.self)
        guard namings.index(forKey: origin) != nil || namings.count > Self.originCountMax else { throw .origin(origin) }
        return origin
    }

    private func reader(_ naming: Naming) -> SubjectReader {
        SubjectReader(naming.source, versions: naming.versions, encrypted: encrypted) { [schemas] tag, _ in
            schemas.schema(tag)
        }
    }

    private func read(_ record: Record, with reader: SubjectReader) throws(Need) -> (SubjectReader.Reading, Bool) {
        let reading = reader.read(record, opening: stamps)
        if case .missingSchema(let tag, let part)? = reading.gap, let missing = schemas.missing(tag, for: part) {
            throw .schema(missing)
        }
        let isSuspect = reading.lacksColumn && !people.named(by: reader.values(inRowOf: record)).isEmpty
        return (reading, reading.gap == nil && !isSuspect)
    }

    private func hasEncryptedFields(_ record: Record) -> Bool {
        doubtsEncryptedFields && !encrypted.isEmpty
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
