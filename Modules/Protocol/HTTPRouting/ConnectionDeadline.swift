// SPDX-License-Identifier: Apache-2.0

internal import NIOCore

/// The deadline of one connection, on its event loop.
///
/// Each request moves it three times, and cancelling one of NIO's timers searches all of them. So the timer stays
/// when the deadline moves to a later time, and is set again when it fires too early.
final class ConnectionDeadline {
    private var due: (time: NIODeadline, act: () -> Void)?
    private var timer: (time: NIODeadline, task: Scheduled<Void>)?

    /// Replaces the earlier deadline and its action.
    func set(_ time: NIODeadline, on loop: any EventLoop, _ act: @escaping () -> Void) {
        due = (time, act)
        if let timer, timer.time <= time { return }
        timer?.task.cancel()
        timer = (time, loop.assumeIsolated().scheduleTask(deadline: time) { self.fire(at: time, on: loop) })
    }

    func cancel() {
        timer?.task.cancel()
        timer = nil
        due = nil
    }

    private func fire(at time: NIODeadline, on loop: any EventLoop) {
        timer = nil
        guard let due = due.take() else { return }
        if due.time <= time { due.act() } else { set(due.time, on: loop, due.act) }
    }
}
