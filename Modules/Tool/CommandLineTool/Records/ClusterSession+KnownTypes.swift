// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import PortalAPI
import Primitives
import RecordBatch
import Text
import ToolRecords

extension NodeSession {
    func knownTypes(of topic: String) async throws -> KnownTypes {
        let chosen = try await partitions(of: topic).map { TopicPartition(topic: topic, partition: $0) }
        let count = max(KnownTypes.recordCount / max(chosen.count, 1), 1)
        return try await withClient { client in
            var settings = ConsumerSettings()
            settings.isolationLevel = .readCommitted
            settings.offsetReset = .none
            let range = try await RecordRange(
                of: chosen, from: .countFromEnd(Int64(count)), until: .latest, settings.isolationLevel, in: client)
            let consumer = Consumer(client, settings: settings)
            await consumer.assign(range.starts, upTo: range.ends)
            var types = KnownTypes()
            while await !consumer.hasReachedEnd {
                for value in try await consumer.poll().compactMap(\.record.value) { types.add(value) }
            }
            try await consumer.close()
            return types
        }
    }
}

extension TeamSession {
    func knownTypes(of topic: String) async throws -> KnownTypes {
        let newest = call(RecordEndpoints.records, topic).adding("order", RecordOrder.newest.rawValue)
        let page: RecordList = try await portal.ask(
            newest.adding("whole", "true").adding("limit", "\(KnownTypes.recordCount)"))
        var types = KnownTypes()
        for value in page.items.compactMap(\.value) { types.add(SharedBytes(value)) }
        return types
    }
}
