// SPDX-License-Identifier: Apache-2.0

public import StorageEngine

extension Manifest {
    /// The transactions that have records in the remote log, and whose markers follow it. Old releases list none.
    public var openTransactions: [OpenTransaction] {
        isEmpty ? [] : LogHistory(producers: producers).openTransactions(before: end)
    }
}
