// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import RecordBatch
internal import SchemaRegistry
internal import Text

/// Masks one record. The value goes first, because what it hides and shows decides about the key and the headers.
struct MaskedRecord {
    /// Parts of the names of headers that describe a failure.
    private static let failureWords = ["error", "exception", "dead", "dlq", "dlt", "fail"].map { Array($0.utf8) }
    private static let textEndings = ["message", "reason", "stacktrace"].map { Array($0.utf8) }
    private static let classEndings = ["error", "exception", "fqcn", "classname"].map { Array($0.utf8) }
    /// Debezium puts these on every record. They name the connector and its task.
    private static let contextHeaders = ["connectorLogicalName", "connectorName", "taskId", "runId"].map {
        SharedBytes("__debezium.context.\($0)")
    }
    /// When a primary key changes, these hold the row's other key.
    private static let keyHeaders = ["oldkey", "newkey"].map { SharedBytes("__debezium.\($0)") }
    private static let subjectHeader = SharedBytes(SubjectStamps.headerName)

    private(set) var record: Record
    private(set) var isChanged = false
    /// Whether it is a deletion that the reader needs, and that no longer tells what it deletes.
    private(set) var losesDeletion = false
    private let inspection: Inspection
    /// The headers that name the schemas of the key and the value, as far as they were used.
    private var keyHeader: SharedBytes?
    private var valueHeader: SharedBytes?

    /// What a `TopicMask` asks for beside its fields.
    struct Terms {
        let needsTags, showsKeys, keepsDeletions, keepsRowDeletions, awaitsSubject, hasStandIns: Bool
        /// Whether the only mask is that of the header in which a derived record names its people.
        let hidesOnlySubjects: Bool

        init(_ mask: TopicMask) {
            (needsTags, showsKeys, keepsDeletions) = (mask.fields.isEmpty, mask.showsKeys, mask.keepsDeletions)
            keepsRowDeletions = mask.keepsRowDeletions
            awaitsSubject = mask.awaitsSubject
            hasStandIns = mask.hasStandIns
            hidesOnlySubjects = mask.fields == [SubjectStamps.headerName]
        }
    }

    /// - Parameter isLatest: Whether a missing schema stays missing. A key that names one is then taken away.
    /// - Throws: if the record cannot be shown at all.
    init(_ original: Record, _ inspection: Inspection, _ terms: Terms, isLatest: Bool) throws(SubjectReader.Gap) {
        (record, self.inspection) = (original, inspection)
        inspection.begin(notingValues: original.key != nil || !original.headers.isEmpty, value: original.value)
        if terms.needsTags || terms.hidesOnlySubjects, try !namesTaggedSchema(isLatest: isLatest) {
            if terms.hidesOnlySubjects { blankClearSubjects() }
            return
        }
        if EventBinding.isBinary(original.headers) {
            let paths = EventPaths(inspection)
            try paths.within(paths.state(ofData: EventBinding.dataName)) { () throws(SubjectReader.Gap) in
                try maskValue()
            }
        } else {
            try maskValue()
        }
        if let gap = inspection.eventDataGap { throw gap }
        inspection.hidesRepeats = true
        let hiddenCount = inspection.values.hidden.count
        maskHeaders()
        inspection.showsKey = terms.showsKeys
        inspection.plans.matcher.fit = .absent
        let countBeforeKey = inspection.values.hidden.count
        try maskKey(isLatest: isLatest)
        inspection.showsKey = false
        if original.key != nil, original.value == nil || inspection.deletesRow {
            let isGone = record.key == nil || inspection.hasBlankedBareValue
            let losesField = inspection.plans.matcher.fit == .whole || inspection.values.hidden.count > countBeforeKey
            if inspection.deletesRow || inspection.isAboutRow {
                losesDeletion = (terms.keepsRowDeletions || terms.keepsDeletions) && (isGone || losesField)
            } else {
                losesDeletion = terms.keepsDeletions && (isGone || losesField && !terms.showsKeys)
            }
        }
        // A header can repeat what the key or a later header hides.
        if inspection.values.hidden.count > hiddenCount { maskHeaders() }
        settleSchemaHeaders()
        if let gap = inspection.embeddedGap, !isLatest { throw gap }
        guard inspection.budget.refusal == nil else { throw .undecodable }
    }

