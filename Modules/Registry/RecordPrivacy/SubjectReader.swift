// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
package import SchemaRegistry
internal import Synchronization
internal import Text

/// Reads whom the records of one topic are about. Any number of threads may use one reader at once.
///
/// A reader knows the schemas that it was made with. After `.missingSchema`, the caller may make one that knows more.
/// - SeeAlso: docs/reference/masking.md
package final class SubjectReader: Sendable {
    /// The forms of `myelin.erasure.subject`.
    package enum Source: Hashable, Sendable {
        case key
        /// The key of the message that an entry of a state store of Quix Streams belongs to.
        case stateKey
        case header(String)
        /// Whole paths from the top of the value or of a structured key, separated by commas.
        case field(String)

        /// What the subject `key` means in a topic.
        package static func key(of topic: String) -> Source { topic.hasPrefix("changelog__") ? .stateKey : .key }

        /// Whether a record's value can name the subject, as a structured CloudEvent does in place of a header.
        package var readsValues: Bool {
            switch self {
            case .key, .stateKey: false
            case .header(let name): EventBinding.attribute(inHeader: name) != nil
            case .field: true
            }
        }

        /// One source for each of its paths.
        package var singlePaths: [Source] {
            if case .field = self { SubjectReader.paths(of: self).map(Source.field) } else { [self] }
        }
    }

    /// Why a record may be about more people than were found in it.
    package enum Gap: Error, Hashable, Sendable {
        case missingSchema(SchemaTag, RecordPart)
        case undecodable
        /// It was decoded, and a field may or may not name the person: one of several, or one that is not at the path.
        case ambiguous
        /// It was decoded, and a rule of its schema encrypts the field that names the person.
        case encrypted
    }

    package struct Reading: Equatable, Sendable {
        /// The raw key or header, a decoded string as UTF-8, a number in decimal, a UUID in lower case.
        package var subjects: [SharedBytes] = []
        /// Those in the record's `SubjectStamps`.
        package var digests: [UInt128] = []
        /// Nil if the reader has seen all that can name a subject. `subjects` count in either case.
        package var gap: Gap?
        /// Whether the gap is in the bytes of a field, while the record around them was decoded.
        package var isGapEmbedded = false
        /// Whether it is a database's row without one of the paths, whose column may have been renamed.
        package var lacksColumn = false
    }

    /// Proof: an inspection is either in the list of idle ones, or with the one thread that has taken it from there.
    private struct Loan: @unchecked Sendable {
        /// One for each path, since a record can have one and lack another.
        let inspections: [Inspection]
        /// For `values(inRowOf:)`, made on first use.
        var rows: [Inspection] = []
    }

    private static let unavailable = SharedBytes(ChangeEvent.unavailableText)
    private static let identifierNames = ["$oid", "$numberLong", "$uuid"]
    /// Bounds the parsing of one subject.
    private static let identifierByteCountMax = 4_096

    let source: Source
    private let paths: [String]
    /// For each path, whether it is the last name of its column. `email|contact` are two names of one.
    private let endsColumn: [Bool]
    private let schemas: TopicPlans.Schemas
    /// Whether the topic's keys are known to have no schemas, so that one which looks like a tag is a binary number.
    private let hasPlainKeys: Bool
    /// The answers of `mayFitByChance`. It is asked only about tags that have a schema.
    private let chanceTags = Mutex<[SchemaTag: Bool]>([:])
    /// As many as threads have ever read at once.
    private let idle = Mutex<[Loan]>([])

    /// - Parameter isLatest: Whether `registry` has every schema that was registered before the records were written.
    package init(_ source: Source, in scope: SchemaScope, registry: RegistryImage, isLatest: Bool = false) {
        (self.source, schemas) = (source, .registry(registry, scope))
        paths = Self.paths(of: source)
        endsColumn = Self.columnEnds(in: source)
        hasPlainKeys =
            isLatest && scope.hasSubject(for: .value, in: registry) && !scope.hasSubject(for: .key, in: registry)
    }

    /// For a caller without an image of the registry.
    ///
    /// - Parameters:
    ///   - versions: Other versions of the topic's schemas, which tell the former and later names of fields.
    ///   - encrypted: What the rules of each schema encrypt.
    ///   - schema: Nil for a tag that the caller has not looked up, or that names no schema. It is asked again.
    package init(
        _ source: Source, versions: [ParsedSchema] = [], encrypted: [SchemaTag: EncryptedFields] = [:],
        schema: @escaping @Sendable (SchemaTag, RecordPart) -> ParsedSchema?
    ) {
        (self.source, schemas, hasPlainKeys) = (source, .given(versions: versions, encrypted: encrypted, schema), false)
        endsColumn = Self.columnEnds(in: source)
        paths = Self.paths(of: source)
    }

    private static func paths(of source: Source) -> [String] {
        guard case .field(let entry) = source else { return [""] }
        // A space separates nothing, or `id` would stand in for `Buyer ID`.
        let listed = entry.split { !$0.isWhitespace && FieldPath.list(String($0)).isEmpty }
        return listed.map(String.init)
    }

    private static func columnEnds(in source: Source) -> [Bool] {
        guard case .field(let entry) = source else { return [true] }
        return entry.split { $0 != "|" && paths(of: .field(String($0))).isEmpty }.flatMap { column in
            paths(of: .field(String(column))).indices.reversed().map { $0 == 0 }
        }
    }

    private func inspection(at path: String) -> Inspection { Inspection(TopicPlans(.subjects(at: path), schemas)) }

    private func borrow() -> Loan { idle.withLock { $0.popLast() } ?? Loan(inspections: paths.map(inspection)) }

    /// All strings and numbers in the rows of a record that `lacksColumn`. Any of them may be its subject.
    package func values(inRowOf record: Record) -> [SharedBytes] {
        var loan = borrow()
        defer { idle.withLock { [loan] in $0.append(loan) } }
        if loan.rows.isEmpty { loan.rows = (ChangeEvent.rowFields + ["*"]).map(inspection) }
        var values: [SharedBytes] = []
        // The wildcard is for a row without an envelope.
        for inspection in loan.rows where values.isEmpty || inspection !== loan.rows.last {
            var gap: Gap?
            _ = walk(.value, of: record, inspection, gap: &gap)
            values += (inspection.values.hidden + inspection.spellings).map(\.text)
            inspection.begin(notingValues: true)
        }
        return values
    }

    /// Whether any version of the topic's subjects encrypts the subject's field. The row of a table does not say which
    /// version it has.
    package var isEncryptedInAnyVersion: Bool {
        guard case .registry(let image, let scope) = schemas else { return false }
        let parts: [RecordPart] =
            switch source {
            case .key, .stateKey: [.key]
            case .header: []
            case .field: RecordPart.allCases
            }
        let inspections = paths.map(inspection)
        return parts.contains { part in
            scope.versionsInAnyContext(of: part, in: image).contains { version in
                !version.definition.ruleSet.encryptingRules.isEmpty
                    && inspections.map(\.plans).contains {
                        (try? $0.plan(for: .guid(version.guid), of: part)) == nil
                            || $0.encryptsSubject(.guid(version.guid), of: part)
                    }
            }
        }
    }

    package func read(_ record: Record) -> Reading {
        let loan = borrow()
        defer {
            // The values of the record share the memory of its batch.
            for inspection in loan.inspections {
                inspection.begin(notingValues: true)
                inspection.hasMetEncryptedSubject = false
            }
            idle.withLock { $0.append(loan) }
        }
        var reading = Reading()
        switch source {
        case .key:
            guard let key = record.key else { break }
            reading = readWhole(key, header: Inspection.schemaHeader(for: .key, of: record), loan.inspections[0])
        case .stateKey:
            guard let key = record.key else { break }
            reading =
                Self.messageKey(in: key).map { readWhole($0, header: nil, loan.inspections[0]) }
                ?? Reading(gap: .ambiguous)
        case .header(let name):
            for header in record.headers where header.key.count == name.utf8.count && header.key == SharedBytes(name) {
                guard let whole = header.value.map({ readWhole($0, header: nil, loan.inspections[0]) }) else {
                    continue
                }
                reading.subjects += whole.subjects
                // No convention gives a header a schema, so one that only looks tagged has been read in full.
                if whole.gap == .ambiguous { reading.gap = .ambiguous }
            }
            if reading.subjects.isEmpty, let attribute = EventBinding.attribute(inHeader: name) {
                reading = read(attribute, ofStructured: record, loan.inspections[0])
            }
        case .field:
            var lacksAllNames = true
            for (inspection, isLast) in zip(loan.inspections, endsColumn) {
                let isLacking = readPath(in: record, inspection, into: &reading)
                lacksAllNames = lacksAllNames && isLacking
                guard isLast else { continue }
                if lacksAllNames { reading.lacksColumn = true }
                lacksAllNames = true
            }
        }
        if reading.gap == nil || reading.gap == .ambiguous, loan.inspections.contains(where: \.hasMetEncryptedSubject) {
            reading.gap = .encrypted
        }
        let identifiers = reading.subjects.compactMap(Self.identifier)
        // A key that is itself JSON has been decoded already.
        guard identifiers.contains(where: { !reading.subjects.suffix(2).contains($0) }) else { return reading }
        reading.subjects += identifiers
        return reading
    }

    /// Debezium writes the id of a MongoDB document as Extended JSON within a string.
    private static func identifier(in text: SharedBytes) -> SharedBytes? {
        guard
            text.count > 4 && text[0] == UInt8(ascii: "{") && (2...3).contains(where: { text[$0] == UInt8(ascii: "$") })
                || text.count > 2 && text[0] == UInt8(ascii: "\""), text.count <= identifierByteCountMax
        else { return nil }
        switch try? JSONValue(parsing: text.array) {
        case .string(let inner)?: return SharedBytes(inner)
        case .object(let members)? where members.count == 1 && identifierNames.contains(members[0].name):
            return members[0].value.stringValue.map { SharedBytes($0) }
        default: return nil
        }
    }

    /// The key of an entry is the message's key and a bar, and then two 8-byte numbers around another bar, a JSON
    /// string, or a name of the store's own such as `__min_eligible_timestamps__`.
    private static func messageKey(in entry: SharedBytes) -> SharedBytes? {
        let (bytes, bar) = (entry.array, UInt8(ascii: "|"))
        if bytes.count >= 18, bytes[bytes.count - 18] == bar, bytes[bytes.count - 9] == bar {
            return SharedBytes(Array(bytes.dropLast(18)))
        }
        let end = bytes.lastIndex(of: bar)
        let name = bytes[(end.map { $0 + 1 } ?? 0)...]
        let isOwn = name.starts(with: "__".utf8) && name.reversed().starts(with: "__".utf8)
        let isString = end != nil && name.count > 1 && name.first == UInt8(ascii: "\"") && name.last == name.first
        return isOwn || isString ? SharedBytes(Array(bytes[..<(end ?? 0)])) : nil
    }

    /// The bytes themselves, and the one string or number that they stand for.
    private func readWhole(_ bytes: SharedBytes, header: SharedBytes?, _ inspection: Inspection) -> Reading {
        var (reading, decoded) = (Reading(subjects: [bytes]), Scalar?.none)
        inspection.begin(notingValues: true)
        var isDecoded = false
        do throws(Gap) {
            isDecoded = try inspection.walk(tagged: bytes, header: header, as: .key, from: .matched) != nil
            let isMessage = !isDecoded && source == .key && isUntaggedMessage(key: bytes, inspection)
            if !isDecoded, isMessage || Self.opensJSON(bytes) {
                isDecoded = (try? inspection.walk(plain: bytes, as: .key, from: .matched) == nil) ?? false
            }
            if isMessage, !isDecoded, !bytes.isText { reading.gap = .ambiguous }
        } catch {
            if header != nil || !isBinary(key: bytes, despite: error) { reading.gap = error }
        }
        if isDecoded {
            if !inspection.isInDoubt, inspection.values.hidden.count <= 1 {
                decoded = inspection.values.hidden.first
                reading.subjects += inspection.spellings.map(\.text)
            } else {
                reading.gap = .ambiguous
            }
        } else if header == nil {
            decoded = Self.binaryScalar(bytes)
        }
        if let text = decoded?.text, text != bytes { reading.subjects.append(text) }
        if isDecoded, header == nil, mayFitByChance(key: bytes), let number = Self.binaryScalar(bytes) {
            reading.subjects.append(number.text)
        }
        return reading
    }

    /// Only a field with the whole path yields subjects, because a guess would erase other people's records. If the
    /// record has only a deeper one, the path may be wrong, so the record must not count as looked at.
    ///
    /// - Returns: Whether the record has a database's row, and no field at the path.
    private func readPath(in record: Record, _ inspection: Inspection, into reading: inout Reading) -> Bool {
        var (fit, isInDoubt) = (PathMatcher.Fit.absent, false)
        var isChange = false
        let skipsKey = Self.hasKeyWithoutFields(record)
        let isEvent = EventBinding.isBinary(record.headers)
        let isInAttribute = isEvent && readAttributes(ofBinary: record, inspection, into: &reading)
        if isInAttribute { fit = .whole }
        for part in RecordPart.allCases {
            if case .key = part, skipsKey { continue }
            if isEvent, case .value = part {
                var gap = reading.gap
                let isRead = walk(dataOfBinary: record, inspection, gap: &gap)
                if !isInAttribute || gap != .undecodable { reading.gap = gap }
                guard isRead else { continue }
            } else {
                guard walk(part, of: record, inspection, gap: &reading.gap) else { continue }
            }
            // An outbox's bytes may have the field, under a schema that the registry lacks.
            if let gap = inspection.embeddedGap ?? inspection.eventDataGap, reading.gap == nil {
                reading.gap = gap
                reading.isGapEmbedded = true
            }
            isChange = isChange || inspection.isChange
            fit = max(fit, inspection.plans.matcher.fit)
            if inspection.isInDoubt {
                isInDoubt = true
            } else {
                for value in inspection.values.hidden { reading.subjects.append(value.text) }
                for value in inspection.spellings { reading.subjects.append(value.text) }
            }
        }
        if reading.subjects.contains(Self.unavailable) { isInDoubt = true }
        if isInDoubt || fit == .loose, reading.gap == nil { reading.gap = .ambiguous }
        return isChange && fit == .absent
    }

    /// - Returns: Whether the inspection has seen all fields of the part.
    private func walk(
        _ part: RecordPart, of record: Record, _ inspection: Inspection, isBelowData: Bool = false, gap: inout Gap?
    ) -> Bool {
        // The dead letter of a stand-in is about nobody.
        guard let content = part == .key ? record.key : record.value, content != Record.standInValue else {
            return false
        }
        let header = Inspection.schemaHeader(for: part, of: record)
        inspection.begin(notingValues: true)
        let start = isBelowData ? EventPaths(inspection).state(ofData: EventBinding.dataName) : .bare
        do throws(Gap) {
            let isTagged = try inspection.walk(tagged: content, header: header, as: part, from: start) != nil
            // A key without fields is usual. A value that is not JSON may have the field in a format that is unknown.
            if !isTagged, part == .key ? Self.opensJSON(content) : !content.isEmpty {
                _ = try inspection.walk(plain: content, as: part, from: start)
            } else if !isTagged, part == .key, isUntaggedMessage(key: content, inspection) {
                let isDecoded = (try? inspection.walk(plain: content, as: .key, from: .bare) == nil) ?? false
                if !isDecoded, !content.isText, gap == nil { gap = .ambiguous }
                return isDecoded
            }
            return true
        } catch {
            guard part == .value || header != nil || !isBinary(key: content, despite: error) else { return false }
            // A missing schema comes first, because the caller can do something about it.
            if case .missingSchema? = gap {} else { gap = error }
            return false
        }
    }

    /// True if the key's first byte rules out a tag, Protobuf and JSON, and no header names a schema for it.
    private static func hasKeyWithoutFields(_ record: Record) -> Bool {
        guard let key = record.key, !key.isEmpty else { return false }
        return (FoldedTexts.isLetter(key[0]) || FoldedTexts.isDigit(key[0]))
            && Inspection.schemaHeader(for: .key, of: record) == nil
    }

    /// Whether an untagged key is read as Protobuf. Unlike text, its fields 1 to 3 begin with a control character.
    private func isUntaggedMessage(key: SharedBytes, _ inspection: Inspection) -> Bool {
        !key.isEmpty && key[0] < 0x20 && inspection.expectsProtobuf(in: .key)
    }

    /// Whether a key that could not be decoded by its tag has none: many binary numbers and UUIDs begin like one.
    private func isBinary(key: SharedBytes, despite gap: Gap) -> Bool {
        guard let tag = Inspection.tag(leading: key) else { return false }
        if case .missingSchema = gap, Inspection.isImplausible(tag) { return true }
        return hasPlainKeys && KeyFormat.mayBeBinary(key)
    }

    /// Whether a key that its tag has decoded may be a number or a UUID, because only other topics have that schema.
    private func mayFitByChance(key: SharedBytes) -> Bool {
        guard KeyFormat.mayBeBinary(key), case .registry(let image, let scope) = schemas,
            let tag = Inspection.tag(leading: key)
        else { return false }
        return chanceTags.withLock { known in
            if let answer = known[tag] { return answer }
            let answer = scope.isOfOtherTopics(keyTag: tag, in: image)
            known[tag] = answer
            return answer
        }
    }

    /// Whether bytes begin like a JSON object, array or string. A number needs no decoding.
    private static func opensJSON(_ bytes: SharedBytes) -> Bool {
        var index = bytes.count >= 3 && bytes[0] == 0xef && bytes[1] == 0xbb && bytes[2] == 0xbf ? 3 : 0
        while index < bytes.count, " \t\r\n".utf8.contains(bytes[index]) { index += 1 }
        return index < bytes.count && "{[\"".utf8.contains(bytes[index]) && bytes.isText
    }

    /// What Kafka's serializers for integers write, or a UUID in its 16 bytes.
    private static func binaryScalar(_ bytes: SharedBytes) -> Scalar? {
        guard bytes.count == 4 || bytes.count == 8 || bytes.count == 16, !bytes.isText else { return nil }
        guard bytes.count < 16 else { return Scalar(uuid: bytes) }
        return .integer(bytes.count == 4 ? Int64(bytes.loadBigEndian(at: 0) as Int32) : bytes.loadBigEndian(at: 0))
    }

    // MARK: CloudEvents

    /// A path that begins with `data` means the value itself, unless the value has the whole path.
    private func walk(dataOfBinary record: Record, _ inspection: Inspection, gap: inout Gap?) -> Bool {
        guard walk(.value, of: record, inspection, gap: &gap) else { return false }
        guard inspection.plans.matcher.fit != .whole,
            EventPaths(inspection).state(ofData: EventBinding.dataName) != .notBegun
        else { return true }
        return walk(.value, of: record, inspection, isBelowData: true, gap: &gap)
    }

    /// - Returns: Whether the path names one of the attributes.
    private func readAttributes(ofBinary record: Record, _ inspection: Inspection, into reading: inout Reading) -> Bool
    {
        inspection.begin(notingValues: true)
        let found = record.headers.filter {
            EventBinding.attribute(inHeader: $0.key.string).map { EventPaths(inspection).state(ofAttribute: $0) }
                == .matched
        }.compactMap(\.value).filter { !$0.isEmpty }
        reading.subjects += found
        if inspection.budget.refusal != nil, reading.gap == nil { reading.gap = .ambiguous }
        return !found.isEmpty
    }

    /// What the attribute's header would hold in binary mode.
    private func read(_ attribute: String, ofStructured record: Record, _ inspection: Inspection) -> Reading {
        guard let value = record.value, !EventBinding.isBinary(record.headers) else { return Reading() }
        inspection.begin(notingValues: true)
        let content = value.dropping(first: Inspection.tag(leading: value)?.byteCount ?? 0)
        guard let event = try? JSONWalk(inspection).document(in: content), EventBinding.isStructured(event) else {
            return Reading(gap: EventBinding.announcesStructured(record.headers) ? .undecodable : nil)
        }
        guard case .object(let members) = event else { return Reading() }
        var reading = Reading()
        for member in members where member.name == attribute && member.value != .null {
            let whole = readWhole(SharedBytes(member.value.stringValue ?? member.value.text), header: nil, inspection)
            reading.subjects += whole.subjects
            reading.gap = reading.gap ?? whole.gap
        }
        return reading
    }
}
