// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import SchemaRegistry
internal import Settings
internal import ShareGroups

// What gives the records their meaning: security, groups, erasures, links, schemas and the portal.
extension ClusterPlan {
    /// The loss of a secret part; none if it comes back or was empty.
    private mutating func lostSecret(_ name: String, _ kind: SnapshotIndex.Kind, _ what: String) -> [Admin.Flaw] {
        guard let part = lost.index?[kind], !lost.has(kind) else { return [] }
        guard !part.isLeftOut else {
            let problem = "the lost cluster had no myelin.snapshot.key.file, so its snapshots lack \(what)"
            return [Admin.Flaw("secrets:\(name)", problem, remedy: "Set that file on this cluster, for the next time.")]
        }
        isWhole = false
        let problem = "this cluster does not have the key that encrypts \(what)"
        let remedy =
            "Set myelin.snapshot.key.file to the lost cluster's key, and restart the brokers. After a restore without "
            + "the key, also empty all data folders, and restore again with --from \(lost.life)."
        return [consent.require(Admin.Flaw("secrets:\(name)", problem, remedy: remedy))]
    }

    /// The records of a secure cluster must not come back in a weaker one by accident.
    private mutating func lostSafeguards() -> [Admin.Flaw] {
        let present = ReportedSafeguards.ofAllBrokers(in: inventory.here)
        return lost.image.security.floor(of: .broker).required.subtracting(present).ordered.map {
            consent.require(
                Admin.Flaw(
                    "safeguard:\($0.rawValue)", "the lost cluster required \($0.rawValue), and this one lacks it",
                    remedy: "Restart the brokers with \($0.settings)."))
        }
    }

    mutating func planSecurity() {
        let (security, own) = (lost.image.security, inventory.here.security)
        // A new password for the caller of the restore must not end the caller's login.
        let kept = security.users().filter { user in
            let present = own.credentials(of: user)
            return !present.isEmpty
                && !present.allSatisfy { security.credential(of: user, $0.mechanism) == $0.credential }
        }
        for record in lost.image.records() {
            switch record {
            case .security(.scramCredentialChanged(let user, _, _)), .security(.scramCredentialAdded(let user, _, _)):
                if !kept.contains(user) { records.append(record) }
            case .security(.entryBound(let entry, let id)):
                // A topic that may be another one takes over the denials, but no grant.
                guard let topic = restored[id], topic.id == id || entry.permission == .deny else { continue }
                records.append(.security(.entryBound(entry, to: topic.id)))
            // This cluster remembers the safeguards of its own nodes.
            case .security(.floorSet): break
            case .security(.groupProviderSet(_, let prefix)):
                if security.groupPrefixes.contains(prefix) { records.append(record) }
            // `planIdentities` has these.
            case .security(.identityBound): break
            case .security, .clientQuotaChanged, .policySet: records.append(record)
            default: break
            }
        }
        var counts = [security.entryCount.of("ACL"), security.roleMembers().count.of("role member")]
        if security.revocationCount > 0 { counts.append(security.revocationCount.of("revoked certificate")) }
        if !security.identities.isEmpty { counts.append(security.identities.count.of("identity binding")) }
        let weaknesses = lostSafeguards() + missingIssuers() + planIdentities()
        verdict.checks.append(
            lost.check("access", of: .metadata, counts, count: security.entryCount, flaws: weaknesses))
        let flaws =
            lostSecret("credentials", .credentials, "the passwords of users and the subjects of open erasures")
            + kept.map {
                Admin.Flaw(
                    "user:\($0)", "user '\($0)' exists in this cluster, and keeps the password that it has here",
                    remedy: "Set the former one again if clients still use it.")
            }
        verdict.checks.append(
            lost.check(
                "users", of: .credentials, [security.userCount.of("user")], count: security.userCount, flaws: flaws))
    }

    /// A restore cannot bring the issuers back, because they are in the brokers' settings.
    private mutating func missingIssuers() -> [Admin.Flaw] {
        let (settings, security) = (inventory.broker.settings, lost.image.security)
        let remedy = "Restart the brokers with the lost cluster's issuers of tokens, under the same names."
        let issuers = settings.tokenIssuers
        let bound = Set(security.identities.all().filter { $0.identity.kind == .token }.map(\.identity.issuer))
        let refused = bound.sorted().filter { claim in !issuers.contains { ($0.issuer ?? claim) == claim } }
        var flaws = refused.map {
            Admin.Flaw("issuer:\($0)", "the bound tokens of \($0) cannot log in here", remedy: remedy)
        }
        if let problem = GroupProviders(settings).problem(in: security) {
            flaws.append(consent.require(Admin.Flaw("issuers", problem.cause, remedy: remedy)))
        }
        return flaws
    }

