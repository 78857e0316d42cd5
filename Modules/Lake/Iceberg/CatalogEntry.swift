// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import Text

/// A table as a company's own REST catalog has it, and what would bring it to one of our versions.
///
/// - SeeAlso: docs/contributing/formats/iceberg.md
public struct CatalogEntry: Sendable {
    public enum Step: Hashable, Sendable {
        case nothing
        /// The body of a commit.
        case commit(JSONValue)
        /// No commit leads there, so the caller drops the table and creates it.
        case replace
        case refuse(CatalogRefusal)
    }

    /// Iceberg's Java library refuses a snapshot that is a minute older than the table's last change.
    private static let ageMillisecondsMax: Int64 = 30_000
    /// The manifest list of a withheld table's only snapshot. It does not exist, so readers fail with this name.
    private static let stopName = "v0000000000-withheld-see-myelin-table-describe.avro"
    private static let properties: JSONValue = [
        "gc.enabled": "false", "write.metadata.delete-after-commit.enabled": "true",
        "write.metadata.previous-versions-max": "10",
    ]

    private let uuid: String
    public let marks: CatalogMarks
    private var schemas: [IcebergSchema] = []
    private var schemaID: Int?
    private var lastSequenceNumber = 0, lastColumnID = 0
    private var updatedAt: Int64 = 0
    /// The names of its branches and tags.
    private var references: [String] = []
    private var snapshots: [(id: Int64, timestamp: Int64, isOurs: Bool, isStop: Bool)] = []
    private var currentID: Int64?

    /// - Parameter isStaged: The metadata answers a staged creation, so only its UUID counts.
    public init(metadata json: JSONValue, isStaged: Bool = false) throws(ParseError) {
        let members = try JSONFields(json)
        uuid = try members.required("table-uuid", JSONFields.text)
        marks = CatalogMarks(isStaged ? [:] : try members.texts("properties"))
        guard marks.folder != nil else { return }
        updatedAt = max(0, try members.integer("last-updated-ms") ?? 0)
        lastColumnID = try members.integer("last-column-id") ?? 0
        if case .object(let listed)? = members["refs"] { references = listed.map(\.name) }
        schemas = try members.list("schemas", IcebergSchema.init(json:))
        schemaID = try members.integer("current-schema-id")
        lastSequenceNumber = try members.integer("last-sequence-number") ?? 0
        currentID = try members.integer("current-snapshot-id").flatMap { (id: Int64) in id == -1 ? nil : id }
        snapshots = try members.list("snapshots") { json throws(ParseError) in
            let snapshot = try JSONFields(json)
            let name = String(ObjectName.of(try snapshot.text("manifest-list") ?? ""))
            let (isOurs, isStop) = (ObjectName.version(of: name) != nil, name == Self.stopName)
            return (try snapshot.required("snapshot-id"), try snapshot.required("timestamp-ms"), isOurs, isStop)
        }
        guard schemas.allSatisfy({ Int32(exactly: $0.id) != nil }), lastSequenceNumber < 1 << 60 else {
            throw ParseError("A schema's id or the sequence number is too large.")
        }
    }

    public func step(to table: TableMetadata, at place: CatalogPlace) -> Step {
        if let refusal = marks.refusal(toPublishAt: place) { return .refuse(refusal) }
        guard snapshots.allSatisfy(\.isOurs) else { return .refuse(.anotherWriter) }
        let ids = Set(table.snapshots.map(\.id))
        guard snapshots.allSatisfy({ $0.isStop || ids.contains($0.id) || $0.timestamp <= table.updatedAt.rawValue })
        else {
            return .refuse(.laterVersion)
        }
        guard marks.folder == place.folder else { return .replace }
        let (schemaUpdates, snapshotUpdates) = updates(to: table)
        var updates = schemaUpdates + snapshotUpdates
        if marks.withheldAt != nil {
            updates.append(["action": "remove-properties", "removals": [.string(CatalogMarks.withheldKey)]])
        }
        return updates.isEmpty ? .nothing : .commit(commit(updates))
    }

    /// The body of the commit that leaves the table with one snapshot, which nobody can read. A table without any would
    /// pass for an empty one. Nil if it is withheld already, or is not Myelin's.
    public func withholding(at place: CatalogPlace) -> JSONValue? {
        guard marks.belongs(to: place), snapshots.map(\.isStop) != [true] else { return nil }
        let mark = JSONValue([(CatalogMarks.withheldKey, JSONValue.string("\(place.seenAt.rawValue)"))])
        var updates: [JSONValue] = Set(references + ["main"]).sorted().map {
            ["action": "remove-snapshot-ref", "ref-name": .string($0)]
        }
        updates += snapshots.map { Self.removal(of: $0.id) }
        // No version has this id, because theirs are random, and no earlier stop, because the number rises.
        let number = lastSequenceNumber + 1
        let stop = Snapshot(
            id: Int64(number), parentID: nil, sequenceNumber: number,
            timestamp: max(place.seenAt, Timestamp(rawValue: updatedAt)),
            manifestList: "\(place.folder)/metadata/\(Self.stopName)", schemaID: schemaID ?? 0,
            summary: ["operation": "overwrite"])
        updates += [["action": "add-snapshot", "snapshot": stop.json], Self.branch(at: stop.id)]
        updates.append(["action": "set-properties", "updates": mark])
        return commit(updates)
    }

