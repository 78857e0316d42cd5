// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import FoundationEssentials
internal import MyelinClient
internal import PortalAPI
internal import Primitives
internal import RecordBatch
internal import Settings
internal import Tenancy
internal import WireProtocol

/// The copy of a retired topic, in a topic of the platform: the same partitions, and one more for the manifest.
///
/// Records are copied by conditional appends, in both directions. A copy can therefore be interrupted anywhere, and
/// continued by any number of portals at once, without a record being lost or doubled.
/// - SeeAlso: docs/guides/costs.md
struct TopicArchive: Sendable {
    /// The last header of an archived record, which holds its original offset in decimal digits.
    private static let offsetHeader = SharedBytes("myelin.offset")
    private static let batchByteCountMax = 512 << 10
    /// The settings with which a topic takes any record as it is, and has it on disk when it acknowledges.
    private static let copySettings = [
        "message.timestamp.type": "CreateTime", "message.timestamp.before.max.ms": "\(Int64.max)",
        "message.timestamp.after.max.ms": "\(Int64.max)", "max.message.bytes": "\(14 << 20)", "write.caching": "false",
    ]

    private static let tierSettings = [KeepForEver.tierSetting: "true", "local.retention.ms": "0"]

    private let retirement: Retirement
    private let environment: ClusterEnvironment

    init(of retirement: Retirement, in environment: ClusterEnvironment) {
        self.retirement = retirement
        self.environment = environment
    }

    private var partitionCount: Int { retirement.baseline.endOffsets.count }
    var edge: CopyOrigin { CopyOrigin(.archive, of: retirement.topic) }
    private func original(_ index: Int) -> TopicPartition { partition(index, of: retirement.topic) }
    private func archived(_ index: Int) -> TopicPartition { partition(index, of: retirement.archive) }
    private func partition(_ index: Int, of topic: String) -> TopicPartition {
        TopicPartition(topic: topic, partition: PartitionIndex(Int32(index)))
    }

    // MARK: Archiving

    func create() async throws {
        let topic = try await environment.admin.describeTopic(retirement.topic)
        var kept = [
            "cleanup.policy": "delete", "retention.ms": "-1", "retention.bytes": "-1",
            "min.insync.replicas": topic.replicationFactor >= 3 ? "2" : "1",
        ]
        kept[Residency.settingName] =
            topic.configs.first { $0.name == Residency.settingName && $0.origin == .topic }?.value
        // The archive inherits the rest of the protection along this edge, and erasures follow it.
        kept[CopyOrigin.settingName] = edge.description
        // The history of a tiered topic may be many times what the disks hold.
        if topic.tier != nil { kept.merge(Self.tierSettings) { $1 } }
        try await create(
            retirement.archive, partitionCount: partitionCount + 1, replicationFactor: topic.replicationFactor,
            Self.copySettings.merging(kept) { $1 })
    }

    /// Copies what the archive lacks, and then writes the manifest.
    ///
    /// - Returns: How many records the archive holds.
    func fill() async throws -> Int64 {
        var recordCount: Int64 = 0
        for (index, end) in retirement.baseline.endOffsets.enumerated() {
            var (position, last) = try await environment.lastRecord(of: archived(index))
            // An erasure has removed the last record, here and in the topic.
            if last == nil { try await environment.read(archived(index), .zero..<position) { last = $0.last } }
            let start = try last.map { try originalOffset(of: $0).next } ?? .zero
            recordCount += try await copy(original(index), start..<Offset(end), to: archived(index), at: position) {
                $0.headers + [RecordHeader(key: Self.offsetHeader, value: SharedBytes("\($0.offset.rawValue)"))]
            }.rawValue
        }
        guard try await environment.end(of: archived(partitionCount)) == .zero else { return recordCount }
        let manifest = ArchiveManifest(
            try await environment.admin.describeTopic(retirement.topic),
            schemas: try await environment.schemas.schemas(of: retirement.topic), recordCount: recordCount,
            at: environment.clock.now)
        let record = ProducerRecord(topic: retirement.archive, value: SharedBytes(Array(try manifest.json())))
        try await producing { _ = try await $0.append([record], to: archived(partitionCount), ifEndsAt: .zero) }
        return recordCount
    }

    func delete() async throws {
        try await environment.ignoring(.notFound) { () async throws(RPCError) in
            let outcomes = try await environment.admin.deleteTopics([retirement.archive], skipsUpload: true)
            for outcome in outcomes { _ = try outcome.checked() }
        }
    }

    private func originalOffset(of record: ConsumerRecord) throws -> Offset {
        guard let header = record.headers.last, header.key == Self.offsetHeader,
            let offset = Int64(String(decoding: header.value?.array ?? [], as: UTF8.self)),
            (0..<retirement.baseline.endOffsets[Int(record.partition.partition.rawValue)]).contains(offset)
        else { throw unable("offset \(record.offset) of \(record.partition) is not an archived record") }
        return Offset(offset)
    }

    // MARK: Restoring

    /// Creates the retired topic again. It checks no schemas and no timestamps until it is restored.
    func createOriginal() async throws {
        let manifest = try await manifest()
        let settings = manifest.settings(at: retirement.stepBeganAt).filter { !$0.key.isSchemaSetting }
        try await create(
            retirement.topic, partitionCount: partitionCount, replicationFactor: manifest.replicationFactor,
            settings.merging(Self.copySettings) { $1 })
    }

