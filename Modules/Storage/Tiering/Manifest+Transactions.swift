// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import StorageEngine

extension Manifest {
    /// The transactions that have records in the remote log, and whose markers follow it. Old releases list none.
    public var openTransactions: [OpenTransaction] {
        isEmpty ? [] : LogHistory(producers: producers).openTransactions(before: end)
    }

    /// Whether transactions may be open at the end that `openTransactions` lacks. An old release may have written any
    /// manifest without a nonce.
    public func mayOmitTransactions(named name: ObjectName) -> Bool {
        !isEmpty && (producers == Self.doubtfulProducers || name.nonce == 0 && openTransactions.isEmpty)
    }

    /// Keeps `mayOmitTransactions` true under a name with a nonce, until an upload replaces the producers.
    public mutating func keepDoubtAboutTransactions() { producers = Self.doubtfulProducers }

    /// No snapshot decodes from this, so every release takes the producers for forgotten.
    private static var doubtfulProducers: SharedBytes { SharedBytes([0] as [UInt8]) }
}
