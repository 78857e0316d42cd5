// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Text

/// One record on its way through the walks of the formats: it chooses the walk, and judges each value that they meet.
///
/// Masking and reading subjects differ only here. Both collect the values below the paths; masking also replaces them.
final class Inspection {
    /// What becomes of a string or of bytes.
    enum Outcome {
        case kept
        case blank
        /// It holds a document or a serialized record with masked fields.
        case changed(SharedBytes)
    }

    /// What a search reads.
    enum Search { case record, keyAndHeaders }

    /// A key or a value after its walk.
    struct Part {
        /// Nil if nothing has changed.
        var bytes: SharedBytes?
        /// The header that names its schema, without anything after the tag and the message's indexes.
        var header: SharedBytes?
    }

    static let keyHeader = SharedBytes(SchemaTag.keyHeader)
    static let valueHeader = SharedBytes(SchemaTag.valueHeader)
    /// How often a document in a string or in bytes may itself hold one. Anything deeper is blanked.
    static let embeddingCountMax = 4

    let plans: TopicPlans
    let budget = WorkBudget(.record)
    let isMasking: Bool
    var values = MaskedValues()
    /// Whether the caller needs `values`. A record with neither key nor headers is masked without them.
    private(set) var notesValues = true
    /// False for the value. In a key or a header, a visible field is blanked too if it repeats a masked value.
    var hidesRepeats = false
    /// Whether a bare value may be shown if it is harmless. That can be told only for a key, by the record's value.
    var weighsBareValues = false
    /// Whether the walk is in a key that loses only its masked fields.
    var showsKey = false
    /// Whether a value without a name has been blanked.
    private(set) var hasBlankedBareValue = false
    /// Whether a path has ended at something that need not be the subject, such as a record with two fields.
    private(set) var isInDoubt = false
    /// How many documents in strings are around the value at hand.
    var embeddingCount = 0
    /// Set if the masked record is only searched, and never shown.
    var search: Search?
    /// Set while a `MaskedView` marks a decoded value: the other names that its schema gives each field.
    var markingSynonyms: [String: [String]]?
    /// A schema that bytes within the record seem to name, and that the image lacks.
    private(set) var embeddedGap: SubjectReader.Gap?
    /// Whether the value is a CloudEvent in structured mode, and why its data could not be read.
    var isStructuredEvent = false
    var eventDataGap: SubjectReader.Gap?
    /// Whether the value is a change event that deletes its row.
    private(set) var deletesRow = false
    /// Whether the value is a database's row or a change of one, in any format.
    private(set) var isChange = false
    /// Nil if renamed columns are not looked for.
    var columnCheck: ColumnCheck?
    /// Of the last JSON document, if there is a `columnCheck`.
    private(set) var capturedRow: CapturedRow?
    /// Whether the record was refused because a masked column may have another name in it.
    var hasUnknownColumn = false
    /// Whether a connector has written the key, so that it stands for a row.
    var isAboutRow = false
    /// Whether a schema may have encrypted the subject's field. It outlasts `begin`, so the reader resets it.
    var hasMetEncryptedSubject = false
    /// Other ways to write the subjects in `values`, such as the number that a decimal's Base64 stands for.
    private(set) var spellings: [Scalar] = []

    init(_ plans: TopicPlans) { (self.plans, isMasking) = (plans, plans.purpose.isMasking) }

    /// Forgets the record before.
    func begin(notingValues: Bool, value: SharedBytes? = nil) {
        plans.trim()
        budget.renew()
        embeddedGap = nil
        isStructuredEvent = false
        eventDataGap = nil
        deletesRow = false
        isChange = false
        capturedRow = nil
        hasUnknownColumn = false
        isAboutRow = false
        if !spellings.isEmpty { spellings = [] }
        values.reset(for: value ?? .empty)
        (notesValues, hidesRepeats, weighsBareValues) = (notingValues, false, false)
        (showsKey, hasBlankedBareValue) = (false, false)
        (isInDoubt, plans.matcher.fit) = (false, .absent)
    }

    /// Notes that the walk is at several different things.
    func meetComposite(in state: PathState) {
        if state == .matched { isInDoubt = true }
    }

    /// Runs a look ahead below a complete path, of which nothing is remembered.
    func withoutNotes(_ look: () throws(DecodeError) -> Void) throws(DecodeError) {
        let before = (notesValues: notesValues, isInDoubt: isInDoubt)
        defer {
            notesValues = before.notesValues
            isInDoubt = before.isInDoubt
        }
        notesValues = false
        try look()
    }

    // MARK: Change events

    /// An envelope's own texts are compared with the masked values, also in a record without key and headers.
    func meetEnvelope() { notesValues = true }

    func meet(row: @autoclosure () -> CapturedRow?) {
        isChange = true
        if columnCheck != nil, embeddingCount == 0 { capturedRow = row() }
    }

    func meet(operation: UInt8) {
        if operation != UInt8(ascii: "t") { isChange = true }
        if operation == UInt8(ascii: "d"), embeddingCount == 0 { deletesRow = true }
    }

