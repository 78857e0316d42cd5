// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import Primitives
import SimulatedCluster
import Simulation
import WireProtocol

/// What the operator does with other clusters on the primary's store: copies of its folders, and rehearsed restores.
struct CopySteps {
    let op: Operator
    let storage: StorageSteps

    private var apps: Applications { op.apps }
    private var model: Model { op.model }
    private var world: World { op.world }
    private var dice: Dice { op.dice }
    private var tiered: [Applications.Topic] { storage.tiered }

    var steps: [Operator.Step] {
        [
            .init("starts a copy beside the cluster", 3, for: [.strangers], if: !self.tiered.isEmpty, startCopy),
            .init(
                "starts a copy while the owner is stopped", 2, for: [.strangers], if: !self.tiered.isEmpty,
                startCopyOfStoppedOwner),
            .init("rehearses a restore", 2, for: [.strangers], if: !self.tiered.isEmpty, rehearseRestore),
        ]
    }

    private func startCopy() async throws {
        try await runBeside(try await makeCopy(), as: "a copy beside the cluster") { _, _ in }
    }

    /// The copy has the token that is in the store, sees it stand still, and tries to remove the topic's objects.
    private func startCopyOfStoppedOwner() async throws {
        try await apps.endTransaction()
        let (copy, topic) = (try await makeCopy(), dice.pick(tiered))
        model.suspect = "a copy of a stopped cluster"
        for machine in op.primary.site.machines { machine.kill() }
        try await op.calm([copy])
        let tool = SiteClient(of: copy, op.scene.tasks)
        _ = await op.flush(topic, at: tool)
        _ = await tool.call(Admin.topicDelete, .atOnce([topic.name]))
        _ = await tool.call(Admin.tierPurge, .with { $0.name = topic.name })
        await op.wait(milliseconds: 6_000)
        await op.scene.remove(copy)
        world.tally.reach(.strangerOnStore)
        try await op.calm()
        try await apps.audit()
    }

    private func makeCopy() async throws(Stall) -> Site {
        // A cluster that has never had a lease has recorded no folder.
        try await op.claimStore(at: op.primary)
        let original = op.primary.site
        let copy = op.scene.addStranger(original.identity, like: original)
        for (machine, source) in zip(copy.machines, original.machines) { machine.replaceDisk(with: source.snapshot()) }
        return copy
    }

    private func rehearseRestore() async throws {
        try await op.claimStore(at: op.primary)
        var identity = op.primary.site.identity
        identity.name = "rehearsal"
        try await runBeside(op.scene.addStranger(identity), as: "a restore beside the cluster") { tool, topic in
            _ = await tool.call(
                Admin.topicRestore, .with { ($0.name, $0.isReadOnly) = (topic.name, dice.chance(1, in: 2)) })
        }
    }

    /// A cluster that has restored a topic read-only claims the store, after the owner has uploaded more and was lost.
    func claimForReader() async throws {
        guard let topic = tiered.first, storage.isSettled else { return }
        try await op.claimStore(at: op.primary)
        guard await op.flush(topic) else { return }
        var identity = op.primary.site.identity
        identity.name = "reader"
        let reader = SiteClient(of: op.scene.addStranger(identity), op.scene.tasks)
        try await op.calm([reader.site])
        let request = Admin.TopicRestoreRequest.with { ($0.name, $0.isReadOnly) = (topic.name, true) }
        guard case .success = await reader.call(Admin.topicRestore, request) else { return }
        try await apps.write(to: topic, inTransactions: false)
        guard await op.flush(topic) else { return }
        for site in [op.primary.site, op.standby.site] { await op.scene.remove(site) }
        (op.primary, apps.topics, model.suspect) = (reader, [topic], "a claim by a read-only restore")
        try await op.claimStore(at: reader)
        let left = try await storage.catchUpWithTier(of: topic)
        model.mayRepeat(topic.name, since: 0)
        try await apps.move(to: reader.site)
        try await apps.audit { _ in Model.Excuse(left: left) }
    }

    /// Nothing that the other cluster does names a loss of this one.
    private func runBeside(
        _ stranger: Site, as suspect: String, prepare: (SiteClient, Applications.Topic) async -> Void
    ) async throws {
        let (tool, topic) = (SiteClient(of: stranger, op.scene.tasks), dice.pick(tiered))
        model.suspect = suspect
        try await op.calm([stranger])
        await prepare(tool, topic)
        for _ in 0..<dice.pick([1, 2]) {
            if tool.id(of: topic.name) != nil, dice.chance(2, in: 3) {
                let entries = apps.newEntries(for: topic)
                try await Writer(tool, model).write(entries)
                model.set(entries, .void)
            }
            try await apps.write(to: topic)
            for tool in dice.chance(1, in: 2) ? [tool, op.primary] : [op.primary, tool] {
                _ = await op.flush(topic, at: tool)
            }
            await op.wait(milliseconds: dice.pick([0, 2_500]))
        }
        // It may read what the store has.
        if tool.id(of: topic.name) != nil, !topic.isCompacted, topic.terms.keepsOld {
            for partition in topic.partitions { _ = try await tool.read(partition) }
        }
        if dice.chance(1, in: 2) {
            world.tell("the other cluster deletes and purges \(topic.name)")
            _ = await tool.call(Admin.topicDelete, .atOnce([topic.name]))
            _ = await tool.call(Admin.tierPurge, .with { $0.name = topic.name })
        }
        await op.wait(milliseconds: 2_500)
        await op.scene.remove(stranger)
        world.tally.reach(.strangerOnStore)
        try await op.restart(op.primary.site)
        try await apps.audit()
    }
}
