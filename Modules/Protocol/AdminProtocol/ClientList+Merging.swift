// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import WireProtocol

extension Admin.ClientInfo {
    /// The most written topics, and the most read topics, that a client lists.
    public static let topicCountMax = 16

    /// Empty for a user of no team.
    public var team: String { QuotaEntity.tenant(of: user) ?? "" }

    /// The same for the reports of all brokers about one client.
    public var key: [String] { [user, clientID, host, protocolName, isLoginFailed ? "failed" : ""] }

    fileprivate var rank: Int {
        refusal?.isGranted == false ? 0 : throttle != nil ? 1 : connectionCount > 0 || requestsPerSecond > 0 ? 2 : 3
    }

    /// No less than its encoding takes.
    fileprivate var byteCount: Int {
        let texts = key + writtenTopics + readTopics + [software] + (refusal.map { [$0.resource, $0.cause] } ?? [])
        return texts.reduce(300 + 6 * brokers.count) { $0 + $1.utf8.count + 4 }
    }

    fileprivate mutating func add(_ other: Self) {
        if software.isEmpty || !other.software.isEmpty && other.lastSeenAt > lastSeenAt { software = other.software }
        brokers = Set(brokers + other.brokers).sorted()
        connectionCount += other.connectionCount
        lastSeenAt = max(lastSeenAt, other.lastSeenAt)
        requestsPerSecond += other.requestsPerSecond
        writtenBytesPerSecond += other.writtenBytesPerSecond
        readBytesPerSecond += other.readBytesPerSecond
        for list in [\Self.writtenTopics, \.readTopics] {
            let topics = self[keyPath: list] + other[keyPath: list].filter { !self[keyPath: list].contains($0) }
            self[keyPath: list] = Array(topics.prefix(Self.topicCountMax))
            hasMoreTopics = hasMoreTopics || other.hasMoreTopics || topics.count > Self.topicCountMax
        }
        throttle = [throttle, other.throttle].compactMap(\.self).max { $0.milliseconds < $1.milliseconds }
        guard let one = refusal, let two = other.refusal else { return refusal = refusal ?? other.refusal }
        var latest = one.time < two.time ? two : one
        latest.count = one.count + two.count
        latest.lastMinuteCount = one.lastMinuteCount + two.lastMinuteCount
        latest.firstTime = min(one.firstTime, two.firstTime)
        refusal = latest
    }
}

extension Admin.ClientListResponse {
    private static let clientCountMax = 2_000
    private static let byteCountMax = 3 << 20
    private static let cutTeamCountMax = 2_000

    public var isCut: Bool { isCutForAll || !cutTeams.isEmpty }

    /// Adds up the reports of shards or brokers. If not all clients fit, the teams take turns.
    public init(merging reports: [Self]) {
        self.init()
        var merged: [[String]: Admin.ClientInfo] = [:]
        for client in reports.flatMap(\.clients) {
            let key = client.key
            if merged[key]?.add(client) == nil { merged[key] = client }
        }
        let sorted = merged.map { (order: "\($1.rank)\($0.joined(separator: "\0"))", client: $1) }
            .sorted { $0.order < $1.order }.map(\.client)
        // Anybody can fail to log in under a team's name, so these take their turns apart from its clients. All
        // made-up names share one turn.
        var (lengths, turns) = ([String: Int](), [[Int]]())
        for (place, client) in sorted.enumerated() {
            let line = !client.isLoginFailed ? client.team : client.isUnknownUser ? "." : client.team + "."
            let turn = lengths[line, default: 0]
            lengths[line] = turn + 1
            if turn == turns.count { turns.append([]) }
            turns[turn].append(place)
        }
        var (kept, byteCount, cut) = ([Int](), 0, Set(reports.flatMap(\.cutTeams)))
        for place in turns.joined() {
            if kept.count < Self.clientCountMax { byteCount += sorted[place].byteCount }
            if kept.count < Self.clientCountMax, byteCount <= Self.byteCountMax {
                kept.append(place)
            } else {
                cut.insert(sorted[place].team)
            }
        }
        clients = kept.sorted().map { sorted[$0] }
        isCutForAll = cut.count > Self.cutTeamCountMax || reports.contains(where: \.isCutForAll)
        cutTeams = isCutForAll ? [] : cut.sorted()
        unreachable = reports.flatMap(\.unreachable).sorted { $0.nodeID < $1.nodeID }
    }
}
