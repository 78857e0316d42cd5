// SPDX-License-Identifier: Apache-2.0

internal import Primitives
import Synchronization

/// Counts a listener's open connections, in total and by peer address, and decides whether to admit a new one.
final class ConnectionLedger: Sendable {
    enum Admission {
        case admitted
        case tooMany
        case tooManyOfAddress
        case tooOftenOfAddress
    }

    fileprivate struct State {
        /// The current limits, of which only the numbers and the rate of connections are read.
        var limits: ConnectionLimits
        var openCount = 0
        var openCountByAddress: [String: Int] = [:]
        /// How many channels of each address are about to close although their sockets stay open.
        var movingCountByAddress: [String: Int] = [:]
        var isClosing = false
        /// The earliest time at which each address may connect again.
        var nextByAddress: [String: Instant] = [:]
        /// When the next connection of the listener may begin.
        var next = Instant(nanoseconds: 0)
        var rates = AddressRates()
    }

    // A lock, because connections end on any loop; it is taken only when a connection opens, moves or closes.
    private let state: Mutex<State>
    /// The limits of each connection, which never change.
    let limits: ConnectionLimits
    let sockets = ClientSockets()

    init(limits: ConnectionLimits) {
        self.limits = limits
        state = Mutex(State(limits: limits))
    }

    var openCount: Int { state.withLock { $0.openCount } }

    /// Whether the listener is ending its connections.
    var isClosing: Bool { state.withLock { $0.isClosing } }

    func beginClosing() { state.withLock { $0.isClosing = true } }

    /// Counts a new connection from `host`, unless that would exceed a limit.
    ///
    /// - Parameter now: The current time; nil skips the connection rate check.
    func admit(_ host: String, at now: Instant? = nil) -> Admission {
        state.withLock { state in
            let limits = state.limits
            guard state.openCount < limits.connectionCountMax else { return .tooMany }
            let openCount = state.openCountByAddress[host, default: 0]
            let countMax = limits.connectionCountMaxByAddress[host] ?? limits.connectionCountPerAddressMax
            guard openCount < countMax else { return .tooManyOfAddress }
            if let now, !state.mayConnect(host, at: now) { return .tooOftenOfAddress }
            state.openCount += 1
            state.openCountByAddress[host] = openCount + 1
            return .admitted
        }
    }

    /// How long an admitted connection waits, so that the listener keeps within its rate.
    func delayNanoseconds(at now: Instant) -> Int64 {
        state.withLock { state in
            let limit = RateLimit(connectionsPerSecond: Double(state.limits.connectionRateMax))
            state.next = limit.paidUntil(state.next, using: 1, at: now)
            return limit.waitNanoseconds(of: state.next, at: now)
        }
    }

    /// Replaces the limits on the numbers and the rate of connections.
    func admit(within limits: ConnectionLimits) {
        state.withLock { state in
            // The waiting time that a lower rate has piled up must not outlast it.
            if limits.connectionRateMax != state.limits.connectionRateMax { state.next = Instant(nanoseconds: 0) }
            state.limits = limits
        }
    }

    /// Replaces the connection rate limits of addresses.
    func limit(_ rates: AddressRates) {
        state.withLock { state in
            guard state.rates != rates else { return }
            state.rates = rates
            state.nextByAddress = [:]
        }
    }

    /// Has the next `leave` of `host` change no count, because a socket moves from one channel to another.
    func keepPlace(of host: String) { state.withLock { $0.movingCountByAddress[host, default: 0] += 1 } }

    /// Records that the channel of an admitted connection has closed.
    func leave(_ host: String) {
        state.withLock { state in
            if let movingCount = state.movingCountByAddress[host] {
                state.movingCountByAddress[host] = movingCount == 1 ? nil : movingCount - 1
                return
            }
            guard let openCount = state.openCountByAddress[host] else {
                preconditionFailure("a connection from \(host) left that never came")
            }
            state.openCount -= 1
            state.openCountByAddress[host] = openCount == 1 ? nil : openCount - 1
        }
    }
}

extension ConnectionLedger.State {
    /// The most addresses whose connection rate is tracked. When the table is full, expired entries are dropped; if
    /// none has expired, a new address is not limited.
    private static let addressCountMax = 65_536

    /// Whether `host` is within its connection rate.
    fileprivate mutating func mayConnect(_ host: String, at now: Instant) -> Bool {
        guard let rate = rates.byAddress[host] ?? rates.ofOthers else { return true }
        let limit = RateLimit(connectionsPerSecond: rate)
        let next = nextByAddress[host] ?? Instant(nanoseconds: 0)
        guard next <= now else { return false }
        if nextByAddress.count >= Self.addressCountMax, nextByAddress[host] == nil {
            nextByAddress = nextByAddress.filter { $0.value > limit.unused(at: now) }
            guard nextByAddress.count < Self.addressCountMax else { return true }
        }
        nextByAddress[host] = limit.paidUntil(next, using: 1, at: now)
        return true
    }
}

extension RateLimit {
    /// Allows a burst of one second's worth of connections.
    fileprivate init(connectionsPerSecond rate: Double) { self.init(perSecond: rate, burstNanoseconds: 1_000_000_000) }
}

/// The connections per second that each address may open (KIP-612).
public struct AddressRates: Hashable, Sendable {
    public var byAddress: [String: Double]
    /// The rate for each address that is not in `byAddress`; nil means unlimited.
    public var ofOthers: Double?

    public init(byAddress: [String: Double] = [:], ofOthers: Double? = nil) {
        self.byAddress = byAddress
        self.ofOthers = ofOthers
    }
}