    /// Brings back the schemas, the records that the topic lacks, and its settings.
    func restore() async throws {
        let manifest = try await manifest()
        try await environment.schemas.restoreSchemas(manifest.schemas)
        var recordCount: Int64 = 0
        for index in 0..<partitionCount {
            let (position, last) = try await environment.lastRecord(of: original(index))
            let end = try await environment.end(of: archived(index))
            let start = try await resumption(after: last, at: position, in: index, upTo: end)
            _ = try await copy(archived(index), start..<end, to: original(index), at: position) {
                $0.headers.dropLast()
            }
            // Erased records keep their offsets, so they count. Records that are lost in another way do not.
            let first = try await environment.client.offsets(
                of: [archived(index)], at: .earliest, withinMilliseconds: environment.clock.milliseconds(of: .call))
            recordCount += end.rawValue - (first[archived(index)] ?? .zero).rawValue
        }
        guard recordCount == manifest.recordCount else {
            throw unable("'\(retirement.archive)' has \(recordCount) of its \(manifest.recordCount) records")
        }
        // An empty value restores the default.
        let pending = manifest.settings.filter { $0.key.isSchemaSetting || Self.copySettings[$0.key] != nil }
        try await environment.topics.adjust(
            retirement.topic, partitionCount: 0, Self.copySettings.mapValues { _ in "" }.merging(pending) { $1 })
    }

    /// Where the archive goes on after the records that a partition of the topic has got. They are counted, because
    /// erasures leave gaps in the archive's offsets.
    private func resumption(
        after last: ConsumerRecord?, at position: Offset, in index: Int, upTo end: Offset
    ) async throws -> Offset {
        guard position > .zero else { return .zero }
        var (skippedCount, twin) = (Int(position.rawValue) - 1, ConsumerRecord?.none)
        try await environment.read(archived(index), .zero..<end) { records in
            if twin == nil { twin = records.dropFirst(skippedCount).first }
            skippedCount = max(0, skippedCount - records.count)
        }
        guard let last, let twin, twin.timestamp == last.timestamp, twin.key == last.key, twin.value == last.value
        else { throw unable("\(original(index)) has records that are not from the archive: delete the topic") }
        return twin.offset.next
    }

    func manifest() async throws -> ArchiveManifest {
        let value = try await environment.record(at: .zero, of: archived(partitionCount))?.value
        guard let manifest = try? JSONDecoder().decode(ArchiveManifest.self, from: Data(value?.array ?? [])),
            manifest.version == ArchiveManifest.currentVersion
        else { throw unable("'\(retirement.archive)' has no manifest of version \(ArchiveManifest.currentVersion)") }
        return manifest
    }

    // MARK: Both ways

    private func create(
        _ name: String, partitionCount: Int, replicationFactor: Int16, _ settings: [String: String]
    ) async throws {
        let topic = Admin.NewTopic.with {
            ($0.name, $0.partitionCount, $0.replicationFactor) = (name, Int32(partitionCount), replicationFactor)
            $0.configs = settings.sorted { $0.key < $1.key }.map { name, value in
                .with { ($0.name, $0.value) = (name, value) }
            }
        }
        try await environment.ignoring(.alreadyExists) { () async throws(RPCError) in
            for outcome in try await environment.admin.createTopics([topic], ignoresPolicies: true) {
                _ = try outcome.checked()
            }
        }
    }

    /// - Parameter position: Where `target` must end.
    /// - Returns: Where it ends afterwards.
    private func copy(
        _ source: TopicPartition, _ offsets: Range<Offset>, to target: TopicPartition, at position: Offset,
        headers: (ConsumerRecord) -> [RecordHeader]
    ) async throws -> Offset {
        var position = position
        try await producing { producer in
            try await environment.read(source, offsets) { records in
                var rest = records[...]
                while !rest.isEmpty {
                    let batch = rest.removeBatch(ofByteCount: Self.batchByteCountMax).map {
                        ProducerRecord(
                            topic: target.topic, key: $0.key, value: $0.value, headers: headers($0),
                            timestamp: $0.timestamp)
                    }
                    _ = try await producer.append(batch, to: target, ifEndsAt: position)
                    position = Offset(position.rawValue + Int64(batch.count))
                }
            }
        }
        return position
    }

    private func producing(_ body: (Producer) async throws -> Void) async throws {
        var settings = ProducerSettings()
        (settings.codec, settings.deliveryMillisecondsMax) = (.zstd, 30_000)
        let producer = Producer(environment.client, settings: settings)
        do {
            try await body(producer)
            await producer.close()
        } catch {
            await producer.abandon()
            throw error
        }
    }

    private func unable(_ reason: String) -> ClusterTrouble { .unable(environment: environment.name, because: reason) }
}

extension ArraySlice<ConsumerRecord> {
    /// Removes at least one record, and more while they fit into one batch of the size.
    fileprivate mutating func removeBatch(ofByteCount byteCountMax: Int) -> Self {
        // Covers a record's lengths and deltas, and the added header.
        let overhead = 64
        let base = first?.timestamp.rawValue ?? 0
        var byteCount = 0
        let fitting = prefix { record in
            // A batch stores each timestamp as its distance from the first, and producers may send any.
            guard !record.timestamp.rawValue.subtractingReportingOverflow(base).overflow else { return false }
            let headers = record.headers.reduce(0) { $0 + $1.key.count + ($1.value?.count ?? 0) }
            byteCount += overhead + (record.key?.count ?? 0) + (record.value?.count ?? 0) + headers
            return byteCount <= byteCountMax
        }
        let batch = fitting.isEmpty ? prefix(1) : fitting
        removeFirst(batch.count)
        return batch
    }
}

extension String {
    fileprivate var isSchemaSetting: Bool { hasPrefix("confluent.") || hasPrefix("myelin.schema.") }
}
