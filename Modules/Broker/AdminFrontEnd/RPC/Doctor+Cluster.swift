// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ControllerNode
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import Text
internal import WireProtocol

// The doctor's checks of the cluster as a whole.

extension Doctor {
    /// The smallest clock skew that is reported. An answer may take 3 s, so a smaller skew cannot be measured.
    static let skewToleranceMilliseconds: Int64 = 5_000
    /// A controller counts as lagging if it is silent for this long, or is behind by this many records.
    static let controllerSilenceMilliseconds: Int64 = 5_000
    static let controllerLagRecordCountMax: Int64 = 10_000
    /// A loss is reported as a warning for a week, and as information after that.
    static let lossNewsMilliseconds: Int64 = 7 * 86_400_000
    /// The most groups that a finding names.
    static let namedGroupCountMax = 5
    /// The most topics that a finding about the disk names.
    static let namedTopicCountMax = 3
    /// The percentage of partitions that may have a leader other than the preferred one. The imbalance after one
    /// broker's restart is corrected within minutes.
    static let misledPercentMax = 10

    // MARK: Controllers and brokers

    /// Checks the controller quorum. A missing voter is only a warning while a majority is running.
    func quorum() -> [Admin.Finding] {
        if let finding = forgetfulController() { return [finding] }
        switch facts.quorum {
        case nil: return []
        case .failure(let refusal)?: return [leaderless(refusal)]
        case .success(let quorum)?:
            guard let active = quorum.voters.first(where: { $0.endpoint.nodeID == quorum.leader }) else { return [] }
            let late = quorum.voters.flatMap { voter -> [Admin.Finding] in
                let unfit = FitnessCheck(doctor: self).finding(for: voter).map { [$0] } ?? []
                // A fault that lasts also explains why the voter lags.
                guard voter.endpoint.nodeID != quorum.leader, unfit.first?.severity != .warning else { return unfit }
                return lagging(voter, behind: active, of: quorum.voters.count).map { [$0] + unfit } ?? unfit
            }
            guard quorum.voters.count == 2 else { return late }
            let pair = finding(
                .quorum, .warning, "controllers", "The quorum has two voters, so it is lost whenever either one stops.",
                "Start a third controller, and make it a voter with 'myelin cluster controllers add'.",
                command: "myelin cluster controllers")
            return late + [pair]
        }
    }

    /// Detects a single controller that started with an empty data folder and became active without the metadata.
    private func forgetfulController() -> Admin.Finding? {
        for (id, trouble) in facts.troubledVoters.sorted(by: { $0.key < $1.key }) {
            guard case .lacksRecords(let end, let known) = trouble else { continue }
            return finding(
                .quorum, .critical, "controller \(id)",
                "Controller \(id) runs on a new or restored folder: it has \(end) records of the metadata log, and broker"
                    + " \(facts.view.node.id) knows \(known). The missing metadata is lost if it keeps running.",
                "Stop controller \(id), and give it its newest data folder back. If that is lost, run"
                    + " 'myelin-controller recover'.",
                command: "myelin cluster controllers")
        }
        return nil
    }

    private func leaderless(_ refusal: SubmitRefusal) -> Admin.Finding {
        let silent = facts.troubledVoters.sorted { $0.key < $1.key }.compactMap { id, trouble in
            if case .silent(let error) = trouble { " Controller \(id): \(error.message)." } else { nil }
        }
        return finding(
            .quorum, .critical, "controllers",
            "Nothing can be changed: \(refusal.description). Records can still be read and written; leaders and in-sync"
                + " replicas are not known\(memoryAge).\(silent.joined())",
            "Start the controllers that are down; more than half of the voters must run and reach each other. If"
                + " they run on folders from a backup, brokers refuse them until you run 'myelin-controller recover'.",
            command: "myelin cluster controllers")
    }

    private func lagging(
        _ voter: Controller.QuorumReplica, behind active: Controller.QuorumReplica, of voterCount: Int
    ) -> Admin.Finding? {
        let id = voter.endpoint.nodeID
        let silence = voter.silenceMilliseconds(at: active)
        let isSilent = if case .silent? = facts.troubledVoters[id] { true } else { false }
        if isSilent || silence ?? .max > Self.controllerSilenceMilliseconds {
            return finding(
                .quorum, .warning, "controller \(id)",
                "Controller \(id) does not answer at \(voter.endpoint.host):\(voter.endpoint.port): there are \(voterCount) voters, and"
                    + " the quorum now survives fewer failures.",
                "Start it; if it answers elsewhere, tell the others with 'myelin cluster controllers move'.",
                command: "myelin cluster controllers")
        }
        let lag = active.logEndOffset.distance(from: voter.logEndOffset)
        guard lag > Self.controllerLagRecordCountMax else { return nil }
        return finding(
            .quorum, .warning, "controller \(id)", "Controller \(id) lacks \(lag) records of the metadata log.",
            "Look at its log and its disk.", command: "myelin cluster controllers")
    }

