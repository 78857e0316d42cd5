// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
package import Primitives

/// What a client says about itself.
package struct ClientLabel: Sendable {
    package var clientID: String
    /// Its library and version.
    package var software: String

    package init(clientID: String? = nil, software: String? = nil) {
        (self.clientID, self.software) = (clientID ?? "", software ?? "")
    }
}

/// What one shard knows of a client. A connection holds its row, so counting a request takes no look-up.
package final class ClientRow {
    struct Key: Hashable {
        static let textByteCountMax = 128

        var user = "", clientID = "", host = ""
        var protocolName = ProtocolName.kafka
        var isLoginFailed = false, isUnknownUser = false
    }

    enum ProtocolName: String { case kafka, rpc, http }

    struct Refusal {
        var time, firstTime: Timestamp
        var count: Int64 = 1
        var action, resource, cause: String
        var missing: AccessOperation?
    }

    struct Throttle {
        var quota: QuotaKey
        var since, until: Instant
        var nanoseconds: Int64 = 0
    }

    /// What only a client in trouble needs.
    final class Trouble {
        var refusal: Refusal?
        var throttle: Throttle?
    }

    /// Requests, written bytes, read bytes and refusals.
    typealias Counts = SIMD4<Double>

    private static let periodNanoseconds: Int64 = 10_000_000_000
    private static let pastPeriodCount = 5

    private(set) var key: Key
    private(set) var software = ""
    /// False once the table has dropped the row. Its connections then have to ask for another one.
    package private(set) var isListed = true
    package var connectionCount = 0
    private(set) var seenAt: Instant
    private(set) var writtenTopics: [TopicID] = [], readTopics: [TopicID] = []
    private(set) var hasMoreTopics = false
    private(set) var trouble: Trouble?
    private var counts = Counts.zero
    private var periodEnd: Int64
    /// The latest first. It is empty during the first period.
    private var pastCounts: [SIMD4<Float>] = []

    init(_ key: Key, at now: Instant) {
        (self.key, seenAt, periodEnd) = (key, now, now.nanoseconds + Self.periodNanoseconds)
    }

    /// Frees the row's memory, because an idle connection may hold it for long.
    func unlist() {
        (isListed, key, software, trouble) = (false, Key(), "", nil)
        (writtenTopics, readTopics, pastCounts) = ([], [], [])
    }

    /// Whether the row is that of a request with this client id.
    package func has(clientID: String?) -> Bool {
        let id = clientID ?? ""
        guard id.utf8.count > Key.textByteCountMax else { return isListed && id == key.clientID }
        return key.clientID.utf8.count > Key.textByteCountMax - 4 && id.utf8.starts(with: key.clientID.utf8)
    }

    // MARK: Counting

    func see(software name: String, at now: Instant) {
        if !name.isEmpty, name != software { software = clipped(name, to: 64) }
        see(at: now)
    }

    package func see(at now: Instant) {
        seenAt = now
        if now.nanoseconds >= periodEnd { beginPeriod(at: now) }
    }

    package func countRequest(at now: Instant) {
        see(at: now)
        counts[0] += 1
    }

    package func count(writtenBytes: Int) { counts[1] += Double(writtenBytes) }
    package func count(readBytes: Int) { counts[2] += Double(readBytes) }
    package func note(written topic: TopicID) { if !writtenTopics.contains(topic) { add(topic, to: &writtenTopics) } }
    package func note(read topic: TopicID) { if !readTopics.contains(topic) { add(topic, to: &readTopics) } }

    private func add(_ topic: TopicID, to topics: inout [TopicID]) {
        guard topics.count < Admin.ClientInfo.topicCountMax else { return hasMoreTopics = true }
        if isListed { topics.append(topic) }
    }

    /// Gives the room of deleted topics to others.
    func keepTopics(where exists: (TopicID) -> Bool) {
        writtenTopics.removeAll { !exists($0) }
        readTopics.removeAll { !exists($0) }
    }

    private func beginPeriod(at now: Instant) {
        let passed = (now.nanoseconds - periodEnd) / Self.periodNanoseconds + 1
        periodEnd += passed * Self.periodNanoseconds
        guard isListed else { return }
        if pastCounts.isEmpty { pastCounts = Array(repeating: .zero, count: Self.pastPeriodCount) }
        for _ in 0..<min(Int(passed), Self.pastPeriodCount + 1) {
            pastCounts.removeLast()
            pastCounts.insert(SIMD4(counts), at: 0)
            counts = .zero
        }
    }

    /// The counts of the last 50 to 60 seconds, and that time.
    func lastMinute(at now: Instant) -> (counts: Counts, seconds: Double) {
        if now.nanoseconds >= periodEnd { beginPeriod(at: now) }
        let nanoseconds = Int64(Self.pastPeriodCount + 1) * Self.periodNanoseconds - (periodEnd - now.nanoseconds)
        return (pastCounts.reduce(counts) { $0 + Counts($1) }, Double(nanoseconds) / 1e9)
    }

    // MARK: Trouble

    private var ownTrouble: Trouble {
        let known = trouble ?? Trouble()
        if isListed { trouble = known }
        return known
    }

    /// Notes that a quota makes the client wait from now on. Waits that overlap count once.
    package func throttle(by quota: QuotaKey, forNanoseconds wait: Int64, at now: Instant) {
        var throttle = throttle(at: now) ?? Throttle(quota: quota, since: now, until: now)
        let end = Instant(nanoseconds: now.nanoseconds + min(wait, Milliseconds.day * 1_000_000))
        guard end > throttle.until else { return }
        throttle.nanoseconds += end.nanoseconds - max(now, throttle.until).nanoseconds
        (throttle.quota, throttle.until) = (quota, end)
        ownTrouble.throttle = throttle
    }

    /// Ends the wait, because the quota has been raised.
    package func endThrottle() { trouble?.throttle = nil }

    /// Nil if the client has not waited within the last minute.
    func throttle(at now: Instant) -> Throttle? {
        trouble?.throttle.flatMap { now < $0.until.advanced(byMilliseconds: Milliseconds.minute) ? $0 : nil }
    }

    func note(_ refusal: Refusal) {
        var refusal = refusal
        if let last = trouble?.refusal { (refusal.firstTime, refusal.count) = (last.firstTime, last.count + 1) }
        ownTrouble.refusal = refusal
        counts[3] += 1
    }
}

/// At most `count` bytes of the text, without a part of a code point, in no more memory than they need.
func clipped(_ text: String, to count: Int) -> String {
    var bytes = Array(text.utf8.prefix(count + 1))
    if bytes.count > count { while let last = bytes.popLast(), UTF8.isContinuation(last) {} }
    return String(decoding: bytes, as: UTF8.self)
}
