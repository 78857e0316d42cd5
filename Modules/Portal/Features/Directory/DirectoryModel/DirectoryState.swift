// SPDX-License-Identifier: Apache-2.0

internal import OrderedCollections
package import Primitives
package import Tenancy

/// Tells whether the rows may have missed a deactivation, which no provider sends twice.
///
/// Each such doubt begins a new *epoch*. A managed account cannot act until its holder has signed in at the provider,
/// or the directory has sent `active`, in the present epoch. Memberships of earlier epochs do not count.
///
/// A doubt needs evidence. A rollback of all disks, the portals' too, leaves none, so an administrator reports it.
package struct DirectoryState: Row {
    package static let kind = "directory-state"
    package static let onlyID = "directory"
    static let currentVersion = 1

    /// What a portal keeps in its memory and in a file, to notice that they were replaced by older ones.
    package struct Mark: Codable, Hashable, Sendable {
        let createdAt: Timestamp
        package internal(set) var epoch = 0
        /// How many changes have taken access away.
        var revocationCount = 0
    }

    package var id: String { Self.onlyID }
    /// That of all the directory's rows.
    var version = currentVersion
    package internal(set) var mark: Mark
    var home: RowHome?
    /// True until SCIM has sent a platform administrator who can sign in, or an epoch begins.
    var awaitsAdministrator: Bool?
    /// When a portal last noted that it serves SCIM.
    var servedAt: Timestamp
    /// Since when the portals that run have had no token file.
    var offSince: Timestamp?
    /// Why and when the present epoch began; nil in the first.
    var doubt: String?
    var doubtedAt: Timestamp?

    /// Why the rows are no longer where they were written; nil if they are.
    func move(to present: RowHome?) -> String? {
        guard let home, let present else { return nil }
        if present.takeover != nil, present.takeover != home.takeover { return "came to this cluster by a failover" }
        if !home.life.isEmpty, !present.life.isEmpty, home.life != present.life { return "was restored" }
        let hasSameFiles = present.brokers.contains { run in
            home.brokers.contains { $0.id == run.id && ($0.files == nil || $0.files == run.files) }
        }
        return hasRestarted(present) && !hasSameFiles ? "was restored from a copy of the brokers’ folders" : nil
    }

    /// Whether all brokers have started since the rows last noted them, so that their disks may have been rolled back.
    func hasRestarted(_ present: RowHome?) -> Bool {
        guard let known = home?.brokers, !known.isEmpty, let runs = present?.brokers, !runs.isEmpty else {
            return false
        }
        return !runs.contains(where: known.contains)
    }

    /// Keeps the last two runs of each broker, so that portals with views of different ages do not overwrite each
    /// other.
    mutating func note(_ present: RowHome) {
        var runs = home?.brokers ?? []
        for run in present.brokers where !runs.contains(run) {
            runs = runs.filter { $0.id != run.id } + runs.filter { $0.id == run.id }.suffix(1) + [run]
        }
        home = RowHome(life: present.life, takeover: present.takeover, brokers: runs)
    }
}

extension Directory {
    /// Nil until SCIM has stored something.
    package func state() throws -> DirectoryState? {
        guard let state = try find(DirectoryState.self, DirectoryState.onlyID) else { return nil }
        guard state.version == DirectoryState.currentVersion else {
            throw TenancyRefusal.conflict(
                .outdated, "a later release has written the directory's rows: upgrade this portal")
        }
        return state
    }

    /// This does not wait for a job to store the new epoch, so it holds from the first request after a failover.
    package func isConfirmed(_ user: DirectoryUser) throws -> Bool {
        guard let state = try state() else { return true }
        return state.move(to: rows.home) == nil && state.mark.epoch == user.epoch
    }

    /// The epoch whose memberships count.
    package func storedEpoch() throws -> Int { try state()?.mark.epoch ?? 0 }
}

extension Directory<Draft> {
    private static var heartbeatMilliseconds: Int64 { 300_000 }
    /// After this time without a heartbeat, SCIM counts as off.
    private static var gapMillisecondsMax: Int64 { 3_600_000 }

