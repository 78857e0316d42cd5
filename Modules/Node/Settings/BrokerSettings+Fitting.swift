// SPDX-License-Identifier: Apache-2.0

/// Ends the description of each of `BrokerSettings.buffers`.
let smallMemoryNote = "The default shrinks in proportion if the process may use less than 2 GiB."

extension BrokerSettings {
    /// The buffers whose defaults follow the memory.
    package static let buffers: [BrokerKey<Int>] = [
        .queuedRequestBytesMax, .cleanerMapBytesMax, .tierReadBufferBytes, .tierUploadBufferBytes, .relayBufferBytes,
        .responseBufferBytes,
    ]
    /// The buffers' full defaults take five eighths of this, which leaves the rest to connections and the page cache.
    private static let ampleMebibytes = 2_048
    /// Besides its share of the buffers, each shard may hold one large request and one piece for the object store.
    private static let shardMebibytesMin = 256
    /// Producer states then take about an eighth of the memory.
    private static let producerStatesPerMebibyte = 512

    /// These settings, with defaults for the shards and the buffers that suit the process's limits. Given values stay.
    package func fitted(processorCount: Int, memoryByteCount: Int) -> BrokerSettings {
        var result = self
        func fit(_ name: String, _ value: Int) {
            if sources[name] == nil { result.sources[name] = [SettingSource(origin: .builtIn, value: "\(value)")] }
        }
        let mebibytes = memoryByteCount >> 20
        fit(
            BrokerSetting.numNetworkThreads.name, max(1, min(processorCount, mebibytes / Self.shardMebibytesMin, 1_024))
        )
        fit(BrokerSetting.producerStatesMax.name, max(1, mebibytes) * Self.producerStatesPerMebibyte)
        guard mebibytes < Self.ampleMebibytes else { return result }
        for key in Self.buffers { fit(key.name, max(1 << 20, BrokerSettings()[key] / Self.ampleMebibytes * mebibytes)) }
        return result
    }
}
