// SPDX-License-Identifier: Apache-2.0

import Derivation
import Primitives
import Tenancy
import Text

/// Stands in for DuckDB in an aggregate. A record's group and amount follow from its partition and offset alone.
struct ModelTotals: GroupArithmetic {
    /// Some amounts are zero, so a state can change while its row stays.
    struct State: Equatable {
        var count = 0, sum = 0

        var text: SharedBytes { SharedBytes("\(count),\(sum)") }
        var row: SharedBytes { SharedBytes("\(sum)") }

        static func + (left: Self, right: Self) -> Self {
            Self(count: left.count + right.count, sum: left.sum + right.sum)
        }
    }

    /// A tenth of it lies between two expiries, which is long enough for a quiet query to unload.
    static let keepMilliseconds: Int64 = 300_000
    /// One has expired at the start, three expire during a run, and the last stays.
    private static let buckets = [-10, 10, 20, 45, 3_600].map {
        TimeText.format(Timestamp(Stage.startMilliseconds - keepMilliseconds + $0 * 1_000)).prefix { $0 != "." } + "Z"
    }

    let derived: DerivedTopic
    /// Takes time, or fails.
    var compute: @Sendable () async throws -> Void = {}

    /// The groups of some records of one `InputPartition.index`, without the dead letters.
    static func groups(of offsets: some Sequence<Int64>, in index: Int32) -> [String: State] {
        let own = InputPartition(index: index)
        return offsets.filter { !ModelQuery.fails(offset: $0) }.reduce(into: [:]) { groups, offset in
            let key = "\((offset + Int64(own.partition)) % 3)/\(buckets[Int(offset) % buckets.count])"
            groups[key] = groups[key, default: State()] + State(count: 1, sum: Int(offset % 4) * (1 - 2 * own.input))
        }
    }

    /// What the partial query prints.
    static func lines(of groups: [String: State]) -> [UInt8] {
        groups.sorted { $0.key < $1.key }.flatMap { "\($0) \($1.count) ".utf8 + $1.text.array + [UInt8(ascii: "\n")] }
    }

    /// Most edits of the query give it another HAVING.
    func row(of state: State) -> SharedBytes? {
        state.sum.isMultiple(of: 2 + Int(derived.definition.query.utf8.last ?? 0) % 3) ? nil : state.row
    }

    func initialGroups() -> [UInt8] { [] }

    func merge(_ pairs: [(SharedBytes, SharedBytes)]) async throws -> [SharedBytes] {
        pairs.map { (State($0) + State($1)).text }
    }

    func rows(of states: [SharedBytes]) async throws -> [SharedBytes?] {
        try await compute()
        return states.map { row(of: State($0)) }
    }
}

extension ModelTotals.State {
    init(_ text: SharedBytes) {
        let numbers = String(decoding: text.array, as: UTF8.self).split(separator: ",").compactMap { Int($0) }
        self.init(count: numbers[0], sum: numbers[1])
    }
}
