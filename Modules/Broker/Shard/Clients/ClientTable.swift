// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// A bounded set of clients. When it is full, the team with the most rows gives one up.
final class ClientTable {
    private final class Team {
        var rows: [ClientRow] = []
        /// Where the search for a row to drop goes on.
        var hand = 0
        /// When it last lost a row, or was denied one.
        var cutAt: Instant?
    }

    /// How long a client stays after its last request, unless it is connected.
    private static let keptMilliseconds = 15 * Milliseconds.minute
    /// A job that was refused at night must still be there in the morning.
    private static let refusedKeptMilliseconds = Milliseconds.day
    /// How many rows are compared to find one to drop.
    private static let candidateCount = 8

    private let rowCountMax: Int
    private(set) var rows: [ClientRow.Key: ClientRow] = [:]
    private var teams: [String: Team] = [:]
    private var largest: (name: String, team: Team)?
    /// When a team last lost its only row, and with it the note of that.
    private var cutForAllAt: Instant?
    private var sweptAt: Instant?

    init(rowCountMax: Int) { self.rowCountMax = max(1, rowCountMax) }

    /// The client's row, which is added if it is new; nil if there is no room.
    ///
    /// - Parameter isUrgent: Whether it may replace a connected client of its own team.
    func row(_ key: ClientRow.Key, team name: @autoclosure () -> String, isUrgent: Bool, at now: Instant) -> ClientRow?
    {
        if let known = rows[key] { return known }
        if rows.count >= rowCountMax, sweptAt.map({ now.milliseconds(since: $0) >= Milliseconds.minute }) ?? true {
            sweep(at: now)
        }
        let name = name()
        let team = teams[name] ?? Team()
        guard rows.count < rowCountMax || makeRoom(for: team, isUrgent: isUrgent, at: now) else { return nil }
        let row = ClientRow(key, at: now)
        (rows[key], teams[name]) = (row, team)
        team.rows.append(row)
        if team.rows.count > largest?.team.rows.count ?? 0 { largest = (name, team) }
        return row
    }

    private func makeRoom(for team: Team, isUrgent: Bool, at now: Instant) -> Bool {
        guard let largest else { preconditionFailure("a full table has no rows") }
        let loser = team.rows.isEmpty || largest.team.rows.count > team.rows.count + 1 ? largest.team : team
        loser.cutAt = now
        let place = leastWanted(of: loser)
        guard loser !== team || isUrgent || loser.rows[place].connectionCount == 0 else { return false }
        loser.rows.swapAt(place, loser.rows.count - 1)
        drop(loser.rows.removeLast())
        guard loser !== team else { return true }
        if loser.rows.isEmpty { (teams[largest.name], cutForAllAt) = (nil, now) }
        findLargest()
        return true
    }

    private func leastWanted(of team: Team) -> Int {
        func worth(_ place: Int) -> (Int, Instant) {
            let row = team.rows[place]
            return ((row.trouble == nil ? 0 : 2) + min(1, row.connectionCount), row.seenAt)
        }
        var least = team.hand % team.rows.count
        for step in 1..<Self.candidateCount {
            let place = (team.hand + step) % team.rows.count
            if worth(place) < worth(least) { least = place }
        }
        team.hand = (team.hand + Self.candidateCount) % team.rows.count
        return least
    }

    private func drop(_ row: ClientRow) {
        rows[row.key] = nil
        row.unlist()
    }

    private func findLargest() { largest = teams.max { $0.value.rows.count < $1.value.rows.count }.map { ($0, $1) } }

    /// Drops the clients that have been gone for long. No timer does this, so an idle table costs nothing.
    func sweep(at now: Instant) {
        sweptAt = now
        for (name, team) in teams {
            team.rows.removeAll { row in
                let kept = row.trouble?.refusal == nil ? Self.keptMilliseconds : Self.refusedKeptMilliseconds
                guard row.connectionCount == 0, now.milliseconds(since: row.seenAt) > kept else { return false }
                drop(row)
                return true
            }
            if team.rows.isEmpty { teams[name] = nil }
            // A team that has shrunk must not keep the memory of its flood.
            if team.rows.capacity > 4 * team.rows.count { team.rows = team.rows.map(\.self) }
        }
        findLargest()
    }

    /// The teams that may lack rows; nil if any team may.
    func cutTeams(at now: Instant) -> [String]? {
        func isRecent(_ time: Instant?) -> Bool {
            time.map { now.milliseconds(since: $0) <= Self.keptMilliseconds } ?? false
        }
        return isRecent(cutForAllAt) ? nil : teams.filter { isRecent($0.value.cutAt) }.map(\.key)
    }
}
