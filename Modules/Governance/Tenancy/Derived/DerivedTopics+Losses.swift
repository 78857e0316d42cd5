// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Input that was deleted before a query read it, or truncated afterwards. The query stops until its team accepts the
/// loss by name.
public struct DerivedLoss: Equatable, Sendable {
    private static let shownCountMax = 3

    /// It changes when the loss grows, so nobody accepts more than they have seen.
    public let name: String
    /// In sentences.
    public let problem: String
    /// Whether the input has lost records that were read. No position then waits at the loss, so workers have to ask.
    public let hasTruncation: Bool

    fileprivate init(_ gaps: [DerivedStatus.Gap], in status: DerivedStatus) {
        let deleted = gaps.filter { !$0.isCompacted }.map(\.jump)
        let count = deleted.reduce(Int64(0)) { $0.clampedPlus(abs($1.to - $1.from)) }
        hasTruncation = gaps.contains(where: \.isTruncation)
        let places = gaps.map { " \($0.jump.partition):\($0.jump.from)-\($0.jump.to)" }.joined()
        let occasion = fingerprint(of: "\(status.id) \(status.run)\(places)".utf8).prefix(8)
        name = deleted.isEmpty ? "deletions:\(occasion)" : "records:\(count):\(occasion)"
        var sentences = deleted.prefix(Self.shownCountMax).map(\.warning)
        if deleted.count > Self.shownCountMax {
            sentences.append("In all, \(deleted.count) partitions lack \(count) offsets.")
        }
        if deleted.count < gaps.count {
            sentences.append(
                "The query was behind for longer than its input's delete.retention.ms, so compaction may have removed "
                    + "deletions that it has not read. The output would keep those keys, which a new derived topic would not."
            )
        }
        problem = sentences.joined(separator: " ")
    }

    func command(for derived: DerivedTopic) -> String {
        "myelin derived accept-loss \(derived.topic) \(name) --environment \(derived.environment)"
    }
}

extension DerivedStatus {
    /// The deleted offsets at which one input partition waits, or has waited.
    struct Gap: Codable, Hashable, Sendable {
        let jump: Jump
        var isAccepted = false

        /// Whether it stands for deletions that compaction may have removed after the position, which stays.
        var isCompacted: Bool { jump.from == jump.to }
        var isTruncation: Bool { jump.to < jump.from }
    }

    public var openLoss: DerivedLoss? {
        let open = (gaps ?? []).filter { !$0.isAccepted }
        return open.isEmpty ? nil : DerivedLoss(open, in: self)
    }

    /// Whether a worker may commit the jump. It goes back at once, because new records take the truncated offsets.
    public func allows(_ jump: Jump) -> Bool { jump.to < jump.from || hasAccepted(jump) }

    private func hasAccepted(_ jump: Jump) -> Bool {
        (gaps ?? []).contains { gap in
            let known = gap.jump
            return gap.isAccepted && known.partition == jump.partition && known.from == jump.from
                && (min(known.from, known.to)...max(known.from, known.to)).contains(jump.to)
        }
    }

    /// Notes a jump that the team has accepted, and asks about any other. An empty one stands for lost tombstones.
    public mutating func meet(_ jump: Jump) {
        guard !hasAccepted(jump) else { return note(jump) }
        let others = (gaps ?? []).filter { $0.jump.partition != jump.partition }
        gaps = (others + [Gap(jump: jump)]).sorted { $0.jump.partition < $1.jump.partition }
    }

    /// Forgets the gaps at which these partitions no longer stand, as after a reset of the group's offsets.
    public mutating func forgetGaps(besides positions: [Int32: Offset]) {
        gaps?.removeAll { gap in
            !gap.isTruncation && positions[gap.jump.partition].map { $0.rawValue != gap.jump.from } == true
        }
    }
}

extension DerivedTopics<Draft> {
    /// Lets the query continue after the deleted records. It stops again if more have been deleted by then.
    public mutating func acceptLoss(
        named lossName: String, for name: String, of tenant: String, in environment: String, by account: Account
    ) throws -> DerivedTopic {
        let derived = try named(name, of: tenant, in: environment, for: account, as: .admin)
        guard let loss = try status(of: derived).openLoss else {
            throw TenancyRefusal.conflict(.wrongState, "derived topic '\(derived.topic)' waits for no decision")
        }
        guard loss.name == lossName else {
            throw TenancyRefusal.conflict(
                .wrongState, "the query waits for another loss. \(loss.problem) Its name is \(loss.name)")
        }
        _ = try changeStatus(of: derived) { status in
            let gaps = status.gaps ?? []
            for gap in gaps where gap.isTruncation { status.note(gap.jump) }
            // Such a partition then counts as one that is read for the first time.
            for gap in gaps where gap.isCompacted { status.caughtUpAt?[Int(gap.jump.partition)] = nil }
            status.gaps = gaps.filter { !$0.isCompacted }.map { DerivedStatus.Gap(jump: $0.jump, isAccepted: true) }
        }
        return revise(derived, by: account)
    }
}
