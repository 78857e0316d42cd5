// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// Shows the progress of long work on standard error. A terminal gets a bar that is redrawn. Other output gets a line
/// every few seconds, or once a minute if nothing changes.
package final class Progress: Sendable {
    private struct State {
        var lastShown: ContinuousClock.Instant?
        var lastLine = ""
        var lastNews = ContinuousClock.now
        var isBarOnScreen = false
    }

    private let label: String
    private let console: Console
    private let terminal: Terminal
    private let start = ContinuousClock.now
    private let state = Mutex(State())

    package init(_ label: String, on context: CommandEnvironment) {
        self.label = label
        console = context.console
        terminal = context.terminal
    }

    /// - Parameters:
    ///   - fraction: 0 to 1; nil where the end is not known.
    ///   - detail: Made only when it is shown.
    package func update(_ fraction: Double?, _ detail: @autoclosure () -> String) {
        let now = ContinuousClock.now
        let interval = terminal.isErrorTerminal ? Duration.milliseconds(100) : .seconds(5)
        let isDue = state.withLock { state in
            guard now - (state.lastShown ?? start) >= interval else { return false }
            state.lastShown = now
            state.isBarOnScreen = terminal.isErrorTerminal
            return true
        }
        guard isDue else { return }
        let line = line(fraction, detail())
        let isNews = state.withLock { state in
            guard terminal.isErrorTerminal || line != state.lastLine || now - state.lastNews >= .seconds(60) else {
                return false
            }
            (state.lastLine, state.lastNews) = (line, now)
            return true
        }
        guard isNews else { return }
        console.note(
            terminal.isErrorTerminal ? "\r\u{1b}[K\(line)" : line, terminator: terminal.isErrorTerminal ? "" : "\n")
    }

    /// Takes the bar away, so that what follows has a line of its own.
    package func finish() {
        let wasOnScreen = state.withLock { state in
            defer { state.isBarOnScreen = false }
            return state.isBarOnScreen
        }
        if wasOnScreen { console.note("\r\u{1b}[K", terminator: "") }
    }

    package var elapsed: Duration { ContinuousClock.now - start }

    private func line(_ fraction: Double?, _ detail: String) -> String {
        guard let fraction else { return TextWidth.cut("\(label): \(detail)", to: (terminal.width ?? 200) - 1) }
        let share = min(max(fraction, 0), 1)
        let percent = TextWidth.pad("\(Int(share * 100))", to: 3, on: .right)
        guard terminal.isErrorTerminal else { return "\(label): \(percent) %, \(detail)" }
        let width = 24
        let filled = Int(share * Double(width))
        let bar = String(repeating: "█", count: filled) + String(repeating: "░", count: width - filled)
        return TextWidth.cut("\(label) \(bar) \(percent) % \(detail)", to: (terminal.width ?? 80) - 1)
    }
}
