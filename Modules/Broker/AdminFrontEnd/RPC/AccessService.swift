// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Linking
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// ACLs, users and roles.
struct AccessService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.accessList) { request, _ in try await accessList(request) }
        methods.on(Admin.accessAlter) { request, _ in try await accessAlter(request) }
        methods.on(Admin.userList) { request, _ in try await userList(request) }
        methods.on(Admin.userAlter) { request, _ in try await userAlter(request) }
        methods.on(Admin.userRotate) { request, _ in try await userRotate(request) }
        methods.on(Admin.roleAlter, .cluster(.alter)) { request, _ in try await roleAlter(request) }
    }

    func accessList(_ request: Admin.AccessListRequest) async throws -> Admin.AccessListResponse {
        let selection = try AccessSelection(request)
        let (image, isEnforced, now) = await node.ask { $1(($0.image, $0.authorizer != nil, $0.wallClock)) }
        let security = image.security
        return try await Pager.answer(request) { next in
            let entries = security.entries(selection, after: try next.after.map { try AccessControlEntry($0) })
            return .with {
                $0.fill(from: entries.lazy.map { Admin.AccessRule($0, in: security) })
                ($0.isEnforced, $0.bindsRules, $0.usesTeamRoles) = (isEnforced, true, true)
                $0.expiryTime = image.supports(.accessExpiry) ? now : nil
            }
        }
    }

    func accessAlter(_ request: Admin.AccessAlterRequest) async throws -> Admin.AccessAlterResponse {
        let added = try request.added.map { try AccessControlEntry($0) }
        let filters = try request.removed.map { try AccessFilter($0) }
        guard !added.isEmpty || !filters.isEmpty else { throw RPCError.nothingToChange("ACL") }
        let expiries = request.added.map { rule in
            rule.expiresAt.map { AccessExpiry(at: $0, leavesDeny: rule.leavesDeny) }
        }
        let masks = request.added.map { rule in
            rule.yieldsToMasks ? ConfirmedMasks(rule.confirmedMasks, leavesDeny: rule.leavesDeny) : nil
        }
        var removed: Set<AccessControlEntry> = []
        for validateOnly in Self.passes(request.validateOnly) {
            let outcome = try await node.command(
                AlterAccessEntries(
                    adding: added, boundTo: request.added.map(\.topicID), until: expiries, confirmedFor: masks,
                    removing: filters, validateOnly: validateOnly))
            try outcome.added.forEach { try check($0) }
            removed = Set(try outcome.removed.flatMap { try check($0) })
        }
        return .with { $0.removed = removed.sorted().map { Admin.AccessRule($0) } }
    }

    func userList(_ request: Admin.UserListRequest) async throws -> Admin.UserListResponse {
        try RequestLimits.check(prefixes: request.prefixes)
        let security = await node.image().security
        return try await Pager.answer(request) { next in
            let kind: Principal.Kind = next.ofGroups ? .group : .user
            let users =
                next.name.map { AnySequence(next.after == nil ? [Principal(kind, $0)] : []) }
                ?? security.known(kind, after: next.after, withPrefixes: next.prefixes)
            let rows = users.lazy.filter { !next.hasRoles || !security.roles(of: $0).isEmpty }
                .filter { !next.hasIdentities || !security.identities.identities(of: $0).isEmpty }
                .map { Admin.UserInfo($0, in: security) }
                .filter { !$0.credentials.isEmpty || !$0.roles.isEmpty || !$0.identities.isEmpty }
            return .with { $0.fill(from: rows) }
        }
    }

    func userAlter(_ request: Admin.UserAlterRequest) async throws -> Admin.UserAlterResponse {
        let change = AlterScramCredentials.Change(
            user: request.name, try request.saslMechanism, try request.credential())
        try await node.command(AlterScramCredentials([change], validateOnly: request.validateOnly))
            .forEach { try check($0) }
        return Admin.UserAlterResponse()
    }

    func userRotate(_ request: Admin.UserAlterRequest) async throws -> Admin.UserAlterResponse {
        let rotation = RotateScramCredential(
            user: request.name, try request.saslMechanism, label: request.optionalLabel, try request.credential(),
            validateOnly: request.validateOnly)
        try check(try await node.command(rotation))
        return Admin.UserAlterResponse()
    }

    func roleAlter(_ request: Admin.RoleAlterRequest) async throws -> Admin.RoleAlterResponse {
        let added = request.added.map(Principal.user) + request.addedGroups.map { Principal.group($0) }
        let removed = request.removed.map(Principal.user) + request.removedGroups.map { Principal.group($0) }
        let changes =
            added.map { AlterRoles.Change(request.role, $0, isMember: true) }
            + removed.map { AlterRoles.Change(request.role, $0, isMember: false) }
        guard !changes.isEmpty else { throw RPCError.nothingToChange("user") }
        for validateOnly in Self.passes(request.validateOnly) {
            try await node.command(AlterRoles(changes, validateOnly: validateOnly)).forEach { try check($0) }
        }
        return Admin.RoleAlterResponse()
    }

    /// The `validateOnly` values of the passes for an all-or-nothing change. The parts of a command can fail
    /// separately, so the first pass validates all of them before the second applies them.
    private static func passes(_ validateOnly: Bool) -> [Bool] { validateOnly ? [true] : [true, false] }

    @discardableResult
    private func check<Value>(_ result: Result<Value, AccessRefusal>) throws(RPCError) -> Value {
        do throws(AccessRefusal) {
            return try result.get()
        } catch {
            throw RPCError(error)
        }
    }
}

