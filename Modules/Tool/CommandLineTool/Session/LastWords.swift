// SPDX-License-Identifier: Apache-2.0

import Synchronization

/// An action to run if the second signal ends the process in the middle of an operation.
package final class LastWords: Sendable {
    private let words = Mutex<(@Sendable () -> Void)?>(nil)

    /// - Parameter words: The action; nil clears it.
    func prepare(_ words: (@Sendable () -> Void)?) { self.words.withLock { $0 = words } }

    package func say() {
        let prepared = words.withLock { $0 }
        prepared?()
    }
}