    private func commit(_ updates: [JSONValue]) -> JSONValue {
        let requirements: [JSONValue] = [
            ["type": "assert-table-uuid", "uuid": .string(uuid)],
            ["type": "assert-ref-snapshot-id", "ref": "main", "snapshot-id": currentID.map { JSONValue($0) } ?? .null],
            ["type": "assert-current-schema-id", "current-schema-id": JSONValue(schemaID ?? 0)],
        ]
        return ["requirements": .array(requirements), "updates": .array(updates)]
    }

    /// The body that begins a creation. A creation at once would number the fields anew, unlike those in the files.
    public static func staging(_ table: TableMetadata, as name: String) -> JSONValue {
        [
            "name": .string(name), "location": .string(table.location), "schema": table.schema.forJava.json,
            "partition-spec": table.partitionSpec, "stage-create": true, "properties": ["format-version": "2"],
        ]
    }

    /// The body of the commit that ends a staged creation.
    public func creation(of table: TableMetadata, at place: CatalogPlace) -> JSONValue {
        let (schemaUpdates, snapshotUpdates) = updates(to: table)
        let identity: [JSONValue] = [
            ["action": "assign-uuid", "uuid": .string(uuid)],
            ["action": "upgrade-format-version", "format-version": 2],
        ]
        let properties = Self.properties.adding(.object([JSONMember(CatalogMarks.folderKey, .string(place.folder))]))
        let layout: [JSONValue] = [
            ["action": "add-spec", "spec": table.partitionSpec], ["action": "set-default-spec", "spec-id": -1],
            ["action": "add-sort-order", "sort-order": TableMetadata.unsorted],
            ["action": "set-default-sort-order", "sort-order-id": -1],
            ["action": "set-location", "location": .string(table.location)],
            ["action": "set-properties", "updates": properties],
        ]
        let updates = [identity, schemaUpdates, layout, snapshotUpdates].flatMap { $0 }
        return ["requirements": [["type": "assert-create"]], "updates": .array(updates)]
    }

    private func updates(to table: TableMetadata) -> (schemas: [JSONValue], snapshots: [JSONValue]) {
        var (schemaUpdates, snapshotUpdates) = ([JSONValue](), [JSONValue]())
        // A catalog numbers its schemas itself: it reuses an equal one, or else takes the next id.
        var known = schemas
        func id(of schema: IcebergSchema) -> Int {
            let type = IcebergType.structure(schema.forJava.fields).json
            if let equal = known.first(where: { IcebergType.structure($0.fields).json == type }) { return equal.id }
            let new = IcebergSchema(id: (known.map(\.id).max() ?? -1) + 1, fields: schema.forJava.fields)
            known.append(new)
            schemaUpdates.append([
                "action": "add-schema", "schema": new.json,
                "last-column-id": JSONValue(max(lastColumnID, table.lastColumnID)),
            ])
            return new.id
        }
        for var snapshot in missingSnapshots(of: table) {
            snapshot.schemaID = id(of: table.earlierSchemas.first { $0.id == snapshot.schemaID } ?? table.schema)
            snapshotUpdates.append(["action": "add-snapshot", "snapshot": snapshot.json])
        }
        let current = id(of: table.schema)
        if current != schemaID {
            schemaUpdates.append(["action": "set-current-schema", "schema-id": JSONValue(current)])
        }
        if let id = table.currentSnapshot?.id, id != currentID {
            snapshotUpdates.append(Self.branch(at: id))
        }
        let kept = Set(table.snapshots.map(\.id))
        snapshotUpdates += snapshots.filter { !kept.contains($0.id) }.map { Self.removal(of: $0.id) }
        return (schemaUpdates, snapshotUpdates)
    }

    /// The snapshots after the last one that the catalog has. A table that was withheld continues with the latest.
    ///
    /// A catalog takes no sequence number twice, so a snapshot that returns gets a higher one. Readers take the numbers
    /// of files from the manifests.
    private func missingSnapshots(of table: TableMetadata) -> [Snapshot] {
        let known = Set(snapshots.map(\.id))
        let missing = table.snapshots[(table.snapshots.lastIndex { known.contains($0.id) }.map { $0 + 1 } ?? 0)...]
        let isResumed = marks.withheldAt != nil
        let earliest = Timestamp(rawValue: isResumed ? updatedAt - Self.ageMillisecondsMax : 0)
        var number = lastSequenceNumber
        return (isResumed ? missing.suffix(1) : missing).map { own in
            number = max(own.sequenceNumber, number + 1)
            return Snapshot(
                id: own.id, parentID: own.parentID, sequenceNumber: number, timestamp: max(own.timestamp, earliest),
                manifestList: own.manifestList, schemaID: own.schemaID, summary: own.summary)
        }
    }

    private static func branch(at id: Int64) -> JSONValue {
        ["action": "set-snapshot-ref", "ref-name": "main", "type": "branch", "snapshot-id": JSONValue(id)]
    }

    /// Older catalogs take only one id in such an update.
    private static func removal(of id: Int64) -> JSONValue {
        ["action": "remove-snapshots", "snapshot-ids": [JSONValue(id)]]
    }
}
