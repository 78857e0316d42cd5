// SPDX-License-Identifier: Apache-2.0

import LakeWorker
import MyelinClient
import Primitives
import RecordBatch
import SimulatedCluster
import Synchronization
import Tenancy

/// Drives the real `DerivedPartitions` as the worst of workers would: it respects no lease, and learns late of edits.
struct RivalWorker {
    private struct Refusal: Error {}

    let scene: DerivedScene
    /// Whether it takes all partitions once the faults have ended. The others leave then.
    let isSurvivor: Bool

    private var world: World { scene.world }
    private var isWanted: Bool { isSurvivor ? !scene.isChecked : world.isDisturbed }

    func run() async {
        while isWanted {
            let client = ClientProcess(in: scene.cluster, hasFaults: true)
            while isWanted, client.isAlive { await work(on: scene.derived, as: client) }
            client.close()
        }
    }

    private func work(on derived: DerivedTopic, as client: ClientProcess) async {
        let partitions = DerivedPartitions(of: derived, rows: RivalRows(client: client, scene: scene), runtime: client)
        var indices = ModelQuery.indices
        while isWanted, client.isAlive, derived == scene.derived || !chance(onceIn: 6) {
            if chance(onceIn: 5) || !world.isDisturbed {
                indices = ModelQuery.indices.filter { _ in !world.isDisturbed || chance(onceIn: 2) }
            }
            do {
                try await round(of: derived, on: indices, partitions, as: client)
                if let failure = await partitions.takeFailure() { throw failure }
            } catch {
                world.tell("\(client.process.address): \(error)")
                scene.count(error is Refusal ? "slices refused" : "rounds failed or fenced")
            }
            await client.sleep(milliseconds: world.streams.workload.pick([1, 30, 300]))
        }
    }

    private func round(
        of derived: DerivedTopic, on indices: [Int32], _ partitions: DerivedPartitions, as client: ClientProcess
    )
        async throws
    {
        let calls = ApplicationCalls(client, runtime: client)
        try await partitions.claim(indices, through: calls)
        let isRefused = world.isDisturbed && chance(onceIn: 10)
        var outputs: [Int32: PartitionOutput] = [:]
        for slice in try await partitions.read(indices, byteCountMax: 2_000, through: calls) {
            // The engine may stop anywhere, also within a batch.
            let end = min(
                slice.end.offset.rawValue, slice.start.offset.rawValue + world.streams.workload.pick([1, 4, 200]))
            var output = PartitionOutput(next: slice.position(before: Offset(end)))
            for record in try slice.batches.records where (slice.start.offset..<Offset(end)).contains(record.offset) {
                let result = ModelQuery.Result(
                    run: derived.run, revision: Int64(derived.revision), partition: Int64(slice.index),
                    offset: record.offset.rawValue, isRefused: isRefused)
                for destination in ModelQuery(derived: derived).destinations(ofOffset: result.offset) {
                    output.append(
                        Record(timestamp: record.timestamp, value: result.value), to: destination,
                        batchByteCountMax: 500)
                }
            }
            outputs[slice.index] = output
        }
        guard !outputs.isEmpty else { return }
        // The refusal comes before the records are written, or after.
        let passes = Atomic(chance(onceIn: 2))
        let committed = try await partitions.commit(outputs, through: calls) {
            if isRefused, !passes.exchange(false, ordering: .relaxed) { throw Refusal() }
        }
        scene.count("commits", committed.count)
    }

    private func chance(onceIn count: Int) -> Bool { world.streams.workload.chance(1, in: count) }
}

private struct RivalRows: PortalRows, @unchecked Sendable {
    // Proof of @unchecked: one thread runs everything.
    let client: ClientProcess
    let scene: DerivedScene

    func refresh() {}

    var changeCount: Int { scene.rows.changeCount }

    func awaitChange(after count: Int) {}

    func read<Value: Sendable>(_ body: @escaping @Sendable (any RowIndex) throws -> Value) throws -> Value {
        try body(scene.rows)
    }

    func change<Answer: Sendable>(_ decide: @escaping @Sendable (any RowIndex) throws -> (Draft, Answer)) async throws
        -> Answer
    {
        try await client.travel()
        let (draft, answer) = try decide(scene.rows)
        scene.rows.apply(draft)
        try await client.travel()
        return answer
    }
}

extension [Batch] {
    var records: [Record] {
        get throws {
            try flatMap { batch in
                var records = try Records(batch, using: Decompressor())
                return try records.remaining()
            }
        }
    }
}