    /// The present epoch. It begins one if the rows have moved.
    mutating func epoch() throws -> Int { try presentState().mark.epoch }

    /// Notes that the provider has just said whether the person is active.
    mutating func confirm(_ user: inout DirectoryUser) throws { user.epoch = try epoch() }

    /// Takes an administrator's word that all disks were rolled back.
    package mutating func reportRollback(by admin: Account) throws {
        try admin.checkIsPlatformAdmin()
        guard var state = try state() else { return }
        try beginEpoch(of: &state, because: "was rolled back")
    }

    mutating func noteRevocation() throws {
        var state = try presentState()
        // A witness has yet to compare the count, and a new revocation must not make up for a lost one.
        guard !state.hasRestarted(rows.home) else { return }
        state.mark.revocationCount += 1
        put(state)
    }

    /// Looks for signs that the rows have missed something. Every portal does so all the time.
    ///
    /// - Parameter witness: The last mark that this portal has seen.
    package mutating func watch(by witness: DirectoryState.Mark?, under rules: SignInRules) throws {
        guard let mark = try state()?.mark else { return }
        var state = try presentState()
        let hasGap = now > state.servedAt.advanced(byMilliseconds: Self.gapMillisecondsMax)
        if let witness, witness.createdAt == mark.createdAt,
            (mark.epoch, mark.revocationCount) < (witness.epoch, witness.revocationCount)
        {
            state.mark.epoch = max(mark.epoch, witness.epoch)
            try beginEpoch(of: &state, because: "was restored")
        } else if let home = rows.home, state.hasRestarted(home) {
            state.note(home)
            put(state)
        }
        if rules.servesSCIM, now > state.servedAt.advanced(byMilliseconds: Self.heartbeatMilliseconds) {
            (state.servedAt, state.offSince) = (now, nil)
            put(state)
        } else if hasGap, state.offSince == nil {
            state.offSince = now
            put(state)
            try tellThatSCIMIsOff(by: rules)
        }
    }

    private mutating func presentState() throws -> DirectoryState {
        var state = try state() ?? DirectoryState(mark: .init(createdAt: now), awaitsAdministrator: true, servedAt: now)
        if let cause = state.move(to: rows.home) { try beginEpoch(of: &state, because: cause) }
        let former = state.home
        if let home = rows.home, !home.life.isEmpty, !state.hasRestarted(home) { state.note(home) }
        if try state.home != former || find(DirectoryState.self, state.id) == nil { put(state) }
        return state
    }

    private mutating func beginEpoch(of state: inout DirectoryState, because cause: String) throws {
        state.mark.epoch += 1
        (state.doubtedAt, state.awaitsAdministrator) = (now, nil)
        (state.doubt, state.home) = ("The portal’s data \(cause)", rows.home ?? state.home)
        put(state)
        try tellOfDoubt(in: state)
    }

    // MARK: The end of SCIM

    /// Hands accounts back to their sign-ins once SCIM has been off for as long as a token's groups count. Otherwise
    /// they would keep their groups for ever.
    ///
    /// - Parameter users: The first of all users. The groups and the state go when none is left.
    package mutating func windUp(users: [DirectoryUser], groups: [DirectoryGroup], by rules: SignInRules) throws {
        guard let state = try state(), state.isAbandoned(at: now, by: rules) else { return }
        for user in users where draft.changes.count < Draft.rowCountMax {
            guard try find(DirectoryUser.self, user.id) != nil else { continue }
            if try !isConfirmed(user) {
                for token in try all(AccessToken.self, where: "account", is: user.account) { delete(token) }
            }
            try leaveGroups(user)
            try release(user.account, by: rules)
            delete(user)
        }
        guard users.isEmpty else { return }
        for group in groups { delete(group) }
        if groups.isEmpty { delete(state) }
    }
}

extension DirectoryState {
    package func isAbandoned(at time: Timestamp, by rules: SignInRules) -> Bool {
        offSince.map { $0.advanced(byMilliseconds: Int64(rules.groupDays) * 86_400_000) <= time } ?? false
    }
}