    /// Whether the schema of the key or the value may tag fields as sensitive.
    private func namesTaggedSchema(isLatest: Bool) throws(SubjectReader.Gap) -> Bool {
        for part in RecordPart.allCases {
            guard let content = part == .key ? record.key : record.value else { continue }
            let header = Inspection.schemaHeader(for: part, of: record)
            guard let tag = Inspection.tag(leading: header ?? content) ?? inspection.plans.latestTag(of: part) else {
                continue
            }
            do throws(SubjectReader.Gap) { _ = try inspection.plans.plan(for: tag, of: part) } catch {
                if case .missingSchema = error, !isLatest, !Inspection.isImplausible(tag) { throw error }
            }
            if inspection.plans.mayHaveTags(tag, of: part) { return true }
        }
        return false
    }

    private mutating func maskValue() throws(SubjectReader.Gap) {
        guard let value = record.value else { return try checkColumns() }
        let header = Inspection.schemaHeader(for: .value, of: record)
        // The dead letter of a stand-in has to keep the headers that say why it is one.
        guard header != nil || !value.isEmpty && !(record.isStandIn && record.key == nil) else { return }
        let masked: SharedBytes?
        if let part = try inspection.walk(tagged: value, header: header, as: .value, from: .bare) {
            (masked, valueHeader) = (part.bytes, part.header)
        } else {
            masked = try inspection.walk(plain: value, as: .value, from: .bare)
            try checkColumns()
        }
        if let masked { (record.value, isChanged) = (masked, true) }
    }

    private func checkColumns() throws(SubjectReader.Gap) {
        guard inspection.columnCheck?.doubts(record, inspection) == true else { return }
        inspection.hasUnknownColumn = true
        throw .ambiguous
    }

    // MARK: The key

    /// A key that cannot be shown or blanked within its schema becomes null, which every deserializer accepts.
    private mutating func maskKey(isLatest: Bool) throws(SubjectReader.Gap) {
        guard let key = record.key else { return }
        let header = Inspection.schemaHeader(for: .key, of: record)
        guard header != nil || !key.isEmpty else { return }
        // Without a value, nothing tells whether a bare key is the content of a masked field.
        inspection.weighsBareValues = record.value.map { !$0.isEmpty || valueHeader != nil } ?? false
        // The single fields of such a key can be too short to be recognized as parts of that value.
        let isMaskedValue = !inspection.showsKey && inspection.values.isOnlyHidden(.bytes(key), inspection.budget)
        let masked: SharedBytes?
        do throws(SubjectReader.Gap) {
            if let part = try inspection.walk(tagged: key, header: header, as: .key, from: .bare) {
                (masked, keyHeader) = (part.bytes, part.header)
            } else {
                masked = try mask(plainKey: key)
            }
        } catch {
            if case .missingSchema(let tag, _) = error, !isLatest, !Inspection.isImplausible(tag) { throw error }
            if inspection.showsKey, header == nil, hasNoFields(key, despite: error) { return }
            inspection.values.hide(.bytes(key), inspection.budget)
            (record.key, isChanged) = (nil, true)
            return
        }
        if isMaskedValue {
            (record.key, isChanged) = (nil, true)
            keyHeader = nil
        } else if let masked {
            (record.key, isChanged) = (masked, true)
        }
    }

    /// Whether a key that cannot be decoded is a plain text, or a binary number or UUID.
    private func hasNoFields(_ key: SharedBytes, despite gap: SubjectReader.Gap) -> Bool {
        guard let tag = Inspection.tag(leading: key) else {
            return !key.isText || !key.array.contains(UInt8(ascii: "{"))
        }
        guard case .missingSchema = gap else { return false }
        return Inspection.isImplausible(tag) || KeyFormat.mayBeBinary(key) && !inspection.plans.distrustsIDs
    }

    /// - Returns: Nil if the key stays.
    private func mask(plainKey key: SharedBytes) throws(SubjectReader.Gap) -> SharedBytes? {
        if inspection.weighsBareValues, inspection.values.isHarmless(bareKey: .bytes(key), inspection.budget) {
            return nil
        }
        return try inspection.walk(plain: key, as: .key, from: .bare)
    }

    // MARK: Headers

    private mutating func maskHeaders() {
        guard !record.headers.isEmpty else { return }
        let masked = record.headers.compactMap { Self.namesSchema($0) ? $0 : mask($0) }
        if masked != record.headers { (record.headers, isChanged) = (masked, true) }
    }

