// SPDX-License-Identifier: Apache-2.0

internal import Derivation
internal import DuckDBProcess
internal import FoundationEssentials
internal import MyelinClient
internal import Primitives
internal import Tenancy

/// The last record that each transaction writes to an aggregate's state topic. It says which input the states include.
///
/// - SeeAlso: docs/contributing/formats/aggregate-state.md
struct GroupCheckpoint: Codable, Equatable, Sendable {
    struct Position: Codable, Equatable, Sendable {
        let offset: Int64
        let epoch: Int32
    }

    private static let presentVersion = 1

    private var version = presentVersion
    let run: Int64
    var stateTypes: [String]
    /// Whether the topic may still have groups of an earlier run.
    var isClearing = true
    /// By `InputPartition.index`.
    private var offsets: [Int: Position] = [:]
    var groups = GroupTable.Summary()
    /// The `DerivedGuard.Mark.groupEdition` under which `groups` was counted.
    var edition = ""
    /// Groups before this time have expired. It never moves back, because a deleted group cannot continue.
    var horizon: Timestamp?
    /// The place of that time in the keys.
    private(set) var timePlace: Int?
    var skippedRowCount: Int64 = 0

    /// The checkpoint with which a run continues.
    ///
    /// - Parameters:
    ///   - stored: The last one in the state topic.
    ///   - found: The groups that the topic has.
    init(
        resuming derived: DerivedTopic, from stored: SharedBytes?, found: GroupTable.Summary, edition: String,
        hasBegun: Bool
    ) throws(DerivedTrouble) {
        let types = derived.definition.aggregate?.stateTypes ?? []
        let place = derived.definition.aggregate.flatMap { own in own.keyColumns.firstIndex { $0 == own.expiry?.column }
        }
        let last = stored.flatMap { try? JSONDecoder().decode(Self.self, from: Data($0.array)) }
        func lost(_ cause: String) -> DerivedTrouble {
            DerivedTrouble(
                .query,
                "Topic '\(derived.stateTopic ?? "")' \(cause), so the totals cannot continue. To compute them again from "
                    + "the input, run: myelin derived replay \(derived.topic) --environment \(derived.environment)")
        }
        func isPartition(_ index: Int) -> Bool {
            (0..<Int(InputPartition(0, ofInput: derived.definition.inputs.count).index)).contains(index)
        }
        guard let last, last.run >= derived.run else {
            guard !hasBegun else { throw lost("has lost its records") }
            (run, stateTypes, self.edition, timePlace) = (derived.run, types, edition, place)
            return
        }
        // A failover or a restore may have lost an edit that the state has seen.
        guard last.version == Self.presentVersion, last.run == derived.run,
            AggregateAnalysis.canRead(last.stateTypes, as: types),
            last.horizon == nil || place == nil || place == last.timePlace
        else { throw lost("was written by another version of the query") }
        // Only an erasure may take groups away.
        guard last.groups == found || last.edition != edition, last.offsets.keys.allSatisfy(isPartition) else {
            throw lost("lacks records, or has foreign ones")
        }
        self = last
        (stateTypes, self.edition, timePlace) = (types, edition, place ?? last.timePlace)
    }

    var positions: [Int32: ReadPosition] {
        get {
            Dictionary(
                uniqueKeysWithValues: offsets.map {
                    (Int32($0), ReadPosition(offset: Offset($1.offset), epoch: LeaderEpoch($1.epoch)))
                })
        }
        set {
            offsets = Dictionary(
                uniqueKeysWithValues: newValue.map {
                    (Int($0), Position(offset: $1.offset.rawValue, epoch: $1.epoch.rawValue))
                })
        }
    }

    var change: GroupChanges.Change {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = .sortedKeys
            return (GroupTable.checkpointKey, SharedBytes([UInt8](try encoder.encode(self))))
        }
    }
}
