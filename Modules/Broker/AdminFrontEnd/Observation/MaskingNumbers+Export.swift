// SPDX-License-Identifier: Apache-2.0

internal import Shard
internal import Telemetry

extension MaskingNumbers {
    func add(to set: inout MetricSet) {
        for (name, topic) in topics {
            set.add(topic.byteCount, to: MetricCatalogue.maskedBytes, name)
            set.add(topic.withheldCount, to: MetricCatalogue.withheldRecords, name)
        }
        set.add(Int64(waitingByteCount), to: MetricCatalogue.maskingBytes)
        set.add(registryCount, to: MetricCatalogue.deferredMaskedReads, "registry")
        set.add(busyCount, to: MetricCatalogue.deferredMaskedReads, "busy")
    }
}
