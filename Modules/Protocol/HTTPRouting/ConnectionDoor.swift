// SPDX-License-Identifier: Apache-2.0

internal import NIOCore
internal import Synchronization

/// The way back from the task that answers a request to the event loop of its connection.
///
/// A listener that shuts down closes its connections and ends its loop without waiting for those tasks. NIO forbids
/// giving work to that loop afterwards.
final class ConnectionDoor: Sendable {
    /// Nil once the connection is closed.
    private let loop: Mutex<(any EventLoop)?>

    init(to loop: any EventLoop) { self.loop = Mutex(loop) }

    func close() { loop.withLock { $0 = nil } }

    /// Returns false, and drops the work, if the connection is closed.
    @discardableResult
    func maybeExecute(_ work: @escaping @Sendable () -> Void) -> Bool {
        loop.withLock { loop in
            loop?.execute(work)
            return loop != nil
        }
    }

    /// Waits for the future that `work` makes on the loop.
    func submit(_ work: @escaping @Sendable () -> EventLoopFuture<Void>) async throws {
        try await withCheckedThrowingContinuation { (done: CheckedContinuation<Void, any Error>) in
            let isOpen = maybeExecute { work().whenComplete { done.resume(with: $0) } }
            if !isOpen { done.resume(throwing: ChannelError.ioOnClosedChannel) }
        }
    }
}
