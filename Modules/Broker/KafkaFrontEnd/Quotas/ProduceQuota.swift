// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import Shard

/// The quotas of a producer that has no Kafka connection. It shares them with its user's connections.
package struct ProduceQuota: Sendable {
    private let rates: ClientRates

    /// Nil if the producer has no quota.
    package init?(user: String, clientID: String, on shard: BrokerShard) {
        guard KafkaService.of(shard).hasQuotas, let rates = ClientRates.of(user, clientID: clientID, on: shard) else {
            return nil
        }
        self.rates = rates
    }

    /// Charges a request and returns 0, or returns the nanoseconds that the producer still owes for earlier requests.
    package func admit(byteCount: Int, of row: ClientRow?, on shard: BrokerShard) -> Int64 {
        let now = shard.now
        let throttle = Throttle(rates, rates.produce?.waitNanoseconds(at: now) ?? 0, for: .producerByteRate, at: now)
        if throttle.nanoseconds > 0 {
            KafkaService.of(shard).metrics.throttled(throttle.key, byNanoseconds: throttle.nanoseconds)
            row?.throttle(by: throttle.key, forNanoseconds: throttle.nanoseconds, at: now)
        } else {
            charge(byteCount: byteCount, at: now)
        }
        return throttle.nanoseconds
    }

    package func charge(byteCount: Int, at now: Instant) { _ = rates.produce?.use(Double(byteCount), at: now) }

    package func charge(_ busyTime: Duration, at now: Instant) {
        rates.request?.use(busyTime / .nanoseconds(1), at: now)
    }
}
