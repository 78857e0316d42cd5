// SPDX-License-Identifier: Apache-2.0

internal import Synchronization

/// Wakes tasks that wait for a change. Rings that a task has not heard yet count as one.
final class Doorbells: Sendable {
    /// One task's bell. It rings for as long as the task keeps it.
    final class Bell: Sendable {
        private let rings: AsyncStream<Void>
        fileprivate let button: AsyncStream<Void>.Continuation
        private let owner: Doorbells

        fileprivate init(of owner: Doorbells) {
            (rings, button) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
            self.owner = owner
        }

        deinit { _ = owner.buttons.withLock { [id = ObjectIdentifier(self)] in $0?.removeValue(forKey: id) } }

        func ring() { button.yield() }

        func close() { button.finish() }

        /// Returns false if the bell is closed or the task is cancelled.
        func wait() async -> Bool {
            for await _ in rings { return !Task.isCancelled }
            return false
        }
    }

    /// Nil once the bells are closed.
    private let buttons = Mutex<[ObjectIdentifier: AsyncStream<Void>.Continuation]?>([:])

    var isEmpty: Bool { buttons.withLock { $0?.isEmpty ?? true } }

    func add() -> Bell {
        let bell = Bell(of: self)
        buttons.withLock { buttons in
            if buttons == nil { bell.close() } else { buttons?[ObjectIdentifier(bell)] = bell.button }
        }
        return bell
    }

    func ring() {
        guard let all = buttons.withLock({ $0 }) else { return }
        for button in all.values { button.yield() }
    }

    /// Also closes the bells that are added later.
    func close() {
        guard let all = buttons.withLock({ $0.take() }) else { return }
        for button in all.values { button.finish() }
    }
}
