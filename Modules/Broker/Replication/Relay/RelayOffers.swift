// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// The receipts of batches that another broker has uploaded, and that a leader is about to append to one partition.
///
/// The leader may refuse or rewrite such a batch, so a receipt is used only if its bytes equal what was written.
public struct RelayOffers: Sendable {
    /// A further batch is uploaded a second time.
    private static let countMax = 16_384
    /// How many offers one batch is compared with. Batches are written in the order of their offers, so only refused
    /// ones come before the match.
    private static let comparisonCountMax = 256

    private var offers: ArraySlice<(receipt: RelayReceipt, deadline: Instant)> = []

    public init() {}

    var isEmpty: Bool { offers.isEmpty }

    public mutating func add(_ receipt: RelayReceipt, until deadline: Instant) {
        if offers.count < Self.countMax { offers.append((receipt, deadline)) }
    }

    /// Takes the offer of a batch, and returns a receipt for its `body`.
    ///
    /// - Parameters:
    ///   - body: The written batch without the leading `stampByteCount` bytes, which the leader has changed.
    ///   - bytes: Resolves a reference.
    public mutating func take(
        _ body: SharedBytes, stampByteCount: Int, bytes: (RelayReference) -> SharedBytes?
    ) -> RelayReceipt? {
        for place in offers.indices.prefix(Self.comparisonCountMax) {
            let receipt = offers[place].receipt
            let reference = receipt.reference.dropFirst(stampByteCount)
            guard reference.byteCount == body.count, bytes(reference) == body else { continue }
            offers.swapAt(place, offers.startIndex)
            offers = offers.dropFirst()
            return RelayReceipt(reference: reference, holders: receipt.holders)
        }
        return nil
    }

    public mutating func expire(at now: Instant) { offers = offers.filter { $0.deadline > now }[...] }
}
