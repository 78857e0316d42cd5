// SPDX-License-Identifier: Apache-2.0

import MyelinClient
import Primitives
import Text

/// Payload for measuring: text that compresses about as well as JSON events do, different in each record.
package struct BenchPayload {
    /// They are sent in turn. There are enough of them that caching does not distort the result.
    private let values: [SharedBytes]

    package init(byteCount: Int) {
        var entropy = Entropy(seed: 1)
        let count = min(4096, max(4, (4 << 20) / byteCount))
        values = (0..<count).map { _ in Self.value(byteCount: byteCount, &entropy) }
    }

    /// - Parameter onProgress: Called after each round through the values, with the records sent before that round.
    package func send(
        _ recordCount: Int64, to topic: String, through sender: RecordSender, onProgress: (Int64) -> Void
    ) async throws {
        for number in stride(from: 0, to: recordCount, by: values.count) {
            let round = values.prefix(Int(recordCount - number))
            try await sender.send(round.map { ProducerRecord(topic: topic, value: $0) })
            onProgress(number)
        }
    }

    /// Half of the bytes repeat, half are hexadecimal digits of random numbers.
    private static func value(byteCount: Int, _ entropy: inout Entropy) -> SharedBytes {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(byteCount + 32)
        while bytes.count < byteCount {
            bytes += "\"measurement\": \"".utf8
            bytes += entropy.next().zeroPadded(to: 16, radix: 16).utf8
        }
        return SharedBytes(Array(bytes.prefix(byteCount)))
    }
}

extension [ConsumerRecord] {
    /// Of all keys and values.
    package var byteCount: Int { reduce(0) { $0 + ($1.key?.count ?? 0) + ($1.value?.count ?? 0) } }
}
