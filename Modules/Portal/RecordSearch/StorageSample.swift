// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch
internal import RecordPrivacy

/// Tells from some consecutive records whether their topic is a storage topic of Kafka Connect.
package struct StorageSample: Sendable {
    package static let recordCountMax = 100
    /// No further batch is decompressed after this many bytes.
    private static let byteCountMax = 4 << 20

    /// How the keys begin in `config.storage.topic`.
    private static let settingsKeys = [
        "connector-", "task-", "tasks-", "commit-", "target-state-", "session-key", "restart-connector-",
        "logger-cluster-",
    ].map { SharedBytes($0) }
    private static let statusKeys = ["status-connector-", "status-task-", "status-topic-"].map { SharedBytes($0) }
    /// The key of an offset is `["connector",{partition}]`, which old workers put into an envelope.
    private static let offsetKeys = [#"[""#, #"{"schema":null,"payload":[""#].map { SharedBytes($0) }

    private var recordCount = 0
    private var settingsKeyCount = 0
    private var stateKeyCount = 0
    private var hasSecret = false

    /// A few copied records among a team's own data do not count.
    package var isSettings: Bool { hasSecret && 2 * settingsKeyCount > recordCount }
    /// Other programs have such keys too, so this counts only if a worker writes the topic.
    package var isState: Bool { 2 * stateKeyCount > recordCount }

    /// Leaves out damaged batches, which no worker could read either.
    package init(_ batches: [Batch], from start: Offset) {
        let decompressor = Decompressor()
        var byteCount = 0
        for batch in batches where recordCount < Self.recordCountMax && byteCount < Self.byteCountMax {
            guard let records = try? RecordSlices.records(of: batch, decompressor),
                let positions = try? RecordSlices.positions(in: records)
            else { continue }
            byteCount += records.count
            for position in positions where recordCount < Self.recordCountMax {
                guard let record = try? RecordSlices(at: position, in: records, of: batch.header) else { break }
                if record.offset >= start { add(record) }
            }
        }
    }

    private mutating func add(_ record: RecordSlices) {
        recordCount += 1
        guard let key = record.key else { return }
        func beginsKey(_ start: SharedBytes) -> Bool {
            key.count >= start.count && key.slice(from: 0, count: start.count) == start
        }
        if Self.settingsKeys.contains(where: beginsKey) { settingsKeyCount += 1 }
        let isOffset = Self.offsetKeys.contains(where: beginsKey) && key.array.prefix(1_024).contains(#"",{"#.utf8)
        if isOffset || Self.statusKeys.contains(where: beginsKey) { stateKeyCount += 1 }
        hasSecret = hasSecret || ConnectorSettings.areIn(key: key, value: record.value)
    }
}
