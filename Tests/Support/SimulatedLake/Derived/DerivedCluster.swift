// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import KafkaProtocol
import KafkaRouting
import Metadata
import MyelinClient
import Primitives
import RecordBatch
import SimulatedCluster
import Tenancy
import WireProtocol

/// The real brokers that have the inputs and outputs of derived topics, and the check of those outputs.
final class DerivedCluster {
    let world: World
    let network: Network
    let tasks: TaskScheduler
    let site: Site
    private var isStopped = false

    init(on network: Network, tasks: TaskScheduler, in world: World) {
        self.world = world
        self.network = network
        self.tasks = tasks
        let flags = ["transaction.state.log.num.partitions": "2", "log.roll.ms": "600000"]
        site = Site(Site.Identity("west", firstID: 1, flags: flags, in: world), on: network)
    }

    func id(of topic: String) -> TopicID { site.image.topic(named: topic)?.id ?? .zero }

    // MARK: Machines

    /// A broker can also lose its power while it starts.
    func keepBooting() {
        guard !isStopped else { return }
        for machine in site.machines { machine.boot() }
        world.after(.milliseconds(500)) { [self] in keepBooting() }
    }

    var mayCutPower: Bool { world.has(.powerCut) && site.isHealthy }

    func cutPower() {
        world.streams.process.pick(site.brokerMachines).cutPower()
        world.tally[.powerCut] += 1
    }

    func stop() async {
        await site.stopServices()
        isStopped = true
    }

    // MARK: Writing

    func create(
        _ topics: [String], partitionCount: Int = ModelQuery.indices.count,
        settings: KeyValuePairs<String, String> = [:], as client: ClientProcess
    ) async {
        var request = Admin.TopicCreateRequest()
        request.topics = topics.map { name in
            .with {
                $0.name = name
                $0.partitionCount = Int32(partitionCount)
                $0.replicationFactor = Int16(site.ids.count)
                $0.configs = settings.map { name, value in .with { ($0.name, $0.value) = (name, value) } }
            }
        }
        while topics.contains(where: { id(of: $0) == .zero }) {
            if site.isHealthy {
                site.call(site.ids[0], Admin.topicCreate.id, Payload(request), from: client.process, within: 5_000) {
                    _ in
                }
            }
            await client.sleep(milliseconds: 200)
        }
    }

    /// The check reads the input, so it does not matter whether the records are stored.
    func produce(to partition: TopicPartition, as client: ClientProcess) async {
        var batch = BatchBuilder()
        for _ in 0..<world.streams.workload.number(in: 1...6) {
            batch.append(timestamp: client.wallClock, value: .empty)
        }
        let request = ProduceRequest(batch.build(using: Compressor()), to: partition)
        _ = try? await client.send(request, version: 11, to: .leader(partition))
        client.forget(.leader(partition))
    }

    // MARK: The check

    /// Waits until the output is complete twice, the second time after the last late request has arrived.
    ///
    /// - Parameter patience: The default is longer than a transaction's timeout.
    func awaitOutput(of topics: [DerivedTopic], within patience: Nanoseconds = .seconds(100), as client: ClientProcess)
        async throws
    {
        let deadline = world.now + patience
        var completeCount = 0
        var behind: [String] = []
        while completeCount < 2 {
            world.check(world.now < deadline, "the output catches up", "\(behind) lack results")
            await client.sleep(milliseconds: 2_000)
            behind = []
            for derived in topics {
                let isComplete = try await checkOutput(of: derived, as: client)
                if !isComplete { behind.append(derived.topic) }
            }
            completeCount = behind.isEmpty ? completeCount + 1 : 0
        }
    }

    /// - Returns: Whether the present run has all its results.
    func checkOutput(of derived: DerivedTopic, as client: ClientProcess) async throws -> Bool {
        var results: [(TopicPartition, [ModelQuery.Result])] = []
        for destination in derived.writtenTopics.filter({ !derived.restoredTopics.contains($0) }).flatMap(partitions) {
            let records = try await batches(of: destination, for: client).records
            results.append((destination, try records.map(ModelQuery.Result.init)))
        }
        var groupBatches: [[Batch]] = []
        for partition in derived.restoredTopics.reversed().flatMap(partitions) {
            groupBatches.append(await batches(of: partition, for: client))
        }
        var isComplete = true
        var inputs: [Int32: [Record]] = [:]
        for (place, source) in derived.definition.inputs.enumerated() {
            for input in partitions(of: source.topic) {
                let index = InputPartition(input.partition.rawValue, ofInput: place).index
                let records = try await batches(of: input, for: client).records
                inputs[index] = records
                for (destination, all) in results {
                    let (own, end) = (all.filter { $0.partition == index }, Int64(records.count))
                    if !ModelQuery(derived: derived).check(own, in: destination, upTo: end, world) {
                        isComplete = false
                    }
                }
            }
        }
        guard derived.definition.aggregate != nil else { return isComplete }
        let audit = TotalsAudit(derived: derived, inputs: inputs, world: world)
        return try audit.check(states: groupBatches[1], rows: groupBatches[0]) && isComplete
    }

    private func partitions(of topic: String) -> [TopicPartition] {
        (site.image.topic(named: topic)?.partitionIDs ?? []).map { TopicPartition(topic: topic, partition: $0.index) }
    }

    private func batches(of partition: TopicPartition, for client: ClientProcess) async -> [Batch] {
        var position = ReadPosition(offset: .zero, epoch: .none)
        var all: [Batch] = []
        while true {
            let answers = await client.continuations(
                of: [(partition, position)], in: id(of: partition.topic), byteCountMax: 1 << 20)
            guard site.isHealthy, case .batches(let batches, let next)? = answers[partition] else {
                await client.sleep(milliseconds: 500)
                continue
            }
            guard next != position else { return all }
            all += batches.filter { !$0.header.isEmpty }
            position = next
        }
    }
}
