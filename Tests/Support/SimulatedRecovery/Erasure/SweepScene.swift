// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import KafkaProtocol
import Metadata
import Primitives
import RecordBatch
package import SimulatedCluster
import WireProtocol

/// One cluster whose topic replicates through the object store, and an operator who erases a key of that topic.
package final class SweepScene: Scene {
    private static let partition = TopicPartition(topic: "clicks", partition: PartitionIndex(0))
    private static let setting = "myelin.replication.via"
    private static let canary = "canary-of-the-sweep"
    private static let orderID = "e1"

    package let world: World
    package let network: Network
    package private(set) var hasRecovered = false
    private let tasks: TaskScheduler
    private let dice: Dice
    private let site: Site
    private let client: SiteClient
    /// Otherwise no object is old enough for the janitor during the run, and only the erasure deletes any.
    private let hasJanitor: Bool

    /// The site ends its machines itself.
    package var machines: [Machine] { [] }
    private var store: SimulatedStore { site.identity.store }

    package init(world: World, network: Network) {
        self.world = world
        self.network = network
        tasks = TaskScheduler(world)
        dice = Dice(world)
        hasJanitor = dice.chance(1, in: 3)
        let flags = ["myelin.replication.store.timeout.ms": hasJanitor ? "300" : "10000"]
        let identity = Site.Identity("west", firstID: 1, flags: flags, in: world).placed(in: "eu-west", dice)
        identity.store.locksVersions = false
        site = Site(identity, on: network)
        client = SiteClient(of: site, tasks)
    }

    package func begin() {
        tasks.start { [self] in
            do throws(Stall) { try await play() } catch { world.fail(error.rule, error.details) }
            await site.stopServices()
            hasRecovered = true
        }
    }

    // MARK: The story

    private func play() async throws(Stall) {
        for machine in site.machines { machine.boot() }
        try await expect("a cluster becomes healthy") { site.isHealthy }
        try await client.create(Self.partition.topic, [Self.setting: "store", Privacy.subjectSetting: "key"])
        try await writeUntilRelayed(Self.canary)
        let uploadsEnd = try await writeSlowly()
        let staysOn = dice.chance(2, in: 3)
        if !staysOn { try await switchToNetwork() }
        let readable = relayObjects { !$0.positions(of: Array(Self.canary.utf8)).isEmpty }
        world.check(readable.isEmpty, "no relay object has a readable canary", "\(readable)")
        try await erase()
        repeat {
            // Only the canary has been written so far.
            let found = relayObjects { _ in true }
            world.check(found.isEmpty, "no relay object has a certified canary", "\(found)")
            await tasks.sleep(.milliseconds(200))
        } while world.now < uploadsEnd
        guard hasJanitor, staysOn else { return }
        try await writeUntilRelayed("somebody-else")
        try await expect("relay objects and their versions are deleted") { relayNames.isEmpty }
    }

    /// The first batches take the network, because the cluster has no lease yet.
    private func writeUntilRelayed(_ key: String) async throws(Stall) {
        let known = Set(relayNames)
        for _ in 0..<100 {
            try await write(key)
            guard known.isSuperset(of: relayNames) else { return }
            await tasks.sleep(.milliseconds(500))
        }
        throw Stall(rule: "records go through the store", details: key)
    }

    /// - Returns: When all uploads will have taken effect, which may be long after their batches were acknowledged.
    private func writeSlowly() async throws(Stall) -> Nanoseconds {
        guard world.has(.storeSlowness) else { return world.now }
        world.tally[.storeSlowness] += 1
        store.delayRelayRequests(byUpTo: .seconds(20), for: .seconds(2))
        try await write(Self.canary)
        return world.now + .seconds(23)
    }

    private func write(_ key: String) async throws(Stall) {
        var builder = BatchBuilder()
        builder.append(timestamp: client.wallClock, key: SharedBytes(key), value: SharedBytes("value"))
        var request = ProduceRequest(builder.build(using: Compressor()), to: Self.partition)
        request.timeoutMs = 5_000
        try await client.insist(request, version: 11, at: .leader(Self.partition)) {
            $0.responses.first?.partitionResponses.first?.errorCode
        }
    }

    private func switchToNetwork() async throws(Stall) {
        var alteration = Admin.ConfigResourceAlteration()
        alteration.resource.type = .topic
        alteration.resource.name = Self.partition.topic
        alteration.alterations = [.with { ($0.name, $0.operation, $0.value) = (Self.setting, .set, "network") }]
        try await client.insist(Admin.configAlter, .with { $0.resources = [alteration] }) { $0.resources[0].error }
    }

    private func erase() async throws(Stall) {
        var order = Admin.ErasureStartRequest()
        order.id = Self.orderID
        order.topic = Self.partition.topic
        order.subjects = [SharedBytes(Self.canary)]
        try await client.insist(Admin.erasureStart, order)
        let machine = dice.pick(site.machines)
        mayStrike(.kill, { machine.kill() }, undo: { machine.boot() })
        mayStrike(.storeOutage, { [store] in store.isAway = true }, undo: { [store] in store.isAway = false })
        try await expect("an order is certified") { site.image.erasure(Self.orderID)?.progress.stage == .certified }
        world.tally.reach(.erasureCertified)
    }

    /// The fault comes while the order runs, and lasts for two seconds.
    private func mayStrike(_ fault: Fault, _ strike: @escaping () -> Void, undo: @escaping () -> Void) {
        guard world.has(fault) else { return }
        world.tally[fault] += 1
        let delay = world.streams.process.span(0, .seconds(33))
        world.after(delay, strike)
        world.after(delay + .seconds(2), undo)
    }

    private func expect(_ rule: String, _ holds: () -> Bool) async throws(Stall) {
        let deadline = world.now + .minutes(2)
        while !holds() {
            guard world.now < deadline else { throw Stall(rule: rule, details: "the store has \(relayNames)") }
            await tasks.sleep(.milliseconds(20))
        }
    }

    // MARK: The store

    /// Also of the objects that have only old versions or delete markers.
    private var relayNames: [String] {
        Set(store.objects.keys).union(store.oldVersions.keys).filter { $0.hasPrefix("relay/") }.sorted()
    }

    private func relayObjects(where matches: (SharedBytes) -> Bool) -> [String] {
        relayNames.filter { name in
            let old: [SharedBytes?] = store.oldVersions[name, default: []].map(\.bytes)
            return (old + [store.objects[name]]).compactMap(\.self).contains(where: matches)
        }
    }

    // MARK: Scene

    package func disturb(with fault: Fault) -> Bool { false }
    package func faultsEnded() {}
    package var whatIsMissing: String { "the operator is not done" }
    package func checkHistory() {}

    package func end() {
        site.end()
        network.end()
        tasks.end()
    }
}
