// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import Groups
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// The part of the groups duty that changes seldom: the groups' settings, and what else they need.
struct GroupSurvey: Sendable {
    static let intervalMilliseconds: Int64 = 5_000
    private static let batchCount = 1_000

    let takenAt: Instant
    private var findings: [Admin.LinkFinding] = []
    /// The settings that a comparison has found outdated, and that the keeper will copy.
    private(set) var outdated: [GroupSettingsPlan.Key] = []

    /// Copies the settings, if the round applies. A part that fails holds up neither the others nor the offsets.
    init(of groups: SourceGroups, in round: inout LinkRound, on host: LinkHost) async throws {
        takenAt = host.runtime.now
        let source = try host.source(of: round.link)
        async let listsAll = source.listsAllGroups()
        async let topics = groups.offsets.isEmpty ? [] : source.topics(named: nil).topics.keys.sorted()
        do { try await copySettings(of: groups, from: source, in: &round, on: host) } catch { fail(with: error) }
        do {
            if try await !listsAll {
                findings.append(
                    Admin.LinkFinding(
                        .failure, of: GroupsDuty.name, "", "the source hides the groups that the link may not describe",
                        remedy: "Allow the link's user Describe on the cluster, or on the group '*', at the source."))
            }
        } catch {
            fail(with: error)
        }
        do {
            findings += GroupInventory.checkTopics(of: groups, among: try await topics, in: round)
        } catch {
            fail(with: error)
        }
    }

    func report(of groups: SourceGroups, in round: inout LinkRound) {
        round.repeats(findings)
        for key in outdated {
            round.lags(groups.resource(key.group), "\(key.name) of group '\(key.group)' has not been copied yet")
        }
    }

    private mutating func fail(with error: any Error) { findings.append(Admin.LinkFinding(error, of: GroupsDuty.name)) }

    private mutating func copySettings(
        of groups: SourceGroups, from source: any SourceCluster, in round: inout LinkRound, on host: LinkHost
    ) async throws {
        let settings = try await source.groupSettings(including: GroupSettingsPlan.groups(of: groups, in: round))
        let configs = await host.cluster.metadata().configs
        // No group has the empty name, so these are the defaults.
        let defaults = Dictionary(uniqueKeysWithValues: configs.groupEntries(of: "").map { ($0.name, $0.value ?? "") })
        let plan = GroupSettingsPlan(settings, of: groups, defaults: defaults, in: round)
        findings += plan.findings
        if round.applies { try await host.own(plan.gained, .groups, of: round.link) }
        var lost = Set(plan.lost)
        // A group's changes succeed or fail together, so each setting has its own commands.
        for (_, changes) in Dictionary(grouping: plan.changes, by: \.key.name).sorted(by: { $0.key < $1.key }) {
            for batch in changes.batches(of: Self.batchCount) {
                let resources = batch.map { key, value in
                    (
                        target: ConfigTarget(.group, name: key.group.rawValue),
                        changes: [AlterConfigs.Change(value == nil ? .delete : .set, name: key.name, value: value)]
                    )
                }
                let command = AlterConfigs(
                    resources, validateOnly: !round.applies, groupBounds: GroupBounds(configs.settings))
                var done: [LinkChange] = []
                for ((key, value), result) in zip(batch, try await host.cluster.command(command)) {
                    if case .failure(let refusal) = result {
                        findings.append(plan.finding(key, "is refused here: \(refusal)"))
                        lost.remove(key.item)
                    } else if round.applies {
                        done.append(
                            LinkChange("group:\(key.group)", value.map { "\(key.name)=\($0)" } ?? "no \(key.name)"))
                    } else {
                        outdated.append(key)
                    }
                }
                await host.record("ConfigAlter", done, in: &round)
            }
        }
        if round.applies { try await host.disown(lost.sorted(), .groups, of: round.link) }
    }
}
