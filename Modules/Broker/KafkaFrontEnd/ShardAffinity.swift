// SPDX-License-Identifier: Apache-2.0

internal import Synchronization

/// Finds the shard on which a connection's requests would cross to other shards least often.
///
/// It judges a window of requests at a time. Each choice lengthens the window, so that a client without a favourite
/// soon stays where it is, while one that changes its topics is still followed.
/// - SeeAlso: docs/contributing/decisions/0001-shards-and-asking.md
struct ShardAffinity: Sendable {
    /// A move costs as much as several crossings, so a connection with fewer requests is not worth one.
    private static let firstWindow = 8
    private static let windowMax = 2_048

    /// For each shard, how many requests of the window needed it, and the number of the latest of them.
    private var visits: [(count: Int, latest: Int)]
    private var requestCount = 0
    private var window = ShardAffinity.firstWindow

    init(shardCount: Int) { visits = Array(repeating: (0, 0), count: shardCount) }

    /// Counts one request.
    ///
    /// - Returns: Whether the window is full, so that `choose` is due.
    mutating func count(_ owners: some Sequence<Int>) -> Bool {
        requestCount += 1
        for owner in owners where visits[owner].latest != requestCount {
            visits[owner] = (visits[owner].count + 1, requestCount)
        }
        return requestCount >= window
    }

    /// Ends the window. Returns the best shard if it would have saved a crossing in at least a quarter of the requests.
    mutating func choose(from home: Int) -> Int? {
        // Of equal shards the nearest wins, so that the clients of a large topic divide themselves among its owners.
        var best = home
        for step in 1..<visits.count {
            let shard = (home + step) % visits.count
            if visits[shard].count > visits[best].count { best = shard }
        }
        let isBetter = 4 * (visits[best].count - visits[home].count) >= requestCount
        for shard in visits.indices { visits[shard] = (0, 0) }
        requestCount = 0
        guard isBetter else { return nil }
        window = min(4 * window, Self.windowMax)
        return best
    }
}

/// Counts the connections that produce or fetch on each shard, and keeps them from piling up on one.
///
/// A crossing is cheap beside the socket's own work and TLS, so the many clients of one topic should use all cores.
final class ShardSeats: Sendable {
    /// A connection's place in the count, for as long as the object lives.
    final class Seat: Sendable {
        let shard: Int
        private let seats: ShardSeats

        fileprivate init(on shard: Int, of seats: ShardSeats) { (self.shard, self.seats) = (shard, seats) }

        deinit { seats.counts.withLock { $0[shard, default: 0] -= 1 } }
    }

    /// A shard takes connections from another until it has a quarter more than that one, and this many besides.
    private static let surplusMax = 8

    private let counts = Mutex<[Int: Int]>([:])

    /// The seat of a connection that is on `shard` already.
    func take(on shard: Int) -> Seat {
        counts.withLock { $0[shard, default: 0] += 1 }
        return Seat(on: shard, of: self)
    }

    /// A seat on `shard` for the holder of `seat`; nil if that shard is crowded.
    func reserve(on shard: Int, leaving seat: Seat) -> Seat? {
        let hasRoom = counts.withLock { counts in
            let left = counts[seat.shard, default: 1] - 1
            guard counts[shard, default: 0] < left + left / 4 + Self.surplusMax else { return false }
            counts[shard, default: 0] += 1
            return true
        }
        return hasRoom ? Seat(on: shard, of: self) : nil
    }
}
