// SPDX-License-Identifier: Apache-2.0

import Derivation
import LakeWorker
import MaskedReading
import MyelinClient
import Primitives
import RecordBatch
import ServiceSettings
import Settings
import SimulatedCluster
import Tenancy

/// Runs a `ModelQuery` for each derived topic of one worker, and checks that the worker keeps within its limits.
final class ModelEngine: QueryEngine, @unchecked Sendable {
    // Proof of @unchecked: one thread runs everything.
    private struct Crash: Error {}

    private struct Query: SliceQuery {
        let derived: DerivedTopic
        let engine: ModelEngine

        var residentByteCount: Int { engine.loaded.contains(derived.id) ? ModelEngine.idleByteCount : 0 }

        func run(
            on slices: [PartitionSlice], joining versions: [LookupVersion], _ ends: DerivedEnds, _ rights: DerivedRights
        ) async throws -> DerivedSlice { try await engine.run(derived, on: slices) }

        func arithmetic(_ ends: DerivedEnds, _ rights: DerivedRights) -> any GroupArithmetic {
            ModelTotals(derived: derived, compute: engine.compute)
        }

        func review(_ versions: [LookupVersion]) {}
        func rest() { engine.loaded.remove(derived.id) }
    }

    /// What a query takes while it runs, and what it keeps afterwards.
    static let queryByteCount = 64 << 20, idleByteCount = 40 << 20

    /// Enough for one query, for two, or for all.
    let memoryByteCount: Int
    private unowned let process: WorkerProcess
    private var loaded: Set<String> = []
    private var running: [DerivedTopic] = []

    init(of process: WorkerProcess) {
        self.process = process
        memoryByteCount = [80 << 20, 160 << 20, 1 << 30][Int(process.world.seed % 3)]
    }

    var loadedCount: Int { loaded.count }
    private var world: World { process.world }

    func query(of derived: DerivedTopic, in context: DerivedContext, registry: any RegistrySource) -> any SliceQuery {
        Query(derived: derived, engine: self)
    }

    /// The limits are so low that a few groups take several steps.
    func makeGroupTable() throws -> GroupTable {
        var limits = GroupTable.Limits()
        limits.pageCountMax = process.stage.pick([2, 5, 1_000])
        limits.sliceByteCountMax = process.stage.pick([30, 1 << 20])
        return try GroupTable(limits: limits)
    }

    private func run(_ derived: DerivedTopic, on slices: [PartitionSlice]) async throws -> DerivedSlice {
        running.append(derived)
        loaded.insert(derived.id)
        defer { running.removeAll { $0.id == derived.id } }
        checkLimits(whileStarting: derived)
        try await compute()
        var result = DerivedSlice()
        for slice in slices where !slice.batches.isEmpty {
            // The engine may stop anywhere, also within a batch.
            let count = min(process.stage.pick([4, 200, 200]), Int64(slice.recordCountMax))
            let end = min(slice.end.offset, slice.start.offset + count)
            result.nextOffsets[slice.index] = end
            let records = try slice.batches.records.filter { (slice.start.offset..<end).contains($0.offset) }
            result.inputCount += records.count
            for record in records {
                add(resultsOf: InputRecord(partition: slice.index, record: record), by: derived, to: &result)
            }
            guard derived.definition.aggregate != nil else { continue }
            if slice.recordCountMax < 200 { world.reach("slices cut short") }
            let groups = ModelTotals.groups(of: records.map(\.offset.rawValue), in: slice.index)
            result.partialGroups.append(ModelTotals.lines(of: groups))
        }
        return result
    }

    @Sendable private func compute() async throws {
        try await process.sleep(milliseconds: process.stage.pick([1, 20, 20, 700]))
        if world.has(.kill), process.stage.chance(1, in: 30) { throw Crash() }
    }

    private func add(resultsOf input: InputRecord, by derived: DerivedTopic, to slice: inout DerivedSlice) {
        let result = ModelQuery.Result(
            run: derived.run, revision: Int64(derived.revision), partition: Int64(input.partition),
            offset: input.record.offset.rawValue, isRefused: false)
        for destination in ModelQuery(derived: derived).destinations(ofOffset: result.offset) {
            if destination.topic == derived.topic {
                slice.records.append(DerivedRecord(origin: input, key: Self.key(for: destination), value: result.value))
            } else {
                // A dead letter repeats its input record, so that record has to say how it was made.
                var record = input.record
                record.value = result.value
                let origin = InputRecord(partition: input.partition, record: record)
                slice.failures.append(FailedRecord(origin: origin, error: "ModelError", reason: ""))
            }
        }
    }

    /// A key that the worker sends to this partition.
    private static func key(for destination: TopicPartition) -> SharedBytes? {
        var partitioner = Partitioner()
        for number in 0..<100 {
            let key = SharedBytes("\(number)")
            let index = partitioner.partition(forKey: key, of: destination.topic, count: ModelQuery.indices.count)
            if index == destination.partition { return key }
        }
        preconditionFailure("no key leads to \(destination)")
    }

    private func checkLimits(whileStarting derived: DerivedTopic) {
        let details = "\(process.name) runs \(running.map(\.id)), and has loaded \(loaded.sorted())"
        let concurrency = process.site.settings[.derivedConcurrency]
        let teamCount = running.count { $0.tenant == derived.tenant && $0.environment == derived.environment }
        let byteCount = running.count * Self.queryByteCount + (loaded.count - running.count) * Self.idleByteCount
        if running.count > 1 { world.reach("queries that run side by side") }
        world.check(!derived.isPaused, "a paused query does not run", details)
        world.check(running.count <= concurrency, "a worker keeps its concurrency", details)
        world.check(teamCount <= max(1, concurrency / 2), "a team gets at most half of the places", details)
        world.check(byteCount <= memoryByteCount, "the queries fit into the worker's memory", details)
    }
}