    /// A binding of this cluster stays, because the caller of the restore may have logged in with it.
    private mutating func planIdentities() -> [Admin.Flaw] {
        let bindings = lost.image.security.identities.all()
        var flaws: [Admin.Flaw] = []
        for (identity, user) in bindings {
            if let holder = inventory.here.security.identities.user(of: identity), holder != user {
                flaws.append(
                    Admin.Flaw(
                        "identity:\(user.name)", "\(identity) stays bound to '\(holder.name)', as in this cluster",
                        remedy: "Bind it to '\(user.name)' again with 'myelin user identity'."))
            } else {
                records.append(.security(.identityBound(identity, user: user.name)))
            }
        }
        return flaws
    }

    // MARK: Groups

    mutating func planGroups() {
        var flaws: [Admin.Flaw] = []
        for saved in lost.groups {
            var (group, moved) = (SavedGroup(saved.id, [:]), [String]())
            var starts: [TopicID: SavedGroup.Position] = [:]
            for (id, position) in saved.positions.sorted(by: { $0.key < $1.key }) {
                guard let topic = restored[id.topic], let offsets = topic.remote.offsets(of: id.index) else { continue }
                let isSameLog = topic.id == id.topic && !topic.isContinued
                let end = isSameLog ? offsets.upperBound : offsets.lowerBound
                let new = isSameLog ? position.ending(at: end) : position.starting(at: end)
                group.positions[PartitionID(topic: topic.id, index: id.index)] = new
                starts[id.topic] = position
                if position.end > end {
                    moved.append("from offset \(position.end) to \(end) in \(topic.remote.name)-\(id.index)")
                }
            }
            // A consumer would begin a partition that was added after the snapshot at its end, and skip its records.
            for (id, position) in starts {
                guard let topic = restored[id], let count = lost.image.topic(id)?.partitions.count else { continue }
                for (index, partition) in topic.remote.partitions.enumerated().dropFirst(count) {
                    let added = PartitionID(topic: topic.id, index: PartitionIndex(Int32(index)))
                    group.positions[added] = position.starting(at: partition.offsets.lowerBound)
                }
            }
            if !group.positions.isEmpty { groups.append(group) }
            guard let first = moved.first else { continue }
            let more = moved.count > 1 ? ", and in \((moved.count - 1).of("other partition"))" : ""
            flaws.append(
                Admin.Flaw(
                    "group:\(saved.id)", "group '\(saved.id)' is moved back \(first)\(more)",
                    remedy: "Records that it had read are lost, or may have been replaced. Restart its consumers."))
        }
        verdict.checks.append(
            lost.check("groups", of: .groups, [groups.count.of("group")], count: groups.count, flaws: flaws))
    }

    // MARK: Erasures

    /// A certified order has reached the store. An open one runs again from its beginning.
    mutating func planErasures() {
        var (flaws, openCount) = (lostSecret("erasures", .erasures, "the orders in __erasures"), 0)
        for var erasure in lost.image.erasures() {
            if erasure.progress.stage != .certified {
                erasure.order.scopes = erasure.order.scopes.map(restoredScope)
                guard erasure.order.subjects != nil else {
                    flaws.append(consent.require(.unrepeatable(erasure.order)))
                    continue
                }
                let earlier = erasure.progress
                erasure.progress = ErasureProgress()
                erasure.progress.copies = earlier.copies
                // The records of these subjects may already be gone from the store.
                (erasure.progress.findings, erasure.progress.hasDecodedMatch) = (
                    earlier.findings, earlier.hasDecodedMatch
                )
                openCount += 1
            } else if isCopiedBack(erasure.order) {
                flaws.append(consent.require(.copiedBack(erasure.order)))
            }
            records += [
                .erasure(.orderSet(erasure.order)), .erasure(.progressSet(id: erasure.order.id, erasure.progress)),
            ]
        }
        let count = lost.image.erasures().count
        let counts = [count.of("order"), "\(openCount) of them to run again,"]
        verdict.checks.append(lost.check("erasures", of: .metadata, counts, count: count, flaws: flaws))
    }

    /// Whether the order was placed on a mirror, whose source has not had it.
    private func isCopiedBack(_ order: ErasureOrder) -> Bool {
        let mirror = lost.image.mirror(order.scopes[0].id)
        return order.origin == nil && mirror?.state == .mirroring && mirror?.generation == 0
            && !lost.image.erasures().contains { $0.order.origin != nil && $0.order.rootID == order.rootID }
    }

    private func restoredScope(_ scope: ErasureScope) -> ErasureScope {
        guard let topic = restored[scope.id] else { return scope }
        var scope = scope
        scope.id = topic.id
        // A mirror copies the rest of the order's offsets again.
        if topic.remote.isSealed { scope.clamp(to: topic.remote) }
        return scope
    }

    // MARK: Links

