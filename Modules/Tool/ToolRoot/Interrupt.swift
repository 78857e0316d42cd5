// SPDX-License-Identifier: Apache-2.0

@preconcurrency import Dispatch
import Foundation
import Synchronization

/// Ctrl-C and SIGTERM: the first asks the command to end, the second ends the process.
final class Interrupt: Sendable {
    private let sources: [any DispatchSourceSignal]
    private let wasAsked = Atomic(false)

    init() {
        sources = [SIGINT, SIGTERM].map { number in
            signal(number, SIG_IGN)
            return DispatchSource.makeSignalSource(signal: number, queue: .global())
        }
    }

    /// Calls `ask` at the first signal, `end` at the second.
    ///
    /// `end` has to end the process: libdispatch blocks the signals, so their default action would not.
    func onSignal(_ ask: @escaping @Sendable () -> Void, again end: @escaping @Sendable () -> Void) {
        for source in sources {
            source.setEventHandler { [self] in
                if wasAsked.exchange(true, ordering: .relaxed) { end() } else { ask() }
            }
            source.resume()
        }
    }
}
