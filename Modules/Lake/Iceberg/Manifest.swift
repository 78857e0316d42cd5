// SPDX-License-Identifier: Apache-2.0

public import Primitives
public import Text

/// A file that lists data files.
public struct Manifest: Sendable {
    struct Entry: Sendable {
        enum Status: Int { case existing, added, deleted }

        var status: Status
        /// The snapshot that added the file, or that deleted it.
        var snapshotID: Int
        /// The version of the table that added the file.
        let sequenceNumber: Int
        var file: DataFile
    }

    /// What a manifest list says about one manifest.
    public struct Listing: Sendable {
        public let path: String
        let record: [UInt8]
    }

    let listing: Listing
    /// The entries of the files that are in the table.
    let live: [Entry]
    let recordCount, byteCount: Int

    private init(_ listing: Listing, _ entries: [Entry]) {
        self.listing = listing
        live = entries.filter { $0.status != .deleted }
        recordCount = live.reduce(0) { $0 + $1.file.recordCount }
        byteCount = live.reduce(0) { $0 + $1.file.byteCount }
    }

    public var path: String { listing.path }

    // MARK: Reading

    public init(_ listing: Listing, bytes: SharedBytes) throws(ParseError) {
        self.init(listing, try AvroContainer.records(of: bytes, Self.readEntry))
    }

    public static func listings(in manifestList: SharedBytes) throws(ParseError) -> [Listing] {
        try AvroContainer.records(of: manifestList) { reader throws(DecodeError) in
            Listing(path: try reader.readText(), record: reader.bytes.array)
        }
    }

    private static func readEntry(_ reader: inout ByteReader) throws(DecodeError) -> Entry {
        let status = Entry.Status(rawValue: try reader.readLong()) ?? .existing
        let (snapshotID, sequenceNumber) = (try reader.readPresentLong(), try reader.readPresentLong())
        _ = (try reader.readPresentLong(), try reader.readLong())
        let (path, _) = (try reader.readText(), try reader.readText())
        let day = if let bucket = ObjectName.bucket(of: path) { bucket } else { try reader.readPresentLong() }
        var file = DataFile(
            path: path, day: day,
            recordCount: try reader.readLong(),
            byteCount: try reader.readLong())
        file.statistics = try reader.readBytes(count: reader.remaining).array
        return Entry(status: status, snapshotID: snapshotID, sequenceNumber: sequenceNumber, file: file)
    }

    // MARK: Writing

    /// A new manifest of the current snapshot of `metadata`, and its file.
    static func make(
        _ entries: [Entry], at path: String, snapshotID: Int, of metadata: TableMetadata
    ) -> (Manifest, SharedBytes) {
        let bytes = AvroContainer.file(
            of: entries.map { record(of: $0, hasDay: metadata.isPartitioned) },
            schema: metadata.isPartitioned ? dayEntrySchema : plainEntrySchema,
            header: [
                "schema": metadata.schema.json.text, "schema-id": "\(metadata.schema.id)",
                "partition-spec": metadata.partitionFields.text, "partition-spec-id": "0", "format-version": "2",
                "content": "data",
            ])
        let oldest = entries.filter { $0.status != .deleted }.map(\.sequenceNumber).min() ?? metadata.version
        let groups = [Entry.Status.added, .existing, .deleted].map { status in entries.filter { $0.status == status } }
        var writer = ByteWriter()
        writer.writeText(path)
        for number in [bytes.count, 0, 0, metadata.version, oldest, snapshotID] { writer.writeLong(number) }
        for group in groups { writer.writeLong(group.count) }
        for group in groups { writer.writeLong(group.reduce(0) { $0 + $1.file.recordCount }) }
        // The list of one summary, whose days are neither null nor NaN.
        writer.writePresent()
        if metadata.isPartitioned {
            writer.writeLong(1)
            writer.writeBool(false)
            writer.writePresent()
            writer.writeBool(false)
            let days = entries.map(\.file.day)
            for day in [days.min(), days.max()] {
                writer.writePresent()
                writer.writeSized(Int32(day ?? 0).littleEndianBytes)
            }
        }
        writer.writeLong(0)
        return (Manifest(Listing(path: path, record: writer.bytes), entries), bytes)
    }

