// SPDX-License-Identifier: Apache-2.0

import Derivation
import Foundation
import Primitives
import RecordBatch
import SimulatedCluster
import Tenancy
import Text

/// Compares the committed records of an aggregate's state topic and output with its inputs.
///
/// - SeeAlso: docs/contributing/formats/aggregate-state.md
struct TotalsAudit {
    private struct Checkpoint: Decodable {
        struct Position: Decodable { let offset: Int }

        let run: Int64
        let isClearing: Bool
        let offsets: [Int: Position]
        let horizon: Timestamp?

        func offset(in index: Int32) -> Int { offsets[Int(index)]?.offset ?? 0 }

        func keeps(_ key: String) -> Bool {
            guard let horizon, let time = TimeText.parse(String(key.drop { $0 != "/" }.dropFirst())) else {
                return true
            }
            return time.rawValue / 1_000 >= horizon.rawValue / 1_000
        }
    }

    private typealias Groups = [String: ModelTotals.State]
    private typealias Commit = (checkpoint: Checkpoint, groups: Groups)

    /// The brokers tell the ends of their partitions at slightly different moments.
    private static let skewMilliseconds: Int64 = 250

    let derived: DerivedTopic
    /// By `InputPartition.index`. They are read after the state topic.
    let inputs: [Int32: [Record]]
    let world: World

    /// Half of the runs compact both topics. Only their last commit can then be checked.
    static func compacts(in world: World) -> Bool { world.seed.isMultiple(of: 2) }

    /// - Parameter rows: The output, which is read before the state topic.
    /// - Returns: Whether the output has the totals of all records.
    func check(states: [Batch], rows: [Batch]) throws -> Bool {
        let commits = try commits(in: states)
        let isCompacted = Self.compacts(in: world)
        for (_, commit) in commits.suffix(isCompacted ? 1 : .max) { check(commit) }
        var output: [String: SharedBytes] = [:]
        for batch in rows {
            let commit = commits.last { $0.id == batch.transaction }?.commit
            for record in try [batch].records {
                let former = exchange(&output[record.keyText], with: record.value)
                if !isCompacted { check(record, after: former, in: commit) }
            }
        }
        guard let (checkpoint, groups) = commits.last?.commit, checkpoint.run == derived.run, !checkpoint.isClearing
        else { return false }
        if isCompacted, states.first?.header.baseOffset != .zero { world.reach("compacted states") }
        if groups.count < totals(at: checkpoint).count { world.reach("expired groups") }
        return inputs.allSatisfy { checkpoint.offset(in: $0) == $1.count } && groups.keys.allSatisfy(checkpoint.keeps)
            && (checkpoint.horizon == nil) == (derived.definition.aggregate?.expiry == nil)
            && output == groups.compactMapValues(ModelTotals(derived: derived).row)
    }

    private func commits(in states: [Batch]) throws -> [(id: [Int64], commit: Commit)] {
        var groups = Groups()
        var commits: [(id: [Int64], commit: Commit)] = []
        for batch in states {
            for record in try [batch].records {
                guard record.key == GroupTable.checkpointKey else {
                    groups[record.keyText] = record.value.map(ModelTotals.State.init)
                    continue
                }
                let checkpoint = try JSONDecoder().decode(Checkpoint.self, from: Data(record.value?.array ?? []))
                commits.append((batch.transaction, (checkpoint, groups)))
            }
        }
        return commits
    }

    private func totals(at checkpoint: Checkpoint) -> Groups {
        inputs.reduce(into: [:]) { totals, input in
            let offsets = input.value.prefix(checkpoint.offset(in: input.key)).map(\.offset.rawValue)
            totals.merge(ModelTotals.groups(of: offsets, in: input.key), uniquingKeysWith: +)
        }
    }

    /// The deletion of expired groups may take several commits.
    private func check(_ commit: Commit) {
        let checkpoint = commit.checkpoint
        let found = commit.groups.filter { checkpoint.keeps($0.key) }
        let expected = totals(at: checkpoint).filter { checkpoint.keeps($0.key) }
        world.check(
            checkpoint.isClearing || found == expected, "the states are the totals below their offsets",
            "\(checkpoint) has \(found) instead of \(expected)")
        let limit = Stage.startMilliseconds + world.now / .milliseconds(1) - ModelTotals.keepMilliseconds
        world.check(checkpoint.horizon?.rawValue ?? limit <= limit, "no group expires early", "\(checkpoint)")
    }

    private func check(_ row: Record, after former: SharedBytes?, in commit: Commit?) {
        let details = "offset \(row.offset) has \(row.keyText), at \(commit?.checkpoint as Any)"
        world.reach("rows checked")
        world.check(row.value != former, "the output has a record only when a row changes", details)
        guard let (checkpoint, groups) = commit else { return world.fail("a row has a checkpoint", details) }
        world.check(row.value == nil || row.value == groups[row.keyText]?.row, "a row shows its group", details)
        // One client writes the inputs, a batch at a time. Only a power cut can make a later batch readable first.
        guard world.tally[.powerCut] == 0,
            let newest = inputs.flatMap({ $1.prefix(checkpoint.offset(in: $0)) }).map(\.timestamp).max(),
            let oldest = inputs.flatMap({ $1.dropFirst(checkpoint.offset(in: $0)) }).map(\.timestamp).min()
        else { return }
        world.check(
            newest <= oldest.advanced(byMilliseconds: Self.skewMilliseconds), "no row is written during a backlog",
            details)
    }
}

extension Batch {
    /// Each transaction has an epoch of its own.
    fileprivate var transaction: [Int64] { [header.producerID.rawValue, Int64(header.producerEpoch.rawValue)] }
}

extension Record {
    fileprivate var keyText: String { String(decoding: key?.array ?? [], as: UTF8.self) }
}
