// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Synchronization

/// Keeps one read of a `FetchWatch` within its user's share of the `ResponseBudget`, and charges what it finds.
struct FetchAllowance {
    let account: ResponseAccount
    /// Whether the read may take more than a small response.
    private(set) var isAdmitted = false
    /// Whether the watch has waited in the `RoomQueue`, so that its next read need not give way to those that still do.
    var hasTurn = false
    /// Whether a partition has had more than a read may take that is not admitted.
    private(set) var wasRefused = false
    private var memoryByteCount = 0
    private var descriptorCount = 0
    private var charge: ResponseCharge?

    init(of account: ResponseAccount) { self.account = account }

    mutating func begin() {
        (memoryByteCount, descriptorCount, charge, wasRefused) = (0, 0, nil, false)
        isAdmitted = account.hasRoom && (exchange(&hasTurn, with: false) || isFirstInLine)
    }

    private var isFirstInLine: Bool { account.waitingCount.load(ordering: .relaxed) == 0 }

    /// How many bytes the next partition may add to the `byteCount` that the read has found.
    func room(after byteCount: Int) -> Int {
        if isAdmitted { return max(account.room(after: byteCount), ResponseBudget.smallByteCount - byteCount) }
        return wasRefused ? 0 : max(0, ResponseBudget.smallByteCount - byteCount)
    }

    /// Charges the most that a read from the device normally brings, so that the fetches which begin meanwhile see it.
    mutating func awaitDevice() { if isAdmitted { update(expecting: BrokerShard.coldByteCountMax) } }

    /// - Parameter hasBacklog: Whether the partition has more records. It is only asked if the read is not admitted.
    mutating func add(_ outcome: FetchReport.Outcome, hasBacklog: @autoclosure () -> Bool) {
        if case .success(let read) = outcome {
            switch read.records {
            case .none: break
            case .bytes(let bytes): memoryByteCount += bytes.count
            case .file: descriptorCount += 1
            }
        }
        if !isAdmitted, hasBacklog() { wasRefused = true }
        update(expecting: 0)
    }

    /// The charge for the records that the read has found; nil if they are few.
    mutating func end() -> ResponseCharge? { charge.take() }

    private mutating func update(expecting expectedByteCount: Int) {
        let byteCount = memoryByteCount + expectedByteCount
        if charge == nil {
            guard byteCount > ResponseBudget.smallByteCount || descriptorCount > 0 else { return }
            charge = ResponseCharge(to: account)
        }
        charge?.set(byteCount: byteCount, descriptorCount: descriptorCount)
    }
}
