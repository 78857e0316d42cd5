// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import KafkaClient
internal import Metadata
internal import Primitives
internal import Settings
internal import WireProtocol

/// Copies the users of a Myelin source with their passwords, identities and roles, so that applications log in to the
/// standby as they do to the source. It also copies the revocations of certificates.
///
/// Of any source it names the users that cannot, also if the link copies none.
struct UsersDuty: LinkDuty {
    static let name = "users"
    static let intervalMilliseconds: Int64 = 3_000
    private static let batchCount = 500

    /// The last export. The source sends and audits another only when its digest has changed.
    private var export: (users: [Admin.ExportedUser], digest: SharedBytes) = ([], .empty)
    /// The groups that have roles, as of the last export.
    private var groups: [Admin.ExportedUser] = []
    private var sourceHasOnlyPasswords = false
    private var revocations = RevocationCopy()

    mutating func run(_ round: inout LinkRound, on host: LinkHost) async throws {
        let (source, settings) = (try host.source(of: round.link), host.broker.settings)
        var check = LoginCheck()
        check.linkUser = source.loginName
        let isMyelin = try await source.isMyelin()
        // Revocations come first, so that no fault in the rest keeps a certificate valid.
        if isMyelin, settings.asksForClientCertificates || settings[.rpcEncryption].isServed {
            try await revocations.run(&round, from: source, on: host)
        }
        let copies = isMyelin && round.link.parts.contains(.users)
        do throws(RemoteFault) {
            if copies { try await read(from: source) } else { check.passwordUsers = try await source.passwordUsers() }
        } catch {
            if copies || round.link.parts.contains(.users) && error.kind != .unsupported {
                return round.fails(error, needing: copies ? "Alter" : "Describe", for: .users)
            }
            check.knowsPasswordUsers = false
            round.leavesOut("only the users that have ACLs are compared: \(error.message)")
        }
        let copiesRules = round.link.parts.contains(.acls)
        let rules = try await Self.rules(of: source, areCopied: copiesRules)
        if case .listed(let entries, _, _) = rules { check.rules = entries }
        if case .refused(let fault) = rules {
            if !check.knowsPasswordUsers, round.link.parts.contains(.users) {
                return round.fails(
                    "", "the source tells neither its users nor its ACLs: \(fault.message)",
                    remedy: "Create the users here, and run 'myelin link alter \(round.link.name) --without users'.")
            }
            round.leavesOut("the source's ACLs are not compared with the users here: \(fault.message)")
        }
        // Otherwise the access duty reports this.
        if !copiesRules { rules.checkEnforcement(by: settings.accessPolicy, in: &round) }
        if copies {
            check.take(export.users, hasOnlyPasswords: sourceHasOnlyPasswords)
            let groups = try await followingGroups(of: source, in: &round, on: host)
            try await copyUsers(groups: groups, in: &round, on: host)
        }
        if isMyelin { check.boundUsers = await compareIdentities(with: source, copies: copies, in: &round, on: host) }
        check.report(hasOnlyPasswords: settings.hasOnlyPasswords, in: &round)
        if !isMyelin, case .listed = rules, let policy = settings.accessPolicy {
            check.reportRightless(under: policy, in: &round)
        }
    }

    /// - Returns: The users that have identities at the source.
    private func compareIdentities(
        with source: any SourceCluster, copies: Bool, in round: inout LinkRound, on host: LinkHost
    ) async -> Set<String> {
        var users = copies ? export.users.filter { !$0.identities.isEmpty }.map { ($0.name, $0.identities) } : []
        if copies, users.isEmpty, host.broker.settings.hasOnlyPasswords { return [] }
        do throws(RemoteFault) {
            guard
                let logins = try await source.call(Admin.securityDescribe, .with { $0.omitsRevocations = true }).logins
            else { return [] }
            if !copies { users = try await Self.identities(of: source) }
            let bindings = users.flatMap { name, list in list.compactMap(ExternalIdentity.init).map { ($0, name) } }
            IdentityCheck(source: logins, own: host.process.acceptedLogins)
                .report(Dictionary(bindings) { $1 }, areCopied: copies, in: &round)
        } catch {
            if copies {
                round.fails(error, needing: "Describe", for: .users)
            } else {
                round.leavesOut("the source's external identities are not compared: \(error.message)")
            }
        }
        return Set(users.map(\.0))
    }

    private static func identities(
        of source: any SourceCluster
    ) async throws(RemoteFault) -> [(String, [Admin.Identity])] {
        var request = Admin.UserListRequest.with { ($0.isPaged, $0.hasIdentities) = (true, true) }
        var users: [(String, [Admin.Identity])] = []
        while users.count <= AlterIdentities.countMax {
            let page = try await source.call(Admin.userList, request)
            users += page.users.map { ($0.name, $0.identities) }
            guard page.hasMore, let last = page.users.last else { return users }
            request = request.continued(after: last)
        }
        throw RemoteFault(.malformed, "the source lists more users than a cluster can have")
    }

    /// - Parameter areCopied: Whether the access duty runs, which fails for the same fault.
    private static func rules(of source: any SourceCluster, areCopied: Bool) async throws(RemoteFault) -> SourceRules {
        do throws(RemoteFault) {
            return try await source.accessRules()
        } catch {
            guard areCopied || error.kind == .unsupported else { throw error }
            return .refused(error)
        }
    }