    /// Whether a text of the envelope must be blanked, because it holds a masked value.
    func isQuoted(in text: SharedBytes, at state: PathState) -> Bool {
        isMasking && state != .matched && values.isQuoted(in: text, budget)
    }

    func isQuoted(in text: String, at state: PathState) -> Bool {
        isMasking && values.mayBeQuoted(inTextOf: text.utf8.count, budget) && isQuoted(in: SharedBytes(text), at: state)
    }

    /// Whether a field of a key has what the value shows. Visible dates and decimals are noted in their stored form.
    @inline(__always)
    func isShown(_ stored: @autoclosure () -> Scalar, in state: PathState) -> Bool {
        hidesRepeats && state != .matched && state != .bare && values.isShown(stored(), budget)
    }

    func note(spelling: Scalar) {
        if isMasking { values.hide(spelling, budget) } else if budget.spend(bytes: 64) { spellings.append(spelling) }
    }

    // MARK: Keys and values

    /// The last header of the name counts, as in Confluent's Java deserializers.
    static func schemaHeader(for part: RecordPart, of record: Record) -> SharedBytes? {
        guard !record.headers.isEmpty else { return nil }
        let name = part == .key ? keyHeader : valueHeader
        return record.headers.last { $0.key == name }?.value
    }

    static func tag(leading bytes: SharedBytes) -> SchemaTag? {
        guard bytes.count >= 5, bytes[0] <= 1 else { return nil }
        guard bytes[0] == 1 else { return .id(SchemaID(bytes.loadBigEndian(at: 1) as Int32)) }
        return SchemaTag(leading: bytes.slice(from: 0, count: min(bytes.count, 17)).array)
    }

    /// Whether a key is more likely a binary number that happens to begin like a tag which no schema has. Registries
    /// count their ids from 1, and do not come near 2^24.
    static func isImplausible(_ tag: SchemaTag) -> Bool {
        if case .id(let id) = tag { !(1..<1 << 24).contains(id.rawValue) } else { false }
    }

    /// Walks a key or a value that names a schema.
    ///
    /// - Parameter header: The header that names the schema. With it, `content` has no tag.
    /// - Returns: Nil if there is neither a header nor a tag.
    func walk(
        tagged content: SharedBytes, header: SharedBytes?, as part: RecordPart, from state: PathState
    ) throws(SubjectReader.Gap) -> Part? {
        let tagged = header ?? content
        guard let tag = Self.tag(leading: tagged) else {
            guard header == nil else { throw .undecodable }
            return nil
        }
        let plan = try plans.plan(for: tag, of: part)
        var (prefixCount, result) = (tag.byteCount, Part())
        do throws(DecodeError) {
            switch plan {
            case .avro(let avro):
                var walk = AvroWalk(avro, content, from: header == nil ? prefixCount : 0, for: self)
                result.bytes = try walk.run(from: state)
            case .protobuf(let protobuf):
                let message = try protobuf.schema.message(indexedIn: tagged, at: &prefixCount)
                var walk = ProtobufWalk(protobuf, content, from: header == nil ? prefixCount : 0, for: self)
                result.bytes = try walk.run(message, from: state)
            case .json(let filler):
                let prefix = content.slice(from: 0, count: header == nil ? prefixCount : 0)
                let document = try JSONWalk(self).document(in: content.dropping(first: prefix.count))
                if let masked = try JSONWalk(self).pass(whole: document, in: state) {
                    guard let filled = filler.fill(masked, of: document, budget) else { throw .unreadable }
                    result.bytes = SharedBytes(joining: [prefix, SharedBytes(filled.text)])
                }
            }
        } catch { throw .undecodable }
        guard budget.refusal == nil else { throw .undecodable }
        if plans.encryptsSubject(tag, of: part) { hasMetEncryptedSubject = true }
        result.header = header?.slice(from: 0, count: prefixCount)
        return result
    }

    /// Walks a key or a value that names no schema: Connect's JSON, other JSON, or Protobuf of the latest version.
    ///
    /// - Returns: Nil if nothing changes.
    func walk(plain content: SharedBytes, as part: RecordPart, from state: PathState) throws(SubjectReader.Gap)
        -> SharedBytes?
    {
        let masked: SharedBytes?
        // Even a record that does not need the plan is masked by its tags.
        let latest = latestPlan(of: part)
        if search != nil, part == .value, latest == nil, embeddingCount == 0, plans.matcher.origin == .bare,
            let simple = SimpleJSONWalk.mask(content, for: self)
        {
            return simple
        }
        do throws(DecodeError) {
            if let walk = ConnectWalk(content, for: self) {
                masked = try walk.run(as: part, from: state)
            } else if let document = try? JSONWalk(self).document(in: content) {
                masked = try pass(document, as: part, latest, from: state).map { SharedBytes($0.text) }
            } else {
                guard case .protobuf(let plan)? = latest, let message = try? plan.schema.message([0]) else {
                    throw .unreadable
                }
                var walk = ProtobufWalk(plan, content, from: 0, for: self)
                walk.isSchemaAssumed = true
                masked = try walk.run(message, from: state)
            }
        } catch { throw .undecodable }
        guard budget.refusal == nil else { throw .undecodable }
        return masked
    }

