// SPDX-License-Identifier: Apache-2.0

internal import Governance
internal import MyelinClient
internal import Primitives
internal import SchemaRegistry

/// A record prepared for display.
struct SeenRecord: Sendable {
    var partition: Int32
    var offset: Int64
    var timestamp: Timestamp
    var key: String?
    /// Masked fields are hidden. nil for a tombstone.
    var value: String?
}

extension ClusterEnvironment {
    private static let partitionCountMax = 64
    private static let textLengthMax = 4_000
    private static let readMilliseconds: Int64 = 3_000

    /// The latest records of a topic, newest first, as far as they can be read within `readMilliseconds`.
    func latestRecords(of topic: OwnedTopic, atMost count: Int) async throws -> [SeenRecord] {
        let partitionCount = min(try await client.partitionCount(of: topic.name), Self.partitionCountMax)
        let partitions = (0..<partitionCount).map {
            TopicPartition(topic: topic.name, partition: PartitionIndex(Int32($0)))
        }
        let starts = try await client.offsets(of: partitions, at: .earliest, withinMilliseconds: Self.readMilliseconds)
        let ends = try await client.offsets(of: partitions, at: .latest, withinMilliseconds: Self.readMilliseconds)
        var places: [TopicPartition: Offset?] = [:]
        for (partition, end) in ends {
            let start = max(starts[partition] ?? .zero, Offset(max(0, end.rawValue - Int64(count))))
            if start < end { places[partition] = start }
        }
        guard !places.isEmpty else { return [] }
        return try await read(places, upTo: ends).sorted { ($1.timestamp, $1.offset) < ($0.timestamp, $0.offset) }
            .prefix(count).map { SeenRecord($0, masking: topic.maskedFields, lengthMax: Self.textLengthMax) }
    }

    private func read(
        _ places: [TopicPartition: Offset?], upTo ends: [TopicPartition: Offset]
    ) async throws -> [ConsumerRecord] {
        var settings = ConsumerSettings()
        settings.fetchWaitMilliseconds = 200
        settings.fetchByteCountMax = 1 << 20
        settings.partitionByteCountMax = 256 << 10
        settings.requestMilliseconds = Self.readMilliseconds
        let consumer = Consumer(client, settings: settings)
        await consumer.assign(places, upTo: ends)
        var records: [ConsumerRecord] = []
        let deadline = ContinuousClock.now + .milliseconds(Self.readMilliseconds)
        do {
            while await !consumer.hasReachedEnd, ContinuousClock.now < deadline { records += try await consumer.poll() }
        } catch {
            try? await consumer.close()
            throw error
        }
        try await consumer.close()
        return records
    }
}

extension SeenRecord {
    fileprivate init(_ record: ConsumerRecord, masking fields: [String], lengthMax: Int) {
        partition = record.partition.partition.rawValue
        offset = record.offset.rawValue
        timestamp = record.timestamp
        key = record.keyText.map { String($0.prefix(lengthMax)) }
        value = record.valueText.map { String(Self.masked($0, fields).prefix(lengthMax)) }
    }

    /// Hides the values of the named members at any depth. Text that is not JSON is hidden entirely, because the
    /// members cannot be located in it.
    static func masked(_ text: String, _ fields: [String]) -> String {
        guard !fields.isEmpty else { return text }
        guard let value = try? JSONValue(parsing: text) else { return "•••" }
        return value.masking(Set(fields)).text
    }
}

extension JSONValue {
    fileprivate func masking(_ fields: Set<String>) -> JSONValue {
        switch self {
        case .null, .boolean, .number, .string: self
        case .array(let values): .array(values.map { $0.masking(fields) })
        case .object(let members):
            .object(
                members.map {
                    JSONMember($0.name, fields.contains($0.name) ? .string("•••") : $0.value.masking(fields))
                })
        }
    }
}