    mutating func planLinks() {
        for case .link(let record) in lost.image.records() {
            if let restored = restoredLink(record) { records.append(.link(restored)) }
        }
        let links = lost.image.links()
        let fate =
            lost.id == inventory.broker.clusterID
            ? "stops the mirrors that are ahead of this one" : "does not follow one with another id"
        let copies = Set(lost.image.copies().filter(\.isMirror).map { "\($0.cluster)/\($0.link)" }).sorted().map {
            Admin.Flaw(
                "copy:\($0)", "the link \($0) mirrored the lost cluster, and \(fate)",
                remedy:
                    "Its mirrors may have records that are lost here. Erasures wait for it until 'myelin link forget'.")
        }
        // A standby's snapshot is as old as what its link had last copied.
        let standbys = links.filter { lost.image.mirrors(of: $0.name).contains { $0.state != .writable } }.map {
            Admin.Flaw(
                "standby:\($0.name)",
                "the snapshot is of a standby, so the offsets, permissions and settings that link '\($0.name)' copies "
                    + "may be older than its time",
                remedy: "If the link's source still runs, resume the link. Otherwise expect repeated records.")
        }
        var check = lost.check(
            "links", of: .metadata, [links.count.of("link")], count: links.count, flaws: copies + standbys)
        check.notes = links.filter { $0.state == .active }.prefix(Admin.Check.flawCountMax).map {
            Admin.Flaw("link:\($0.name)", "link '\($0.name)' is paused until 'myelin link resume \($0.name)'")
        }
        verdict.checks.append(check)
    }

    private func restoredLink(_ record: LinkRecord) -> LinkRecord? {
        guard let id = record.topic else {
            guard case .linkSet(var link) = record else { return record }
            (link.state, link.lastDrill) = (link.state == .active ? .paused : link.state, nil)
            return .linkSet(link)
        }
        // The mirror of a topic that is left out, or was made again, keeps its records.
        if case .copySet(let copy) = record, copy.isFormer == true || restored[id]?.id != id {
            return (copy.topicName ?? lost.image.topic(id)?.name).map { .copySet(copy.former(ofTopicNamed: $0)) }
        }
        guard let topic = restored[id], topic.id == id, topic.remote.name != InternalTopic.schemas.name else {
            return nil
        }
        switch record {
        case .mirrorSet(var mirror) where mirror.state == .savingTail:
            mirror.state = .superseded
            return .mirrorSet(mirror)
        case .mirrorPartitionSet(let partition, let state):
            // The steps of an unfinished takeover or failback are taken again, on the restored log.
            guard lost.image.mirror(id)?.state == .writable, var handover = state.handover else { return nil }
            // A failback keeps what lies below the handover, and the offsets after the restored end get new records.
            handover.end = min(handover.end, topic.remote.offsets(of: partition.index)?.upperBound ?? .zero)
            handover.aborted.removeAll { [end = handover.end] in $0.firstOffset >= end }
            return .mirrorPartitionSet(partition, MirrorPartition(handover: handover, isSealed: state.isSealed))
        default: return record
        }
    }

    // MARK: The registry and the portal

    mutating func planServices() {
        let counts = [lost.schemas.count.of("schema"), "ids up to \(lost.schemas.reservation) reserved,"]
        var schemas = lost.check("schemas", of: .schemas, counts, count: lost.schemas.count)
        if !lost.has(.schemas) {
            schemas.remedy = "Import them under their ids. The registry gives none up to \(lost.schemas.reservation)."
        }
        var flaws = lostSecret("portal", .portal, "the portal's accounts, teams and bills")
        var notes: [Admin.Flaw] = []
        if inventory.accountCount > 0,
            stateTopics.contains(where: { $0.topic.remote.name == InternalTopic.portal.name })
        {
            let problem = "this cluster's portal has \(inventory.accountCount.of("account")), and loses all its rows"
            let replacement = consent.require(Admin.Flaw("portal:accounts", problem))
            // Nothing of the lost portal is missing.
            if consent.names(replacement.name) { notes.append(replacement) } else { flaws.append(replacement) }
        }
        let rowCount = Int(clamping: lost.index?[.portal]?.entryCount ?? 0)
        var portal = lost.check("portal", of: .portal, [rowCount.of("row")], count: rowCount, flaws: flaws)
        portal.notes = notes
        var keys = RestoredKeys(from: lost)
        for topic in topics { keys.look(at: topic.remote, named: topic.remote.name, &consent) }
        verdict.checks +=
            [schemas] + keys.checks(restoring: Int(clamping: lost.index?[.keys]?.entryCount ?? 0)) + [portal]
        let leftOut: [(InternalTopic, String)] = [
            (.audit, "the audit log is not in the store"),
            (.usage, "usage that the portal had not archived is not in the store"),
        ]
        verdict.leftOut = leftOut.filter { lost.image.topic(named: $0.0.name) != nil }.map {
            Admin.Flaw($0.0.name, $0.1)
        }
    }
}

extension SavedGroup.Position {
    /// The first offset that the group has not read.
    fileprivate var end: Offset {
        switch self {
        case .committed(let offset, _): offset
        case .shared(let state): state.end
        }
    }

    fileprivate func ending(at end: Offset) -> Self {
        guard case .shared(var state) = self else { return self.end > end ? starting(at: end) : self }
        state.truncate(to: end)
        state.logEpoch = .none
        return .shared(state)
    }

    fileprivate func starting(at offset: Offset) -> Self {
        if case .shared = self { .shared(ShareState(end: offset)) } else { .committed(offset, metadata: "") }
    }
}
