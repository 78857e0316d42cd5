// SPDX-License-Identifier: Apache-2.0

internal import HTTPEvents
internal import Synchronization

/// Counts the requests in progress, and refuses new ones while the broker starts or stops. A stream counts only until
/// it has begun.
final class OpenRequests: Sendable {
    /// As many as the port has connections. A request goes on for a while after its connection has broken.
    static let countMax = 1_000
    static let closed = EventRefusal(status: 503, "This broker is starting or stopping.")

    private static let drainTime = Duration.seconds(5)
    private static let pause = Duration.milliseconds(50)

    private let isOpen = Atomic(false)
    private let count = Atomic(0)

    func open() { isOpen.store(true, ordering: .sequentiallyConsistent) }

    /// Unless it throws, the caller must call `leave`.
    func enter() throws(EventRefusal) {
        let isFull = count.add(1, ordering: .sequentiallyConsistent).newValue > Self.countMax
        guard isFull || !isOpen.load(ordering: .sequentiallyConsistent) else { return }
        leave()
        throw isFull ? EventRefusal(status: 503, "Too many requests are in progress.") : Self.closed
    }

    func leave() { count.subtract(1, ordering: .sequentiallyConsistent) }

    /// Refuses new requests, and gives those in progress a few seconds to be answered.
    func drain() async {
        isOpen.store(false, ordering: .sequentiallyConsistent)
        let deadline = ContinuousClock.now + Self.drainTime
        while count.load(ordering: .sequentiallyConsistent) > 0, .now < deadline {
            guard (try? await Task.sleep(for: Self.pause)) != nil else { return }
        }
    }
}