    /// The age of the metadata while no controller is active, as a phrase such as ` for 42 seconds`.
    var memoryAge: String {
        guard let since = facts.acknowledgedAt else { return "" }
        return " for \(Wording.duration(milliseconds: facts.view.wallClock.rawValue - since.rawValue))"
    }

    /// Reports fenced brokers. With `countsByBroker` the severity follows the harm to partitions, otherwise it is a
    /// warning.
    func fencedBrokers() -> [Admin.Finding] {
        facts.view.image.brokers().filter(\.isFenced).map { broker in
            let count = facts.view.image.partitions(on: broker.id).count
            let (harm, severity) = countsByBroker ? harm(by: broker.id) : ("", .warning)
            let otherCount = facts.view.image.brokers().count { !$0.isFenced }
            let canDrain = facts.view.image.topics(on: broker.id).allSatisfy { topic in
                topic.partitions.allSatisfy { !$0.replicas.contains(broker.id) || $0.replicas.count <= otherCount }
            }
            let (remedy, command) =
                if facts.view.image.isFaulty(broker.id) {
                    ("It was unfit at its last heartbeat. Fix that cause first.", "myelin doctor broker-fitness")
                } else if count == 0 {
                    (
                        "Start it, or unregister it if it is permanently lost.",
                        "myelin cluster brokers unregister \(broker.id) --dry-run"
                    )
                } else if canDrain {
                    (
                        "Start it. If it is permanently lost, move its replicas to other brokers.",
                        "myelin cluster drain \(broker.id) --dry-run"
                    )
                } else {
                    (
                        "Start it. If it is permanently lost, start a new broker with its id, because the others are too "
                            + "few to take its replicas.", "myelin cluster brokers"
                    )
                }
            return finding(
                .fencedBrokers, severity, "broker \(broker.id)",
                "Broker \(broker.id) is fenced: it is stopped, or cut off from the controllers. \(count) partitions have a"
                    + " replica there\(harm).",
                remedy, command: command
            ).caused(by: .brokerFitness, of: "broker \(broker.id)")
        }
    }

    /// The harm to partitions while a broker is down, with the severity that the partition checks would give it.
    private func harm(by broker: NodeID) -> (text: String, severity: Admin.Severity) {
        var (offline, refusing, single) = (0, 0, 0)
        for topic in facts.view.image.topicsByName() {
            let inSyncMin = facts.view.image.inSyncReplicasMin(of: topic.name)
            for partition in topic.partitions where partition.replicas.contains(broker) {
                if partition.isOffline {
                    offline += 1
                } else {
                    refusing += partition.isUnderMinInSync(inSyncMin) ? 1 : 0
                    single += partition.hangsOnOneCopy ? 1 : 0
                }
            }
        }
        let harms = [
            (offline, "without a leader"), (refusing, "refusing acks=all"), (single, "with only one copy in sync"),
        ]
        .filter { $0.0 > 0 }.map { "\($0) \($1)" }
        let severity: Admin.Severity = offline > 0 ? .critical : harms.isEmpty ? .warning : .error
        return (harms.isEmpty ? "" : ": " + harms.joined(separator: ", "), severity)
    }

    func unreachableBrokers() -> [Admin.Finding] {
        facts.view.unreachable.map { failure in
            finding(
                .unreachableBrokers, .error, "broker \(failure.nodeID)",
                "Broker \(failure.nodeID) did not answer broker \(facts.view.node.id)"
                    + "\(facts.staleness != nil ? "" : ", though the controllers see it as alive"): \(failure.error.message).",
                "Check its myelin.rpc.advertised.host and the network between the two.",
                command: "myelin cluster brokers")
        }
    }

    func clockSkew() -> [Admin.Finding] { ownClockSkew() + otherClockSkews() }