    static func list(of manifests: [Manifest], for snapshot: Snapshot) -> SharedBytes {
        AvroContainer.file(
            of: manifests.map(\.listing.record), schema: listSchema,
            header: [
                "snapshot-id": "\(snapshot.id)", "parent-snapshot-id": snapshot.parentID.map(String.init) ?? "null",
                "sequence-number": "\(snapshot.sequenceNumber)", "format-version": "2",
            ])
    }

    private static func record(of entry: Entry, hasDay: Bool) -> [UInt8] {
        var writer = ByteWriter()
        writer.writeLong(entry.status.rawValue)
        for number in [entry.snapshotID, entry.sequenceNumber, entry.sequenceNumber] {
            writer.writePresent()
            writer.writeLong(number)
        }
        writer.writeLong(0)
        writer.writeText(entry.file.path)
        writer.writeText("PARQUET")
        if hasDay {
            writer.writePresent()
            writer.writeLong(entry.file.day)
        }
        for number in [entry.file.recordCount, entry.file.byteCount] { writer.writeLong(number) }
        writer.writeBytes(entry.file.statistics)
        return writer.bytes
    }

    private typealias Avro = AvroContainer

    private static let dayEntrySchema = entrySchema(hasDay: true), plainEntrySchema = entrySchema(hasDay: false)

    private static func entrySchema(hasDay: Bool) -> String {
        let day = Avro.optional(
            TableMetadata.partitionFieldID, TableMetadata.partitionName, ["type": "int", "logicalType": "date"])
        let file = [
            Avro.field(134, "content", "int"), Avro.field(100, "file_path", "string"),
            Avro.field(101, "file_format", "string"),
            Avro.field(102, "partition", Avro.record("r102", hasDay ? [day] : [])),
            Avro.field(103, "record_count", "long"), Avro.field(104, "file_size_in_bytes", "long"),
            Avro.map(108, "column_sizes", keyID: 117, to: "long"),
            Avro.map(109, "value_counts", keyID: 119, to: "long"),
            Avro.map(110, "null_value_counts", keyID: 121, to: "long"),
            Avro.map(137, "nan_value_counts", keyID: 138, to: "long"),
            Avro.map(125, "lower_bounds", keyID: 126, to: "bytes"),
            Avro.map(128, "upper_bounds", keyID: 129, to: "bytes"),
        ]
        let entry = [
            Avro.field(0, "status", "int"), Avro.optional(1, "snapshot_id", "long"),
            Avro.optional(3, "sequence_number", "long"), Avro.optional(4, "file_sequence_number", "long"),
            Avro.field(2, "data_file", Avro.record("r2", file)),
        ]
        return Avro.record("manifest_entry", entry).text
    }

    private static let listSchema: String = {
        let summary = [
            Avro.field(509, "contains_null", "boolean"), Avro.optional(518, "contains_nan", "boolean"),
            Avro.optional(510, "lower_bound", "bytes"), Avro.optional(511, "upper_bound", "bytes"),
        ]
        let manifest = [
            Avro.field(500, "manifest_path", "string"), Avro.field(501, "manifest_length", "long"),
            Avro.field(502, "partition_spec_id", "int"), Avro.field(517, "content", "int"),
            Avro.field(515, "sequence_number", "long"), Avro.field(516, "min_sequence_number", "long"),
            Avro.field(503, "added_snapshot_id", "long"), Avro.field(504, "added_files_count", "int"),
            Avro.field(505, "existing_files_count", "int"), Avro.field(506, "deleted_files_count", "int"),
            Avro.field(512, "added_rows_count", "long"), Avro.field(513, "existing_rows_count", "long"),
            Avro.field(514, "deleted_rows_count", "long"),
            Avro.optional(
                507, "partitions", ["type": "array", "items": Avro.record("r508", summary), "element-id": 508]),
        ]
        return Avro.record("manifest_file", manifest).text
    }()
}