    /// Whether a key or a value that names no schema may be Protobuf.
    func expectsProtobuf(in part: RecordPart) -> Bool {
        if case .protobuf? = latestPlan(of: part) { true } else { false }
    }

    private func latestPlan(of part: RecordPart) -> TopicPlans.Plan? {
        plans.latestTag(of: part).flatMap { try? plans.plan(for: $0, of: part) }
    }

    private func pass(_ document: JSONValue, as part: RecordPart, _ latest: TopicPlans.Plan?, from state: PathState)
        throws(DecodeError) -> JSONValue?
    {
        guard let masked = try JSONWalk(self).pass(whole: document, in: state) else { return nil }
        switch (masked, latest) {
        case (.hole, _) where part == .key: throw .unreadable
        case (.object, .json(let filler)?): return filler.fill(masked, of: document, budget) ?? masked.plain
        default: return masked.plain
        }
    }

    // MARK: Strings and numbers

    /// Whether the walk may leave out the conversion of a value whose form is costly, since only the value shows it.
    func isPlainlyVisible(_ state: PathState) -> Bool {
        state == .matched ? !notesValues : state != .bare && !hidesRepeats
    }

    /// Whether a value stays. One below a complete path does: the walk replaces the whole field at which the path ends.
    func keeps(_ scalar: Scalar, in state: PathState) -> Bool {
        if state == .matched {
            if notesValues { values.hide(scalar, budget) }
            return true
        }
        guard isMasking, !showsKey else { return true }
        let isKept: Bool
        if state == .bare {
            isKept = weighsBareValues && values.isHarmless(bareKey: scalar, budget)
            if !isKept { hasBlankedBareValue = true }
        } else if hidesRepeats {
            isKept = !values.isGivenAway(by: scalar, budget) || values.isShown(scalar, budget)
        } else {
            if notesValues { values.show(scalar) }
            return true
        }
        if !isKept, notesValues { values.hide(scalar, budget) }
        return isKept
    }

    /// `inspect(text:in:)` for a part of the key or value at hand, with a short way for the usual visible string.
    func inspect(_ place: Range<Int>, of bytes: SharedBytes, in state: PathState) throws(DecodeError) -> Outcome {
        guard state != .matched else {
            if notesValues { values.hide(.bytes(bytes[place]), budget) }
            return .kept
        }
        guard embeddingCount == 0, isPlainlyVisible(state), !JSONWalk.mayBeDocument(place, of: bytes) else {
            return try inspect(text: .bytes(bytes[place]), in: state)
        }
        if isMasking, notesValues { values.show(textAt: place) }
        return .kept
    }

    /// `keeps` for a string or bytes, which can hold a JSON document.
    func inspect(text: Scalar, in state: PathState) throws(DecodeError) -> Outcome {
        if state != .matched, state != .bare || !isMasking {
            if case .bytes(let bytes) = text, let outcome = try pass(serialized: bytes, in: state) { return outcome }
            if let outcome = try JSONWalk(self).pass(embedded: text, in: state) { return outcome }
        }
        return keeps(text, in: state) ? .kept : .blank
    }

    /// An outbox puts what a serializer wrote, with its schema id, into a field of bytes.
    ///
    /// - Returns: Nil if the bytes name no schema. Eight bytes are taken for a number.
    private func pass(serialized bytes: SharedBytes, in state: PathState) throws(DecodeError) -> Outcome? {
        guard bytes.count != 8, !bytes.isEmpty, bytes[0] == 0, let tag = Self.tag(leading: bytes),
            !Self.isImplausible(tag)
        else { return nil }
        if embeddingCount < Self.embeddingCountMax {
            embeddingCount += 1
            defer { embeddingCount -= 1 }
            do throws(SubjectReader.Gap) {
                guard let masked = try walk(tagged: bytes, header: nil, as: .value, from: state)?.bytes else {
                    return .kept
                }
                budget.spend(text: masked.count)
                return .changed(masked)
            } catch {
                if case .missingSchema = error {
                    embeddedGap = error
                    if !plans.mayHaveTags(tag, of: .value) { return nil }
                }
            }
        }
        return try giveUp(on: .bytes(bytes))
    }

    /// For a document that cannot be read, and may hold any field.
    func giveUp(on document: Scalar) throws(DecodeError) -> Outcome {
        guard isMasking else { throw .unreadable }
        _ = keeps(document, in: .matched)
        return .blank
    }
}

extension DecodeError {
    /// The walks do not say why or where: nobody may be told about the content of a record that cannot be masked.
    static var unreadable: DecodeError { DecodeError(.invalidValue(0), at: 0) }
}
