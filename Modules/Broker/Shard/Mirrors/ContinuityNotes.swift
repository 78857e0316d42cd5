// SPDX-License-Identifier: Apache-2.0

internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings

/// The continuity of one mirror partition as its leader knows it: the stored one, and the changes on their way there.
final class ContinuityNotes {
    private unowned let shard: BrokerShard
    private let id: PartitionID
    private(set) var known: Continuity
    /// At most one of each kind.
    private(set) var unsent: [Continuity.Change] = []

    init(of id: PartitionID, on shard: BrokerShard) {
        (self.id, self.shard, known) = (id, shard, shard.image.continuity(of: id))
    }

    func note(_ change: Continuity.Change) {
        let before = known
        known.apply(change)
        guard known != before else { return }
        unsent = unsent.filter { $0.kind != change.kind } + [change]
        shard.mirrors.sendNotesSoon(of: id)
    }

    /// Takes what the metadata has now.
    ///
    /// - Parameter changes: Those that the controller has answered.
    func refresh(after changes: [Continuity.Change] = []) {
        unsent.removeAll(where: changes.contains)
        known = unsent.reduce(into: shard.image.continuity(of: id)) { $0.apply($1) }
    }

    func checkInvariants() {
        precondition(Set(unsent.map(\.kind)).count == unsent.count, "\(id) has unsent changes of one kind: \(unsent)")
    }

    /// Whether the metadata still lacks that records are unverified. A later leader could not find that out behind a
    /// newer batch.
    var isDoubtUnsent: Bool { unsent.contains { if case .cannotVerify = $0 { true } else { false } } }

    /// Whether every later leader will know that the mirror has skipped these offsets.
    func hasStoredSkip(of offsets: Range<Offset>) -> Bool {
        refresh()
        return shard.image.continuity(of: id).hasSkipped(offsets)
    }
}

extension Continuity.Change {
    /// A leader's change makes its earlier one of the same kind needless.
    fileprivate var kind: Int {
        switch self {
        case .endsWith: 0
        case .caughtUp: 1
        case .keepsHistory: 2
        case .skips: 3
        case .diverged, .agreesAgain: 4
        case .mayMissDeletes: 5
        case .cannotVerify: 6
        case .begins: 7
        case .endsIn: 8
        case .sourceBegins: 9
        }
    }
}