extension Admin.UserInfo {
    fileprivate init(_ user: Principal, in security: SecurityImage) {
        self.init()
        (name, roles) = (user.name, security.roles(of: user))
        identities = security.identities.identities(of: user).map(Admin.Identity.init)
        isGroup = user.kind == .group
        guard !isGroup else { return }
        credentials = security.credentials(of: user.name).map { mechanism, oldest in
            .with {
                ($0.mechanism, $0.iterations, $0.salt) = (
                    mechanism.rawValue, oldest.iterations, SharedBytes(oldest.salt)
                )
                $0.labels = security.credentials(of: user.name, mechanism).map { $0.label ?? "" }
            }
        }
    }
}

extension Admin.UserAlterRequest {
    fileprivate var saslMechanism: SaslMechanism {
        get throws(RPCError) {
            if let known = SaslMechanism(rawValue: mechanism) { return known }
            throw RPCError(
                .invalidRequest, "'\(mechanism)' is not a valid mechanism",
                remedy: "Use \(SaslMechanism.scram.map(\.rawValue).joined(separator: " or ")).")
        }
    }

    fileprivate var optionalLabel: String? { label.isEmpty ? nil : label }

    /// nil if the request asks for a removal.
    fileprivate func credential() throws(RPCError) -> ScramCredential? {
        guard iterations != 0 else { return nil }
        var credential = ScramCredential(
            salt: salt.array, iterations: iterations, storedKey: storedKey.array, serverKey: serverKey.array)
        credential.label = optionalLabel
        guard !webhookScheme.isEmpty else { return credential }
        guard let scheme = WebhookScheme(rawValue: webhookScheme) else {
            throw RPCError(
                .invalidRequest, "'\(webhookScheme)' is not a valid signature scheme",
                remedy: "Use one of \(WebhookScheme.allCases.map(\.rawValue).joined(separator: ", ")).")
        }
        credential.webhookSecret = WebhookSecret(scheme, key: webhookKey.array)
        return credential
    }
}

extension RPCError {
    fileprivate static func nothingToChange(_ noun: String) -> RPCError {
        RPCError(.invalidRequest, "the request names no \(noun)", remedy: "Name at least one.")
    }
}
