// SPDX-License-Identifier: Apache-2.0

internal import BrokerPorts
internal import Metadata
internal import Primitives

/// The orders that a snapshot in the object store is known to have. No other gets a certificate, because a restore of
/// the cluster would forget it.
struct SavedOrders {
    private static let retryMilliseconds: Int64 = 1_000

    private var ids: Set<String> = []
    private var retryAt = Instant(nanoseconds: 0)

    /// One snapshot serves all orders that are open in `image`.
    ///
    /// - Returns: Whether the store has the order.
    mutating func ensure(
        _ id: String, in image: MetadataImage, on host: any ErasureHost, _ runtime: any TaskRuntime
    ) async throws -> Bool {
        guard !ids.contains(id), retryAt <= runtime.now else { return ids.contains(id) }
        guard let fault = try await host.saveOrders() else {
            ids = Set(image.openErasures().map(\.order.id))
            return true
        }
        retryAt = runtime.now.advanced(byMilliseconds: Self.retryMilliseconds)
        try await host.warn("erasure \(id) is held up: no snapshot has it yet: \(fault)", limitedBy: "erasure \(id)")
        return false
    }
}
