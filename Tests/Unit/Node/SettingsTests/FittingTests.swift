// SPDX-License-Identifier: Apache-2.0

import Settings
import Testing

struct FittingTests {
    @Test(
        "shards follow processors and memory, and buffers shrink below 2 GiB",
        arguments: [
            (4, 65_536, 4, 128), (96, 4_096, 16, 128), (8, 2_048, 8, 128), (8, 512, 2, 32), (2, 1, 1, 1),
            (4_096, 1 << 30, 1_024, 128),
        ])
    func defaults(processorCount: Int, mebibytes: Int, shardCount: Int, requestMebibytes: Int) {
        let settings = BrokerSettings().fitted(processorCount: processorCount, memoryByteCount: mebibytes << 20)
        #expect(settings[.numNetworkThreads] == shardCount)
        #expect(settings[.queuedRequestBytesMax] == requestMebibytes << 20)
        #expect(BrokerSettings.buffers.map { settings[$0] }.reduce(0, +) <= max(6 << 20, (mebibytes << 20) / 8 * 5))
    }

    @Test("given values win, and the others are shown as defaults")
    func given() throws {
        let layers = SettingLayers(flags: ["num.network.threads": "8"], file: ["queued.max.request.bytes": "-1"])
        let settings = try BrokerSettings(layers).fitted(processorCount: 1, memoryByteCount: 256 << 20)
        #expect(settings[.numNetworkThreads] == 8 && settings[.queuedRequestBytesMax] == -1)
        let explained = try settings.explain("myelin.tier.read.buffer.bytes")
        #expect(explained.value == "\(32 << 20)" && explained.origin == .builtIn)
    }
}
