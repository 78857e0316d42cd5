// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import PortalAPI
package import Primitives
internal import WireProtocol

/// How a cluster was when the portal last looked.
package struct ClusterHealth: Sendable {
    package let environment: String
    package var state = HealthState.healthy
    /// What is wrong, in sentences that every account may read; empty while the cluster is healthy.
    package var summary = ""
    /// When this portal first saw the cluster in this state.
    package var since: Timestamp
    /// nil until the portal has looked once.
    package var checkedAt: Timestamp?
    /// Whether any broker answered. If none did, a call of the cluster only waits and fails.
    package var answers = true
    /// The last answer, which is old if `answers` is false.
    package var info = Admin.ClusterInfoResponse()
    /// Only the topics that lack a replica.
    var impairedTopics: [String: TopicHealth] = [:]

    /// What a topic's partitions lack; nil if every replica is in sync, or if no broker `answers`.
    package func impairment(of topic: String) -> TopicHealth? { impairedTopics[topic] }

    /// The partitions that lack a replica, the offline ones included.
    package var impairedCount: Int { impairedTopics.values.reduce(0) { $0 + $1.underReplicatedCount } }
    package var offlineCount: Int { impairedTopics.values.reduce(0) { $0 + $1.offlineCount } }

    /// The ids of all registered brokers, ascending.
    package var brokers: [Int] { info.brokers.map { Int($0.nodeID.rawValue) } }

    /// Ascending by id.
    package var answeringBrokers: [Int] {
        let silent = info.silentBrokers
        return info.brokers.filter { !silent.contains($0.nodeID) }.map { Int($0.nodeID.rawValue) }
    }

    /// The heading and the summary, for a banner or a notice; nil while the cluster is healthy.
    package var warning: String? { state == .healthy ? nil : "The cluster \(environment) is \(state). \(summary)" }
}

extension ClusterHealth {
    /// Judges a cluster that has answered.
    mutating func note(_ info: Admin.ClusterInfoResponse, checks: [Admin.HealthCheck], at now: Timestamp) {
        var sentences = info.silence.map { [$0.prefix(1).uppercased() + $0.dropFirst() + "."] } ?? []
        if info.controllerID == .none { sentences.append("No controller is active, so topics cannot be changed.") }
        let topics = impairedTopics.values
        let (offline, refusing) = (topics.map(\.offlineCount).reduce(0, +), topics.map(\.refusingCount).reduce(0, +))
        let harms = [
            (offline, "cannot be read or written"), (refusing, "cannot be written with acks=all"),
            (
                offline + refusing > 0 ? 0 : topics.map(\.underReplicatedCount).reduce(0, +),
                "cannot keep all replicas in sync"
            ),
        ]
        for (count, harm) in harms where count > 0 {
            sentences.append("\(count) \(count == 1 ? "partition" : "partitions") \(harm).")
        }
        let failed = checks.filter { [.degraded, .unhealthy].contains($0.status) }.map(\.name)
        if sentences.isEmpty, !failed.isEmpty {
            sentences.append("These checks fail: \(failed.joined(separator: ", ")).")
        }
        (self.info, answers, summary) = (info, true, sentences.joined(separator: " "))
        enter(
            info.silentBrokers.count * 2 > info.brokers.count ? .down : sentences.isEmpty ? .healthy : .degraded,
            at: now)
    }

    /// The health as people see it. It names the portal's failing jobs, but not their errors, which may name anything.
    func including(_ failing: [FailingJob]) -> ClusterHealth {
        let jobs = failing.filter { $0.environment == environment }
        guard let first = jobs.map(\.since).min() else { return self }
        var health = self
        if state == .healthy { (health.state, health.since) = (.degraded, first) }
        let sentence = "These background jobs of the portal keep failing: \(jobs.map(\.name).joined(separator: ", "))."
        health.summary = summary.isEmpty ? sentence : "\(summary) \(sentence)"
        return health
    }

    mutating func noteUnavailable(because sentence: String, at now: Timestamp) {
        (answers, summary, impairedTopics) = (false, sentence, [:])
        enter(.down, at: now)
    }

    private mutating func enter(_ next: HealthState, at now: Timestamp) {
        if state != next { (state, since) = (next, now) }
        checkedAt = now
    }
}

extension Admin.ClusterInfoResponse {
    /// The brokers that are fenced, or did not answer the one that was asked.
    var silentBrokers: [NodeID] { brokers.filter { $0.isFenced || $0.error != nil }.map(\.nodeID) }

    /// As in `2 of 3 brokers do not answer`; nil if all do.
    var silence: String? {
        let count = silentBrokers.count
        return count == 0 ? nil : "\(count) of \(brokers.count) brokers \(count == 1 ? "does" : "do") not answer"
    }
}