    /// Stamps reveal nobody, and a query on these records needs them to pass erasures on.
    private mutating func blankClearSubjects() {
        let places = record.headers.indices.filter { record.headers[$0].key == Self.subjectHeader }
        guard !places.contains(where: { record.headers[$0].value.map(SubjectStamps.hasForm) == true }) else { return }
        for place in places { record.headers[place] = RecordHeader(key: Self.subjectHeader, value: .empty) }
        isChanged = !places.isEmpty
    }

    /// A header counts as a field with a string. One that cannot be shown becomes empty.
    ///
    /// - Returns: Nil for a header whose very name repeats a masked value.
    private func mask(_ header: RecordHeader) -> RecordHeader? {
        let budget = inspection.budget
        let isFramework = !header.key.isEmpty && header.key[0] == UInt8(ascii: "_")
        let isContext = isFramework && Self.contextHeaders.contains(header.key)
        let isKey = isFramework && Self.keyHeaders.contains(header.key)
        guard isContext || isKey || !inspection.values.isInName(header.key, budget) else { return nil }
        guard var value = header.value, !value.isEmpty else { return header }
        let name = header.key.string
        let role: FieldRole = isContext ? .own(isShadowed: false) : .data
        let state = EventPaths(inspection).state(ofHeader: name, as: role)
        let blank = RecordHeader(key: header.key, value: .empty)
        if value[0] == UInt8(ascii: "{"), let walk = ConnectWalk(value, for: inspection) {
            let outer = Self.mayQuoteRecord(name, value) || Baggage.isHeader(name) ? .matched : state
            do { return RecordHeader(key: header.key, value: try walk.run(as: nil, from: outer) ?? value) } catch {
                return blank
            }
        }
        guard state != .matched else {
            inspection.values.hide(.bytes(value), budget)
            return blank
        }
        if EventBinding.isVersion(EventBinding.attribute(inHeader: name), value.string) { return header }
        guard budget.spend(steps: value.count / 4), value.isText, !Self.mayQuoteRecord(name, value) else {
            return blank
        }
        if isContext, !JSONWalk.isLikeDocument(value) {
            return inspection.isQuoted(in: value, at: state) ? blank : header
        }
        // No mask can follow `Struct{email=…}`, and the record need not have the values of its other key.
        if isKey, !JSONWalk.isLikeDocument(value) { return blank }
        if Baggage.isHeader(name), !JSONWalk.isLikeDocument(value) {
            value = Baggage.mask(value, in: state, inspection)
        }
        switch try? inspection.inspect(text: .bytes(value), in: state) {
        case .kept?: return RecordHeader(key: header.key, value: value)
        case .changed(let document)?: return RecordHeader(key: header.key, value: document)
        case .blank?, nil: return blank
        }
    }

    /// The message of a failure often quotes the record, in a form that no mask can follow. This covers the dead
    /// letters of Myelin, Connect, Streams and Spring, and those of applications that name their headers alike.
    static func mayQuoteRecord(_ name: String, _ value: SharedBytes) -> Bool {
        // Most names are decided by their end, before any costly comparison of strings.
        guard let last = name.utf8.last, "enr".utf8.contains(last | 0x20) else { return false }
        let folded = name.utf8.filter(FoldedTexts.isLetter).map { $0 | 0x20 }
        func ends(with ending: [UInt8]) -> Bool { folded.suffix(ending.count).elementsEqual(ending) }
        let isText = textEndings.contains(where: ends)
        guard isText || classEndings.contains(where: ends), failureWords.contains(where: folded.contains) else {
            return false
        }
        // The name of a class, or a short code, stays.
        return isText || !value.string.allSatisfy { $0.isLetter || $0.isNumber || "._$".contains($0) }
    }

    private static func namesSchema(_ header: RecordHeader) -> Bool {
        header.key == Inspection.keyHeader || header.key == Inspection.valueHeader
    }

    /// Keeps only the headers that were used. Clients disagree about which of two counts, and an unused one is binary.
    private mutating func settleSchemaHeaders() {
        guard record.headers.contains(where: Self.namesSchema) else { return }
        var used = [Inspection.keyHeader: keyHeader, Inspection.valueHeader: valueHeader].compactMapValues(\.self)
        let settled = record.headers.compactMap { header in
            guard Self.namesSchema(header) else { return header }
            return used.removeValue(forKey: header.key).map { RecordHeader(key: header.key, value: $0) }
        }
        if settled != record.headers { (record.headers, isChanged) = (settled, true) }
    }
}
