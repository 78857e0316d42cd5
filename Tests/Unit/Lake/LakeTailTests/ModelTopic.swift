// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import DuckDBProcess
import Foundation
import Iceberg
import LakeTail
import MaskedReading
import MyelinClient
import Primitives
import RecordBatch
import SchemaRegistry
import Synchronization
import Tenancy
import TestDuckDB
import Text
import WireProtocol

/// The topic `shop.sales` with one partition and no table, as its broker and the portal's rows have it.
final class ModelTopic: TailBrokers, RegistrySource {
    struct State {
        var batches: [Batch] = []
        var (start, end, epoch) = (Int64(0), Int64(0), Int32(0))
        /// The offset at which the epoch before the present one has ended.
        var formerEnd = Int64.max
        /// The first offset of an open transaction.
        var unstableStart: Int64?
        var configs: [String: String] = [:]
        var orders: [Admin.ErasureDescription] = []
        /// Set for a mirror. Its leader goes on copying these values while the link is asked.
        var link: (completeTime: Timestamp, arriving: [String])?
        var (isReadable, hasRegistry) = (true, true)
        var fetchedCount = 0
    }

    private struct TopicRows: Rows {
        let topic: OwnedTopic

        func find<R: Row>(_ type: R.Type, _ id: String) -> R? { id == topic.id ? topic as? R : nil }
        func all<R: Row>(_ type: R.Type, where member: String, is value: String) -> [R] { [] }
    }

    private static let id = TopicID(high: 1, low: 2)
    private static let limits = QueryLimits(
        timeoutMilliseconds: 120_000, memoryBytes: 256 << 20, threadCount: 1, rowCountMax: 100, byteCountMax: 1 << 20)

    let state = Mutex(State())
    let tails: Tails
    private let folder = FileManager.default.temporaryDirectory.path

    init(recordCountMax: Int = 100_000) { tails = Tails(recordCountMax: recordCountMax, fileByteCountMax: 1 << 30) }

    /// The number of records that the broker has sent so far.
    var fetchedCount: Int { state.withLock { $0.fetchedCount } }

    /// Appends one batch. A record's timestamp is 1000 more than its offset.
    func write(_ values: [String]) {
        state.withLock { state in
            var builder = BatchBuilder()
            for (index, value) in values.enumerated() {
                builder.append(
                    Record(timestamp: Timestamp(1_000 + state.end + Int64(index)), value: SharedBytes(value)))
            }
            state.batches.append(
                builder.build(using: Compressor(), baseOffset: Offset(state.end), leaderEpoch: LeaderEpoch(state.epoch))
            )
            state.end += Int64(values.count)
        }
    }

    func rows(_ range: TailRange = .whole()) async throws -> TailRows {
        let text = """
            {"environment": "test", "name": "shop.sales", "tenant": "shop", "description": "", "maskedFields": [],
            "classification": "internal", "partitionCount": 1, "settings": {}, "state": "ready", "createdBy": "",
            "createdAt": 0}
            """
        var row = try JSONDecoder().decode(OwnedTopic.self, from: Data(text.utf8))
        row.topicID = Self.id
        let parquet = ParquetFiles(
            try DuckDB(setting: installedDuckDB), in: folder, memoryBytes: 256 << 20, timeoutMilliseconds: 120_000)
        let orders = TopicOrders(reaching: row.name, among: state.withLock { $0.orders })
        let source = TailSource(row, table: nil, orders: orders, brokers: self, parquet: parquet) { [row] in
            try TailEdition(ofTopic: row.id, origins: $0, orders: { _ in orders }, TopicRows(topic: row))
        }
        return try await tails.rows(range, of: source, at: .zero)
    }

    /// The answer's rows as JSON.
    func select(_ columns: String, _ range: TailRange = .whole()) async throws -> String {
        let tail = try await rows(range)
        let table = LocalTable(schema: tail.columns.schema, files: []).adding(
            tail.files, openLines: tail.openLines, as: tail.columns.schema, stored: tail.columns.stored, omitted: nil)
        let session = QuerySession(try DuckDB(setting: installedDuckDB), scratchFolder: folder)
        let query = try await Query(checking: "SELECT \(columns) FROM shop.sales", in: session, limits: Self.limits)
        let result = try await query.run(on: [query.tables[0]: table], limits: Self.limits)
        return JSONValue.array(result.rows.map(JSONValue.array)).text
    }

    // MARK: The broker

    var registry: any RegistrySource { self }

    func describeTopics(_ names: [String]) -> [Admin.TopicDescription] {
        let state = state.withLock { $0 }
        var (topic, schemas, partition) = (Admin.TopicDescription(), Admin.TopicDescription(), Admin.PartitionInfo())
        (partition.logStartOffset, partition.leaderEpoch) = (Offset(state.start), LeaderEpoch(state.epoch))
        let end = Offset(state.end)
        (partition.highWatermark, partition.lastStableOffset, partition.logEndOffset) = (end, end, end)
        if let start = state.unstableStart { partition.lastStableOffset = Offset(start) }
        partition.byteCount = state.batches.reduce(0) { $0 + Int64($1.bytes.count) }
        if !state.isReadable { partition.error = RPCError(.unavailable, "no leader", remedy: "") }
        (topic.name, topic.topicID, topic.partitions) = (names[0], Self.id, [partition])
        topic.configs = state.configs.map { name, value in .with { ($0.name, $0.value) = (name, value) } }
        if state.link != nil { topic.mirror = .with { $0.state = .mirroring } }
        schemas.error = RPCError(.notFound, "no such topic", remedy: "")
        return [topic, schemas].suffix(names.count)
    }

    func progress(ofMirror name: String) -> [Admin.MirrorPartition] {
        guard let link = state.withLock({ $0.link }) else { return [] }
        write(link.arriving)
        let end = Offset(state.withLock { $0.end })
        return [.with { ($0.completeTime, $0.endOffset) = (link.completeTime, end) }]
    }

    func offsets(of partitions: [TopicPartition], at place: OffsetPlace) -> [TopicPartition: Offset] {
        let end = state.withLock { $0.end }
        guard case .at(let time) = place else { return [partitions[0]: Offset(end)] }
        return time.rawValue - 1_000 < end ? [partitions[0]: Offset(max(0, time.rawValue - 1_000))] : [:]
    }

    func continuations(of positions: [(TopicPartition, ReadPosition)], in topic: TopicID, byteCountMax: Int)
        -> [TopicPartition: Continuation]
    {
        let (partition, position) = positions[0]
        return state.withLock { state in
            if position.epoch != .none, position.epoch.rawValue < state.epoch,
                position.offset.rawValue > state.formerEnd
            {
                return [partition: .diverged(ReadPosition(offset: Offset(state.formerEnd), epoch: position.epoch))]
            }
            let batches = state.batches.filter { $0.header.nextOffset > position.offset }.prefix(min(byteCountMax, 1))
            state.fetchedCount += batches.reduce(0) { $0 + Int($1.header.recordCount) }
            let next = batches.last.map {
                ReadPosition(offset: $0.header.nextOffset, epoch: $0.header.partitionLeaderEpoch)
            }
            return [partition: .batches(Array(batches), next: next ?? position)]
        }
    }

    func latest() throws -> RegistryImage {
        guard state.withLock({ $0.hasRegistry }) else { throw RPCError(.unavailable, "no registry", remedy: "") }
        return RegistryImage()
    }

    func doubts(aboutIDsIn topic: String) -> (areForeign: Bool, areAwaited: Bool) { (false, false) }
    func context(of id: SchemaID, in part: RecordPart, ofTopic topic: String) -> ContextName? { nil }
}