    private func ownClockSkew() -> [Admin.Finding] {
        let view = facts.view
        guard let skew = ClockSkew(of: view.systemTime, from: view.wallClock, beyond: Self.skewToleranceMilliseconds)
        else { return [] }
        return [
            finding(
                .clockSkew, .warning, "broker \(view.node.id)",
                "The clock of broker \(view.node.id) is \(skew) the cluster's time, so the broker ignores it.",
                view.node.isStandalone
                    ? "Set the clock. If it is right, restart the node."
                    : "Synchronize the clocks of all machines with NTP.", command: "timedatectl status")
        ]
    }

    private func otherClockSkews() -> [Admin.Finding] {
        facts.view.others.sorted { $0.key < $1.key }.compactMap { id, answer in
            guard case .success(let other) = answer else { return nil }
            let skew = other.state.wallClock.rawValue - facts.view.wallClock.rawValue
            guard abs(skew) > Self.skewToleranceMilliseconds else { return nil }
            return finding(
                .clockSkew, .warning, "broker \(id)",
                "The clock of broker \(id) is \(abs(skew) / 1_000) s \(skew > 0 ? "ahead of" : "behind") that of broker"
                    + " \(facts.view.node.id). Up to myelin.clock.skew.max.ms, that shifts retention and timestamps.",
                "Synchronize the clocks of all machines with NTP.", command: "timedatectl status")
        }
    }

    // MARK: Partitions

    /// The affected partitions of a topic, except those that a fenced broker's finding already counts.
    private func partitions(of topic: TopicImage, where isAffected: (PartitionImage) -> Bool) -> [Int] {
        topic.partitions.indices.filter { index in
            let partition = topic.partitions[index]
            let lacksBroker = partition.replicas.contains { facts.view.image.broker($0)?.isFenced == true }
            return isAffected(partition) && !(countsByBroker && lacksBroker)
        }
    }

    func offlinePartitions() -> [Admin.Finding] {
        facts.census.impaired.compactMap { topic in
            let offline = partitions(of: topic) { $0.isOffline }
            guard !offline.isEmpty else { return nil }
            return finding(
                .offlinePartitions, .critical, "topic \(topic.name)",
                "There is no leader for \(list(offline, of: topic)): nothing can be read or written there.",
                brokersToStart(
                    of: topic, offline,
                    otherwise: "The brokers run, and none is known to have every record. Put their newest folders"
                        + " back, or accept a loss with 'myelin partition elect-leader --unclean'. See"
                        + " docs/guides/nodes.md."),
                command: "myelin partition list --offline")
        }
    }

    func underReplicatedPartitions() -> [Admin.Finding] {
        facts.census.impaired.compactMap { topic in
            let behind = partitions(of: topic) { $0.isUnderReplicated }
            guard !behind.isEmpty else { return nil }
            return finding(
                .underReplicatedPartitions, .warning, "topic \(topic.name)",
                "Not every replica of \(list(behind, of: topic)) is in sync: another failure may cost availability.",
                brokersToStart(of: topic, behind), command: "myelin partition list --under-replicated"
            ).caused(byReplicasOf: topic, behind)
        }
    }

    func underMinInSync() -> [Admin.Finding] {
        facts.census.impaired.compactMap { topic in
            let inSyncMin = facts.view.image.inSyncReplicasMin(of: topic.name)
            let short = partitions(of: topic) { !$0.isOffline && $0.isUnderMinInSync(inSyncMin) }
            guard let first = short.first else { return nil }
            let needed = topic.partitions[first].inSyncMin(configured: inSyncMin)
            return finding(
                .underMinInSync, .error, "topic \(topic.name)",
                "The in-sync replicas of \(list(short, of: topic)) are fewer than min.insync.replicas, \(needed):"
                    + " producers with acks=all are refused.",
                brokersToStart(of: topic, short), command: "myelin partition list --under-min-in-sync"
            ).caused(byReplicasOf: topic, short)
        }
    }

    func singleCopies() -> [Admin.Finding] {
        facts.view.image.topicsByName().compactMap { topic in
            let single = partitions(of: topic) { $0.hangsOnOneCopy }
            guard !single.isEmpty else { return nil }
            return finding(
                .singleCopies, .error, "topic \(topic.name)",
                "Only one replica of \(list(single, of: topic)) is in sync: if its disk is lost, so are records.",
                brokersToStart(of: topic, single) + " Until then, do not stop another broker.",
                command: "myelin partition list \(topic.name) --under-replicated"
            ).caused(byReplicasOf: topic, single)
        }
    }

