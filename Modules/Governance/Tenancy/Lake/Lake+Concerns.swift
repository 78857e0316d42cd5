// SPDX-License-Identifier: Apache-2.0

public import Primitives

/// Something about a table that an operator has to know.
public struct LakeConcern: Hashable, Sendable {
    public enum Kind: Sendable {
        case unattended, stopped, behind, withheld, undecided, gap, troubled, remains, unclaimed
    }

    public let kind: Kind
    /// A clause that names no field.
    public let problem: String
}

extension LakeHead {
    /// The `upkeepTrouble` of every table while the cluster may be a clone of the lake's owner.
    public static let claimTrouble =
        "Erasures, new masks and retention wait, because all brokers have restarted on machines that may be clones. "
        + "If this cluster is the original, run 'myelin tier claim --only lake'."
}

extension Lake {
    /// Also those of dropped tables, whose files a worker has yet to delete.
    public func heads(in environment: String) throws -> [LakeHead] {
        try all(LakeHead.self, where: "environment", is: environment)
    }

    /// - Parameter region: That of the lake.
    public func concerns(about head: LakeHead, inRegion region: String?, at now: Timestamp) throws -> [LakeConcern] {
        var found: [LakeConcern] = []
        func add(_ kind: LakeConcern.Kind, _ problem: String?) {
            if let problem { found.append(LakeConcern(kind: kind, problem: problem)) }
        }
        guard let entry = try entry(OwnedTopic.id(head.environment, head.topic)), entry.head.id == head.id else {
            add(.stopped, head.reason.map { "it is switched off, and its files are not deleted yet: \($0)" })
            return found
        }
        let age = now.rawValue - (entry.completeUntil ?? head.committedAt ?? head.createdAt).rawValue
        // The alert `MyelinTableBehind` has the same limit.
        let isLate = age > Int64(entry.table.lagSeconds) * 1_000 + FlowProgress.patienceMilliseconds
        if head.state == .stopped {
            add(.stopped, "it is stopped: \(head.reason ?? head.cause ?? "its worker gives no reason")")
        } else if isLate {
            add(.behind, "it is \(age / 60_000) minutes behind its topic")
        }
        add(
            entry.openLoss != nil ? .undecided : head.awaitsClaim == true ? .unclaimed : .withheld,
            try missingProtection(of: entry, inRegion: region).map { "it is withheld: \($0)" })
        for flaw in entry.flaws.open {
            add(.gap, "\(flaw.concernsHistory ? "it" : "its current state") is withheld: \(flaw.problem)")
        }
        add(.troubled, head.outsideTrouble)
        add(head.awaitsClaim == true ? .unclaimed : .troubled, head.upkeepTrouble)
        add(.troubled, head.hasUnmappedSchema == true ? "a schema has no columns, so its records are errors" : nil)
        if entry.outcomes?.isFailing == true, head.hasUnmappedSchema != true {
            add(.troubled, "many of its recent records are rows with _error")
        }
        if head.custody.awaitsUploads == true {
            add(
                .troubled,
                "a lake worker was interrupted in an upload, so erasures wait until it is back, or for an hour")
        }
        add(.remains, head.custody.remains.map { "the store may keep files that were replaced to protect data: \($0)" })
        return found
    }
}
