// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

/// The groups of one aggregate, and what its output has of them.
///
/// Each step changes the table at once, and returns the records that do the same to the topics. So the caller drops the
/// table unless it commits them. Calls must not overlap.
/// - SeeAlso: docs/contributing/decisions/0097-aggregates.md
package actor GroupTable {
    /// Tells whether two tables have the same states.
    package struct Summary: Codable, Equatable, Sendable {
        package var count = 0
        /// The sum of the states' checksums. It is 32 bits wide, so that JSON keeps it exactly.
        package var checksum: UInt32 = 0

        package init() {}

        fileprivate mutating func replace(_ old: SharedBytes?, by new: SharedBytes?) {
            count += (new == nil ? 0 : 1) - (old == nil ? 0 : 1)
            checksum &+= (new.map(CRC32C.checksum) ?? 0) &- (old.map(CRC32C.checksum) ?? 0)
        }
    }

    package struct Limits: Sendable {
        /// Of the former states of a slice's groups.
        package var sliceByteCountMax = 64 << 20
        /// Of one step of `drop` or `publish`.
        package var pageCountMax = 50_000

        package init() {}
    }

    /// The former states of a slice's groups do not fit into memory. The table is unchanged.
    package struct SliceTooLarge: Error {}

    /// The key of the one record in the state topic that is not a group. No group's key has this character.
    package static let checkpointKey = SharedBytes("#checkpoint")

    package private(set) var summary = Summary()
    /// Whether some rows of the output may differ from their groups.
    package private(set) var isStale = true
    private let store: GroupStore
    private let limits: Limits
    /// Whether any group may differ from its row. Nothing is known about that after loading.
    private var isAllStale = true
    /// The last key of the walk that is under way.
    private var dropCursor = SharedBytes.empty, publishCursor = SharedBytes.empty

    /// - Parameter path: Of a new file, which the caller may unlink at once. If it is empty, SQLite chooses the disk.
    package init(at path: String = "", limits: Limits = Limits()) throws(GroupStoreFault) {
        store = try GroupStore(at: path)
        self.limits = limits
    }

    // MARK: Loading

    /// Takes the next committed batches of the state topic.
    ///
    /// - Returns: The last checkpoint among them.
    package func load(states batches: [Batch]) throws -> SharedBytes? {
        var checkpoint: SharedBytes?
        try load(batches) { group, value in
            if group.key == Self.checkpointKey {
                checkpoint = value?.copied
            } else {
                summary.replace(exchange(&group.state, with: value), by: value)
            }
        }
        return checkpoint
    }

    /// Takes the next committed batches of the output.
    package func load(rows batches: [Batch]) throws { try load(batches) { $0.rowHash = Self.hash(of: $1) } }

    private func load(_ batches: [Batch], _ change: (inout Group, SharedBytes?) -> Void) throws {
        let decompressor = Decompressor()
        for batch in batches where !batch.header.isControl && !batch.header.isEmpty {
            guard batch.computedChecksum == batch.header.checksum else {
                throw DerivationFault.corruptBatch(partition: 0, offset: batch.header.baseOffset)
            }
            var records = try Records(batch, using: decompressor)
            while let record = try records.next() {
                guard let key = record.key, !key.isEmpty else { continue }
                var group = try store.group(key)
                change(&group, record.value)
                try store.put(group)
            }
        }
    }

    // MARK: Steps

    /// Merges what the partial query has printed into the groups.
    ///
    /// - Parameter publishes: Whether to make the rows now. Otherwise `publish` makes them.
    /// - Returns: Also the number of input rows whose groups have expired.
    package func add(
        _ partials: [[UInt8]], after horizon: GroupHorizon?, publishes: Bool, by arithmetic: some GroupArithmetic
    ) async throws -> (changes: GroupChanges, skippedCount: Int64) {
        precondition(!isPublishing, "groups change while their rows are written")
        precondition(!publishes || !isStale, "some rows would be newer than others")
        var groups: [Group] = []
        var formerStates: [SharedBytes?] = []
        // Only several runs of the partial query can repeat a key.
        var places: [SharedBytes: Int]? = partials.count > 1 ? [:] : nil
        var (skippedCount, byteCount) = (Int64(0), 0)
        for text in partials {
            var pairs: [(SharedBytes, SharedBytes)] = []
            var targets: [Int] = []
            for line in SharedBytes(text).lines {
                let (key, rowCount, state) = Self.parts(of: line)
                guard horizon?.hasPassed(key) != true else {
                    skippedCount += rowCount
                    continue
                }
                let place = places?[key] ?? groups.count
                if place == groups.count {
                    places?[key] = place
                    groups.append(try store.group(key))
                    formerStates.append(groups[place].state)
                    byteCount += groups[place].state?.count ?? 0
                    guard byteCount <= limits.sliceByteCountMax else { throw SliceTooLarge() }
                }
                if let former = groups[place].state {
                    pairs.append((former, state))
                    targets.append(place)
                } else {
                    groups[place].state = state
                }
            }
            for (place, state) in zip(targets, try await arithmetic.merge(pairs)) { groups[place].state = state }
        }
        var changes = GroupChanges()
        var changed: [Group] = []
        for (group, former) in zip(groups, formerStates) where group.state != former {
            summary.replace(former, by: group.state)
            changes.states.append((group.key, group.state))
            changed.append(group)
        }
        if publishes { changes.rows = try await makeRows(of: changed, by: arithmetic) } else { try putStale(changed) }
        return (changes, skippedCount)
    }

    /// Deletes the next groups that have expired.
    ///
    /// - Parameters:
    ///   - horizon: Nil deletes all groups.
    ///   - byteCountMax: Of the keys and states that it looks at.
    /// - Returns: Also whether it has looked at the last group.
    package func drop(before horizon: GroupHorizon?, byteCountMax: Int) throws -> (changes: GroupChanges, isDone: Bool)
    {
        var groups = try page(after: &dropCursor, onlyStale: false, byteCountMax).filter {
            $0.state != nil && horizon?.hasPassed($0.key) != false
        }
        var changes = GroupChanges()
        for index in groups.indices {
            summary.replace(groups[index].state.take(), by: nil)
            changes.states.append((groups[index].key, nil))
        }
        try putStale(groups)
        return (changes, dropCursor.isEmpty)
    }

    /// Compares the next stale groups with their rows. After the last of them, `isStale` is false.
    package func publish(by arithmetic: some GroupArithmetic, byteCountMax: Int) async throws -> GroupChanges {
        var changes = GroupChanges()
        let groups = try page(after: &publishCursor, onlyStale: !isAllStale, byteCountMax)
        changes.rows = try await makeRows(of: groups, by: arithmetic)
        if publishCursor.isEmpty { (isStale, isAllStale) = (false, false) }
        return changes
    }

    /// Whether `publish` has begun, and has to finish before any group changes.
    package var isPublishing: Bool { !publishCursor.isEmpty }

    // MARK: Helpers

    /// - Parameter cursor: Becomes empty after the last page.
    private func page(after cursor: inout SharedBytes, onlyStale: Bool, _ byteCountMax: Int) throws -> [Group] {
        var groups: [Group] = []
        var byteCount = 0
        var isFull: Bool { groups.count >= limits.pageCountMax || byteCount >= byteCountMax }
        try store.visit(after: cursor, onlyStale: onlyStale) { group in
            groups.append(group)
            byteCount += group.key.count + (group.state?.count ?? 0)
            return !isFull
        }
        cursor = isFull ? groups[groups.count - 1].key : .empty
        return groups
    }

    private func putStale(_ groups: [Group]) throws {
        for var group in groups {
            // The index of stale groups would only slow the first catch-up down.
            group.isStale = !isAllStale
            try store.put(group)
            isStale = true
        }
    }

    /// Stores the groups with their rows.
    ///
    /// - Returns: The rows that differ from those in the output.
    private func makeRows(of groups: [Group], by arithmetic: some GroupArithmetic) async throws -> [GroupChanges.Change]
    {
        var rows = try await arithmetic.rows(of: groups.compactMap(\.state)).makeIterator()
        var changes: [GroupChanges.Change] = []
        for var group in groups {
            let row = group.state == nil ? nil : rows.next() ?? nil
            let hash = Self.hash(of: row)
            if exchange(&group.rowHash, with: hash) != hash {
                changes.append((group.key, row))
            } else if isAllStale {
                continue
            }
            group.isStale = false
            try store.put(group)
        }
        return changes
    }

    /// It never leaves the process, so its seed may be random.
    private static func hash(of row: SharedBytes?) -> Int64? { row.map { Int64($0.hashValue) } }

    private static func parts(of line: SharedBytes) -> (key: SharedBytes, rowCount: Int64, state: SharedBytes) {
        let space = UInt8(ascii: " ")
        var index = 0
        while line[index] != space { index += 1 }
        let key = line.slice(from: 0, count: index)
        var rowCount: Int64 = 0
        index += 1
        while line[index] != space {
            rowCount = rowCount * 10 + Int64(line[index] - UInt8(ascii: "0"))
            index += 1
        }
        return (key, rowCount, line.slice(from: index + 1, count: line.count - index - 1))
    }
}