    private func copyUsers(
        groups: [Admin.ExportedUser], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        let plan = UsersPlan(export.users, groups: groups, under: host.broker.settings, in: &round)
        guard round.applies else { return plan.reportChanges(in: &round) }
        try await host.own(plan.gained, .users, of: round.link)
        // A role may be denied something, so a user has its roles for as long as it can log in.
        for batch in plan.roles.filter(\.isMember).batches(of: Self.batchCount) {
            try await Self.apply(batch, in: &round, on: host)
        }
        for batch in plan.logins.batches(of: Self.batchCount) { try await Self.set(batch, in: &round, on: host) }
        for batch in plan.identities.batches(of: Self.batchCount) { try await Self.bind(batch, in: &round, on: host) }
        for batch in plan.roles.filter({ !$0.isMember }).batches(of: Self.batchCount) {
            try await Self.apply(batch, in: &round, on: host)
        }
        try await host.disown(plan.lost, .users, of: round.link)
    }

    private mutating func read(from source: any SourceCluster) async throws(RemoteFault) {
        var page = try await source.call(Admin.userExport, .with { [export] in $0.knownDigest = export.digest })
        sourceHasOnlyPasswords = page.hasOnlyPasswords
        guard page.digest != export.digest else { return }
        var fresh = (users: page.users, digest: page.digest)
        while page.hasMore, let last = page.users.last {
            guard fresh.users.count < 2 * AlterScramCredentials.userCountMax + AlterIdentities.countMax else {
                throw RemoteFault(.malformed, "the source lists more users than a cluster can have")
            }
            page = try await source.call(Admin.userExport, .with { $0.after = last.name })
            fresh.users += page.users
        }
        groups = page.hasGroups ? try await Self.groups(of: source) : []
        export = fresh
    }

    private static func groups(of source: any SourceCluster) async throws(RemoteFault) -> [Admin.ExportedUser] {
        var groups: [Admin.ExportedUser] = []
        var request = Admin.UserExportRequest.with { $0.ofGroups = true }
        while groups.count < AlterAccessEntries.entryCountMax {
            let page = try await source.call(Admin.userExport, request)
            groups += page.users
            guard page.hasMore, let last = page.users.last else { return groups }
            request.after = last.name
        }
        throw RemoteFault(.malformed, "the source lists more groups than a cluster can have")
    }

    /// Reports the other groups. Their roles would go to whichever clients have a group of that name here.
    private func followingGroups(
        of source: any SourceCluster, in round: inout LinkRound, on host: LinkHost
    ) async throws(RemoteFault) -> [Admin.ExportedUser] {
        guard !groups.isEmpty else { return [] }
        let standby = StandbyGroups(
            of: host.broker.settings.tokenIssuers, source: try await source.tokenIssuers(), in: round)
        var following: [Admin.ExportedUser] = []
        for group in groups {
            let resource = "role:\(Principal.group(group.name))"
            if group.isAdministrator {
                round.notes(resource, "group '\(group.name)' administers the source, and so does not follow")
            } else if let obstacle = standby.obstacle(to: .group(group.name)) {
                round.lacks(
                    resource, "the roles of group '\(group.name)' are not copied: \(obstacle)",
                    remedy: "Give both clusters the same issuers of tokens, under the same names.")
            } else {
                following.append(group)
            }
        }
        return following
    }

    /// Leaves each user with exactly these passwords.
    private static func set(
        _ logins: [UsersPlan.Login], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        let (replacements, rotations) = UsersPlan.commands(for: logins, in: round.image.security)
        var refusals: [String: AccessRefusal] = [:]
        let results = replacements.isEmpty ? [] : try await host.cluster.command(AlterScramCredentials(replacements))
        for case (let change, .failure(let refusal)) in zip(replacements, results) { refusals[change.user] = refusal }
        for rotation in rotations {
            if case .failure(let refusal) = try await host.cluster.command(rotation) {
                refusals[rotation.user] = refusal
            }
        }
        for (user, refusal) in refusals.sorted(by: { $0.key < $1.key }) {
            round.lacks("user:\(user)", "the password of '\(user)' is refused: \(refusal)")
        }
        let done = logins.filter { refusals[$0.0.name] == nil }
        await host.record(
            "UserAlter", done.map { LinkChange("user:\($0.name)", $1.isEmpty ? "deleted" : "") }, in: &round)
    }

    private static func bind(
        _ changes: [AlterIdentities.Change], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        var done: [LinkChange] = []
        for (change, result) in zip(changes, try await host.cluster.command(AlterIdentities(changes))) {
            switch result {
            case .success: done.append(LinkChange("user:\(change.user)", change.told))
            case .failure(let refusal):
                round.lacks("identity:\(change.user)", "the link cannot \(change.told): \(refusal)")
            }
        }
        await host.record("IdentityAlter", done, in: &round)
    }

    private static func apply(
        _ changes: [AlterRoles.Change], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        var done: [LinkChange] = []
        for (change, result) in zip(changes, try await host.cluster.command(AlterRoles(changes))) {
            switch result {
            case .success: done.append(LinkChange("role:\(change.role)", change.told))
            case .failure(let refusal): round.lacks("role:\(change.role)", "the link cannot \(change.told): \(refusal)")
            }
        }
        await host.record("RoleAlter", done, in: &round)
    }
}
