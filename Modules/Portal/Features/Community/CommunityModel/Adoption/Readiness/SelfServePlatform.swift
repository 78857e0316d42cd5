// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Primitives
internal import Tenancy
internal import Usage

extension Analysis {
    func developerPlatform(_ leadTimes: [LeadTime]) -> [ReadinessCheck] {
        let owned = facts.topics.filter { !$0.tenant.isEmpty }
        return [
            ReadinessCheck(
                "self-made-topics", "Topics are made without the platform team", atLeast: 80,
                advice: "Give developers a role in their team, and loosen the policies that often need an exception.",
                owned.map { Evidence($0, holds: !$0.isMadeByPlatform && !$0.hasException) }),
            ReadinessCheck(
                "active-teams", "Registered teams have traffic", atLeast: 50,
                advice: "Ask the teams without traffic what has stopped them.", startedTeams),
            ReadinessCheck(
                "quick-first-records", "New teams have a first record within a day", atLeast: 80,
                advice: "Show new teams the first steps on their start page, and the patterns.",
                leadTimes.evidence(of: .firstRecord).judged(withinDays: 1)),
            ReadinessCheck(
                "quick-first-reads", "Requests lead to a first read within three days", atLeast: 80,
                advice: "Decide requests sooner, and describe topics so that readers can begin at once.",
                leadTimes.evidence(of: .firstRead).judged(withinDays: 3)),
        ]
    }

    var workloadPlacement: [ReadinessCheck] {
        let used = Set(traffic.map(\.topicRowID))
        // A topic that is younger than the 30 days may still be waiting for its application.
        let judged = facts.topics.filter { used.contains($0.id) || $0.createdAt < facts.usage.days.lowerBound.start }
        let declared = portfolio.running.filter { $0.declared.stage.isInProduction && $0.hasTraffic }
        return [
            ReadinessCheck(
                "quota-teams", "Teams have a quota", atLeast: 80,
                advice: "Set a default quota, so that no team can slow the others down.",
                teams(isPrivate: true, \.hasQuota)),
            ReadinessCheck(
                "placed-use-cases", "Use cases in production run in a production environment", atLeast: 100,
                advice: "Promote their topics, and move their applications.", declared.evidence(\.hasProductionTraffic)),
            ReadinessCheck(
                "used-topics", "Topics are in use", atLeast: 80, advice: "Retire the topics that nobody uses.",
                judged.map { Evidence($0, holds: used.contains($0.id)) }),
        ]
    }

    var topologyAndAutomation: [ReadinessCheck] {
        let critical = criticalTopics
        func replicas(_ count: (AdoptionFacts.TopicSettings) -> Int, atLeast countMin: Int) -> [Evidence] {
            critical.compactMap { topic in
                topic.settings.map(count).map {
                    Evidence(topic, holds: $0 >= countMin, note: "\($0) replica\($0 == 1 ? "" : "s")", isPrivate: true)
                }
            }
        }
        let named = traffic.filter { !$0.sum.flow.principal.isEmpty }
        let (used, foreign) = (Set(named.map(\.topicRowID)), Set(named.filter(\.user.isEmpty).map(\.topicRowID)))
        let keyed = facts.topics.filter { used.contains($0.id) }
            .map { Evidence($0, holds: !foreign.contains($0.id), isPrivate: true) }
        return [
            ReadinessCheck(
                "replicated-topics", "Critical topics have three replicas", atLeast: 100,
                advice: "Raise their replication factor, on a cluster of at least three brokers.",
                replicas(\.replicaCount, atLeast: 3)),
            ReadinessCheck(
                "in-sync-topics", "Critical topics take writes only with two replicas", atLeast: 100,
                advice: "Set min.insync.replicas to 2.",
                replicas({ min($0.inSyncCountMin, $0.replicaCount) }, atLeast: 2)),
            ReadinessCheck(
                "keyed-topics", "Topics are used only by applications of teams", atLeast: 90,
                advice: "Give each client an application, whose key and access the portal then manages.", keyed),
        ]
    }

    var startedTeams: [Evidence] {
        facts.teams.map { Evidence(kind: .tenant, name: $0.name, holds: activeNames.contains($0.name)) }
    }

    /// The topics in production that have an objective, or that a critical use case writes or reads.
    private var criticalTopics: [AdoptionFacts.Topic] {
        let applications = portfolio.running.filter { $0.declared.stage == .critical }.flatMap(\.applications)
        let used = Set(applications.flatMap(\.entries).filter(\.hasTraffic).map(\.topicRowID))
        return facts.topics.filter {
            ($0.hasObjective || used.contains($0.id)) && AdoptionFacts.isProduction($0.environment)
        }
    }
}

extension [Evidence] {
    /// For facts whose quantity is a time.
    func judged(withinDays dayCount: Int64) -> [Evidence] {
        map { evidence in
            var evidence = evidence
            evidence.holds = evidence.quantity.map { $0.number * 1_000 <= dayCount * Day.milliseconds }
            return evidence
        }
    }
}
