// SPDX-License-Identifier: Apache-2.0

internal import HTTPRouting
internal import Synchronization

/// Bounds the number of a broker's streams, and the memory of the records that they and lookups have yet to send.
package final class StreamResources: Sendable {
    /// One stream's place, which is free again when the stream releases it.
    package final class Seat: Sendable {
        private let resources: StreamResources
        private let account: String

        fileprivate init(of account: String, in resources: StreamResources) {
            (self.account, self.resources) = (account, resources)
        }

        deinit {
            resources.seats.withLock { [account] seats in
                seats.count -= 1
                seats.byAccount[account] = seats.byAccount[account].flatMap { $0 > 1 ? $0 - 1 : nil }
            }
        }
    }

    /// Leaves half of the port's connections to the registry, to senders and to lookups.
    package static let countMax = 512
    /// A decompressed batch can have 48 MiB.
    private static let byteCountMin = 64 << 20

    let memory: MemoryBudget
    let sentRecordCount = Atomic(0)
    private let seats = Mutex<(count: Int, byAccount: [String: Int])>((0, [:]))

    package init(requestByteCountMax: Int) {
        memory = MemoryBudget(byteCountMax: max(requestByteCountMax / 2, Self.byteCountMin))
    }

    /// An account may hold as many seats as are still free. One alone thus gets half, and leaves some to the next.
    package func seat(for account: String) -> Seat? {
        let isTaken = seats.withLock { seats in
            guard seats.byAccount[account, default: 0] < Self.countMax - seats.count else { return false }
            seats.count += 1
            seats.byAccount[account, default: 0] += 1
            return true
        }
        return isTaken ? Seat(of: account, in: self) : nil
    }
}
