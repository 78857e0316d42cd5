// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// One relay object, from its first batch until each of its readers has loaded it or failed to.
///
/// A batch waits only for its own readers, so a slow broker does not delay the partitions that it has no replica of.
public struct RelayShipment<Waiter> {
    private struct Parcel {
        let position: Int
        let byteCount: Int
        let readers: [NodeID]
        let waiter: Waiter
    }

    /// "MYRL", and the format's version.
    private static var header: SharedBytes { [0x4d, 0x59, 0x52, 0x4c, 0, 0, 0, 1] }

    /// The size of the object.
    public private(set) var byteCount: Int
    /// The readers whose outcome is not known yet.
    public private(set) var pendingReaders: [NodeID] = []
    private var parts = [Self.header]
    private var parcels: [Parcel] = []
    private var holders: [NodeID] = []
    private var key: UInt64?

    public init() { byteCount = Self.header.count }

    public var waiterCount: Int { parcels.count }

    /// Adds a batch for `readers` to the object.
    ///
    /// - Parameter wait: `settle` returns this waiter with a receipt once these readers have an outcome.
    public mutating func add(_ batch: SharedBytes, for readers: [NodeID], wait: (waiter: Waiter, readers: [NodeID])?) {
        precondition(!parts.isEmpty, "a batch is added to a sealed object")
        if let wait {
            parcels.append(
                Parcel(position: byteCount, byteCount: batch.count, readers: wait.readers, waiter: wait.waiter))
        }
        parts.append(batch)
        byteCount += batch.count
        for reader in readers where !pendingReaders.contains(reader) { pendingReaders.append(reader) }
    }

    /// Gives up the bytes of the object, for the upload.
    public mutating func seal() -> [SharedBytes] {
        defer { parts = [] }
        return parts
    }

    /// Notes that the store has confirmed the upload.
    public mutating func uploaded(as key: UInt64) { self.key = key }

    /// Notes the outcome for a reader. Only its first outcome counts.
    ///
    /// - Returns: The waiters that wait for no other reader, in order. The receipt is nil if all their readers failed.
    public mutating func settle(_ reader: NodeID, hasLoaded: Bool) -> [(waiter: Waiter, receipt: RelayReceipt?)] {
        guard let place = pendingReaders.firstIndex(of: reader) else { return [] }
        precondition(key != nil || !hasLoaded, "broker \(reader) has loaded an object before its upload")
        pendingReaders.remove(at: place)
        if hasLoaded { holders.append(reader) }
        let isSettled = { [pendingReaders] (parcel: Parcel) in !parcel.readers.contains(where: pendingReaders.contains)
        }
        let settled = parcels.filter(isSettled)
        parcels.removeAll(where: isSettled)
        return settled.map { ($0.waiter, receipt(for: $0)) }
    }

    private func receipt(for parcel: Parcel) -> RelayReceipt? {
        let holders = parcel.readers.filter(holders.contains)
        guard let key, !holders.isEmpty else { return nil }
        let reference = RelayReference(object: key, position: parcel.position, byteCount: parcel.byteCount)
        return RelayReceipt(reference: reference, holders: holders)
    }
}
