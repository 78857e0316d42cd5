// SPDX-License-Identifier: Apache-2.0

package import Primitives

extension Backoff {
    /// The pauses between the attempts of a Kafka request.
    package static var kafkaRequests: Backoff { Backoff(firstMilliseconds: 20, atMost: 1_000) }
}
