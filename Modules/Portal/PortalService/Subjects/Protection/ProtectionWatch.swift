// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Logging
internal import Primitives
internal import Settings
internal import Tenancy

/// A cluster has refused the protection that the rows ask for.
struct ProtectionRefusal: Error, CustomStringConvertible {
    /// The first of the refused topics by name.
    let topic: String
    let reason: String
    let topicCount: Int

    var description: String {
        let topics = topicCount == 1 ? "topic '\(topic)'" : "\(topicCount) topics, such as '\(topic)'"
        return "the cluster refuses the protection of \(topics): \(reason)"
    }
}

/// Compares the protection of one cluster's topics with the rows, in each round of the reconciliation.
struct ProtectionWatch {
    /// After this time the portal tries again what the cluster has refused.
    private static let retryPause = Duration.seconds(30)

    let worker: PortalWorker
    let environment: ClusterEnvironment
    /// The cluster's region at the last review of all topics; nil if there has been none.
    private var reviewedRegion: String?
    /// An uptime.
    private var retryAt = Duration.zero
    /// Why the cluster has refused at the last review of a topic, by topic.
    private var refusals: [String: String] = [:]

    init(worker: PortalWorker, environment: ClusterEnvironment) {
        self.worker = worker
        self.environment = environment
    }

    /// Fails for as long as a refusal stands, also between the retries, so that the job shows as failing.
    func checkNothingIsRefused() throws {
        guard let first = refusals.min(by: { $0.key < $1.key }) else { return }
        throw ProtectionRefusal(topic: first.key, reason: first.value, topicCount: refusals.count)
    }

    /// What needs a review although neither the rows nor the topics have changed.
    mutating func due() -> TouchedNames {
        var due = TouchedNames(isIncomplete: reviewedRegion != environment.regions.memory.sighting.region)
        if retryAt <= worker.clock.uptime {
            due.topics = Set(refusals.keys)
            retryAt = worker.clock.uptime + Self.retryPause
        }
        return due
    }

    /// - Parameters:
    ///   - topics: Those of `names` that the cluster has.
    ///   - names: Nil for all topics.
    ///   - teams: Those whose projects are reviewed; nil for all.
    mutating func review(_ topics: [Admin.TopicSummary], among names: Set<String>?, of teams: Set<String>?) async throws
    {
        let settings = Dictionary(topics.map { ($0.name, Dictionary($0.protection)) }) { $1 }
        let region = environment.regions.memory.sighting.region
        let (name, protection) = (environment.name, worker.service.protection)
        let (outdated, projects) = try await worker.store.read { rows in
            (try rows.protections.outdatedTopics(in: name, given: settings), try rows.projects(of: teams, in: name))
        }
        var refused = try await protection.reconcile(outdated, in: environment)
        refused.merge(try await protection.provisioner.declareCopies(of: projects, in: environment)) { $1 }
        // In a change of its own, since a refusal must not hold back the masks.
        let residencies = try await worker.store.read {
            try $0.regions.residenciesDue(among: names, in: name, region: region)
        }
        if !residencies.isEmpty {
            let additions = residencies.map { (topic: $0.topic, settings: [Residency.settingName: $0.residency]) }
            refused.merge(try await environment.protection.add(additions)) { first, _ in first }
        }
        for (topic, reason) in refused.sorted(by: <) where refusals[topic] != reason {
            worker.service.logger.warning("cluster '\(name)' refuses the protection of topic '\(topic)': \(reason)")
        }
        refusals = refusals.filter { names?.contains($0.key) == false }.merging(refused) { $1 }
        if names == nil { reviewedRegion = region }
    }
}