    /// Finds partitions with fewer replicas than the rest of their topic, as left by a move that named too few brokers.
    /// An internal topic is first compared with what the cluster could give it.
    func unevenReplication() -> [Admin.Finding] {
        facts.view.image.topicsByName().compactMap { topic in
            if let finding = weakInternalTopic(topic) { return finding }
            let counts = topic.partitions.map(\.targetReplicas.count)
            let most = counts.max() ?? 0
            let uneven = counts.indices.filter { counts[$0] < most }
            guard !uneven.isEmpty else { return nil }
            return finding(
                .unevenReplication, .warning, "topic \(topic.name)",
                "The replicas of \(list(uneven, of: topic)) are fewer than the \(most) that other partitions of the topic"
                    + " have: records there survive fewer failures.",
                "Name \(most) brokers for each with 'myelin partition move'.",
                command: "myelin partition list \(topic.name)")
        }
    }

    private func weakInternalTopic(_ topic: TopicImage) -> Admin.Finding? {
        guard let kind = InternalTopic(rawValue: topic.name) else { return nil }
        let image = facts.view.image
        let wanted = image.replicaCountWanted(of: kind, facts.view.configs.settings)
        let short = topic.partitions.indices.filter { topic.partitions[$0].targetReplicas.count < wanted }
        if !short.isEmpty {
            return finding(
                .unevenReplication, .warning, "topic \(topic.name)",
                "The replicas of \(list(short, of: topic)) are fewer than the \(wanted) that this cluster could give"
                    + " them: the platform's own data survives fewer failures.",
                kind.writer == .brokers || image.isGrowing(kind)
                    ? "Wait: the controller adds replicas at its next step of balancing."
                    : "Name \(wanted) brokers with 'myelin partition move'.",
                command: "myelin partition list \(topic.name)")
        }
        let inSyncMin = ReplicaDefaults.inSyncMin(replicaCount: topic.partitions[0].settledReplicas.count)
        guard image.isGrowing(kind), inSyncMin > 1 else { return nil }
        return finding(
            .unevenReplication, .warning, "topic \(topic.name)",
            "\(topic.name) has min.insync.replicas=1: it can acknowledge a change that only one disk has.",
            "Raise the setting.", command: "myelin topic alter \(topic.name) --set min.insync.replicas=\(inSyncMin)")
    }

    /// Lists partitions for a message, as in `orders-0, orders-3`.
    private func list(_ indices: [Int], of topic: TopicImage) -> String {
        let shown = indices.prefix(10).map { "\(topic.name)-\($0)" }.joined(separator: ", ")
        return indices.count > 10 ? "\(shown) and \(indices.count - 10) more" : shown
    }

    /// Advice to start the stopped brokers that hold these partitions, or `otherwise` if all of them are running.
    private func brokersToStart(
        of topic: TopicImage, _ indices: [Int],
        otherwise: String? = nil
    ) -> String {
        let down = Set(indices.flatMap { topic.partitions[$0].replicas }).filter {
            facts.view.isDown($0) && !facts.view.image.isFaulty($0)
        }.sorted()
        guard down.isEmpty else {
            return "Start the brokers that are down: \(down.map { "\($0)" }.joined(separator: ", "))."
        }
        let partitions = indices.map { topic.partitions[$0] }
        for id in partitions.flatMap(\.replicas) where facts.view.image.isFaulty(id) {
            guard let reason = facts.view.image.broker(id)?.unfitness?.reason else { continue }
            return "Broker \(id) is unfit: \(reason.clause). \(FitnessCheck.remedy(for: reason))"
        }
        let behind = Set(partitions.flatMap { Set($0.replicas).subtracting($0.inSyncReplicas) }).sorted()
        return otherwise
            ?? "\(list(behind)) \(behind.count == 1 ? "runs but is" : "run but are") behind, which is normal after a"
            + " restart or a move. If it lasts, check the free space, the disk and the network there."
    }

    func losses() -> [Admin.Finding] { lostRecords() + lostOutcomes() }

    private func lostOutcomes() -> [Admin.Finding] {
        facts.view.image.losses().compactMap { loss in
            guard let end = loss.undecidedEnd else { return nil }
            let place = facts.view.place(of: loss.partition)
            let age = facts.view.wallClock.rawValue - loss.time.rawValue
            return finding(
                .losses, age < Self.lossNewsMilliseconds ? .warning : .info, "partition \(place)",
                "The log of \(place) has lost records, and its remote log cannot supply the markers among them. Any "
                    + "transaction that was open at offset \(end) has lost its outcome: consumers and mirrors may "
                    + "miss its committed records, and mirrors may show its aborted ones.",
                "Run 'myelin tier verify'. If the topic has transactional producers, tell its consumers.",
                command: "myelin topic consume \(InternalTopic.lossManifest.name)")
        }
    }

