// SPDX-License-Identifier: Apache-2.0

internal import MaskedReading
internal import Primitives
internal import RecordBatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Text

/// The fields that a mask can find in one topic, by its schemas and a sample of its records. It keeps no value.
struct KnownFields: Sendable {
    private static let worker = ScanWorker.searching
    /// These bound the sample, which has the oldest and the newest records of each partition.
    private static let partitionCountMax = 8, recordCountMax = 250, pathCountMax = 20_000

    /// For each field, the names that lead to it.
    private(set) var paths: Set<[String]> = []
    /// Those from the topic's own subjects and from plain JSON. The topic's team may not see every other schema.
    private(set) var ownPaths: Set<[String]> = []
    /// Whether the fields of values are among them. Keys and headers alone do not show that a mask is wrong.
    private(set) var hasValueFields = false
    private let scope: SchemaScope
    private let registry: RegistryImage
    private var schemas = RecordSchemas()

    /// Begins with the fields of all versions of the topic's subjects.
    static func inSchemas(of topic: String, in environment: ClusterEnvironment) async throws -> KnownFields {
        let registry = try await environment.registryCopy.latest()
        return try await worker.run { budget in
            var known = KnownFields(scope: SchemaScope(topic: topic), registry: registry)
            for version in known.scope.ownVersions(in: registry).reversed() where known.hasRoom {
                defer { budget.renew() }
                guard let schema = try? registry.parse(version, budget: budget) else { continue }
                let isKey = version.subject == RecordPart.key.subject(of: topic)
                known.add(SchemaOutline(of: schema).paths ?? [], ofValue: !isKey, isOwn: true)
            }
            return known
        }
    }

    private init(scope: SchemaScope, registry: RegistryImage) {
        self.scope = scope
        self.registry = registry
    }

    /// Adds what only records have: plain and embedded JSON, the keys of maps, and headers.
    mutating func addSample(in environment: ClusterEnvironment) async throws {
        let ranges = try await ScanBounds(of: scope.topic, RecordQuery(), in: environment).ranges
        for (partition, offsets) in ranges.filter({ !$0.offsets.isEmpty }).prefix(Self.partitionCountMax) {
            for isBackward in [true, false] {
                var scan = PartitionScan(partition, offsets, isBackward: isBackward, count: Self.recordCountMax)
                let step = try await scan.fetchStep(in: environment)
                self = try await Self.worker.run { [self] budget in
                    var known = self
                    known.add(isBackward ? step.batches.reversed() : step.batches, budget)
                    return known
                }
            }
        }
    }

    private var hasRoom: Bool { paths.count < Self.pathCountMax }

    private mutating func add(_ found: [[String]], ofValue: Bool, isOwn: Bool) {
        paths.formUnion(found)
        if isOwn { ownPaths.formUnion(found) }
        if ofValue, !found.isEmpty { hasValueFields = true }
    }

    private mutating func add(_ batches: [Batch], _ budget: WorkBudget) {
        let decompressor = Decompressor()
        var count = 0
        // What cannot be read here does not reach a masked reader either.
        for batch in batches where !batch.header.isControl && count < Self.recordCountMax {
            guard var records = try? Records(batch, using: decompressor) else { continue }
            while hasRoom, count < 10 * Self.recordCountMax, let record = try? records.next() {
                add(record, budget)
                budget.renew()
                count += 1
            }
        }
    }

    private mutating func add(_ record: Record, _ budget: WorkBudget) {
        let headers = record.headers.map { (name: String(decoding: $0.key.array, as: UTF8.self), value: $0.value) }
        for (name, value) in headers {
            // A mask finds an attribute of a CloudEvent with and without the prefix of its header.
            let place = [name] + (name.hasPrefix("ce_") ? [String(name.dropFirst(3))] : [])
            let document = value.flatMap { try? JSONValue(record: $0, budget: budget) }
            add([place] + Self.paths(in: document, at: place, budget), ofValue: false, isOwn: true)
        }
        for (part, content) in [(RecordPart.key, record.key), (.value, record.value)] {
            guard let content else { continue }
            let named = MaskedTopic.tag(of: part, content, in: record)
            if let missing = named.flatMap({ schemas.missing($0.tag, for: part) }) { lookUp(missing, budget) }
            var place = part == .value && headers.contains { $0.name == "ce_specversion" } ? ["data"] : []
            let document: JSONValue?
            if case .decoded(let decoded) = schemas.read(part, content, header: named?.header, budget) {
                if decoded.connectSchema != nil { place.append("payload") }
                document = decoded.value
            } else {
                document = try? JSONValue(record: content, budget: budget)
            }
            var found = Self.paths(in: document, at: place, budget)
            if document?["specversion"] != nil { found += found.filter { $0.count == 1 }.map { ["ce_\($0[0])"] } }
            add(found, ofValue: part == .value, isOwn: named == nil)
        }
    }

    /// A producer can name any id, and must not learn the fields of another topic that way.
    private mutating func lookUp(_ missing: RecordSchemas.Missing, _ budget: WorkBudget) {
        let holders =
            switch missing.tag {
            case .guid(let guid): registry.versions(withGUID: guid)
            case .id(let id):
                scope.context(of: id, in: missing.part, registry).map { registry.versions(withID: id, in: $0) } ?? []
            }
        let version = holders.first { [scope.topic, $0.subject.name].contains($0.subject.topic { $0 == scope.topic }) }
        let schema = version.flatMap { try? registry.parse($0, budget: budget) }
        schemas.note(schema, for: missing)
        add(schema.flatMap { SchemaOutline(of: $0).paths } ?? [], ofValue: missing.part == .value, isOwn: false)
    }

    /// The names that lead to each member within a value, also in embedded JSON and in `{key, value}` pairs.
    private static func paths(in value: JSONValue?, at place: [String], _ budget: WorkBudget) -> [[String]] {
        guard let value, budget.spend(steps: 1 + place.count, bytes: 16 * place.count) else { return [] }
        switch value {
        case .object(let members):
            let pair = value["value"] == nil ? nil : value["key"]?.stringValue
            return members.flatMap { member in
                let inner = place + [member.name] + (member.name == "value" ? [pair].compactMap(\.self) : [])
                return [inner] + paths(in: member.value, at: inner, budget)
            }
        case .array(let elements): return elements.flatMap { paths(in: $0, at: place, budget) }
        case .string(let text) where text.first == "{" || text.first == "[":
            return paths(in: try? JSONValue(record: SharedBytes(text), budget: budget), at: place, budget)
        case .null, .boolean, .number, .string: return []
        }
    }
}
