// SPDX-License-Identifier: Apache-2.0

/// Repeats in the log what a starting node waits for, until the wait is over or the reminder is released.
package final class StartReminder: Sendable {
    /// An ordinary start of a whole cluster is over by then.
    private static let patience = Duration.seconds(10)
    private static let interval = Duration.seconds(30)

    private let work: Task<Void, Never>

    /// - Parameter obstacle: What the node waits for and what an operator can do; nil once it no longer waits.
    package init(log: EventLog, obstacle: @escaping @Sendable () async -> String?) {
        work = Task {
            var pause = Self.patience
            while (try? await Task.sleep(for: pause)) != nil, let reason = await obstacle() {
                log.warning("this node is waiting: \(reason)")
                pause = Self.interval
            }
        }
    }

    deinit { work.cancel() }

    package func end() { work.cancel() }
}