    private func lostRecords() -> [Admin.Finding] {
        facts.view.image.losses().filter { $0.cause != .lostMarkers }.map { loss in
            let place = facts.view.place(of: loss.partition)
            let age = facts.view.wallClock.rawValue - loss.time.rawValue
            guard loss.cause != .failback else { return failbackFinding(loss, at: place) }
            let ended = loss.isComplete && loss.lost == nil && loss.groups.isEmpty
            let unproven = "If a disk was replaced or restored, tell the topic's producers and consumers."
            let afterEnd = loss.acknowledgedEnd == nil ? unproven : "Nothing is to be done."
            return finding(
                .losses, age < Self.lossNewsMilliseconds && !ended ? .warning : .info, "partition \(place)",
                "Broker \(loss.electedLeader) was made leader of \(place) by an unclean election, though it may lack records (epoch"
                    + " \(loss.leaderEpoch)). \(extent(of: loss))",
                loss.awaited.isEmpty
                    ? ended ? afterEnd : "Tell the topic's producers and consumers."
                    : "\(list(loss.awaited)) may still have them: copy \(place) from there before it is started. Then start it,"
                        + " so that it reports what it had, and tell the topic's users.",
                command: "myelin topic consume \(InternalTopic.lossManifest.name)")
        }
    }

    /// Describes the known extent of a loss.
    private func extent(of loss: LossManifest) -> String {
        guard let logEnd = loss.logEnd else {
            return "The extent of the loss is unknown until the leader reports where its log ended."
        }
        var sentences: [String] = []
        if let lost = loss.lost {
            let producers = Set(loss.accounts.flatMap(\.producers).map(\.id)).count
            sentences.append(
                "Offsets \(lost.lowerBound) to \(lost.upperBound.rawValue - 1) are lost"
                    + (producers > 0 ? ", of \(producers) producers with an id." : "."))
        } else if loss.isComplete, loss.acknowledgedEnd != nil, loss.groups.isEmpty {
            sentences.append("Nothing is lost: no replica that was in sync had more than its \(logEnd) offsets.")
        } else if loss.isComplete {
            sentences.append(
                "Its log ended at \(logEnd). No replica has later records, or can tell how many there were.")
        }
        if let end = loss.acknowledgedEnd, let lost = loss.lost, end < lost.upperBound {
            sentences.append("From \(end) on nothing was acknowledged with acks=all.")
        }
        if !loss.awaited.isEmpty {
            sentences.append(
                "Its log ended at \(logEnd); what \(list(loss.awaited)) had beyond that is not known until it comes back."
            )
        }
        if !loss.groups.isEmpty {
            let more = loss.groups.count - Self.namedGroupCountMax + Int(loss.leftOutGroupCount)
            let names = loss.groups.prefix(Self.namedGroupCountMax).map(\.group).joined(separator: ", ")
            sentences.append("Groups that had read lost records: \(names)\(more > 0 ? " and \(more) more" : "").")
        }
        return sentences.joined(separator: " ")
    }

    private func list(_ brokers: [NodeID]) -> String {
        (brokers.count == 1 ? "Broker " : "Brokers ") + brokers.map { "\($0)" }.joined(separator: ", ")
    }

    func leaderBalance() -> [Admin.Finding] {
        let partitions = facts.view.image.topicsByName().flatMap(\.partitions)
        let misled = partitions.filter { !$0.isLedByPreferred }
        // While a preferred leader is down or unfit, the election would fail, and another finding names the cause.
        let mayElect = misled.allSatisfy {
            $0.inSyncReplicas.contains($0.replicas[0]) && facts.view.image.isFit($0.replicas[0])
        }
        guard mayElect, misled.count * 100 > partitions.count * Self.misledPercentMax else { return [] }
        return [
            finding(
                .leaderBalance, .info, "cluster",
                "\(misled.count) of \(partitions.count) partitions are not led by their preferred leader: load is spread"
                    + " unevenly.",
                "With auto.leader.rebalance.enable, the controller corrects this. You can also elect them now.",
                command: "myelin partition elect-leader --all")
        ]
    }
}
