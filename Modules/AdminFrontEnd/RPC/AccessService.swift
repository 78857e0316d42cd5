// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Shard
internal import WireProtocol

extension AdminService {
    func accessList(_ request: Admin.AccessListRequest) async throws -> Admin.AccessListResponse {
        let filter = try AccessFilter(request.filter)
        let (security, isEnforced) = await ask { $1(($0.image.security, $0.authorizer != nil)) }
        return .with {
            $0.rules = security.entries(filter).map { Admin.AccessRule($0) }
            $0.isEnforced = isEnforced
        }
    }

    func accessAlter(_ request: Admin.AccessAlterRequest) async throws -> Admin.AccessAlterResponse {
        let added = try request.added.map { try AccessControlEntry($0) }
        let filters = try request.removed.map { try AccessFilter($0) }
        guard !added.isEmpty || !filters.isEmpty else { throw RPCError.nothingToChange("access rule") }
        var removed: Set<AccessControlEntry> = []
        for validateOnly in Self.passes(request.validateOnly) {
            let outcome = try await command(
                AlterAccessEntries(adding: added, removing: filters, validateOnly: validateOnly))
            try outcome.added.forEach { try check($0) }
            removed = Set(try outcome.removed.flatMap { try check($0) })
        }
        return .with { $0.removed = removed.sorted().map { Admin.AccessRule($0) } }
    }

    func userList() async -> Admin.UserListResponse {
        let security = await image().security
        let members = security.roleMembers().map(\.member.name)
        return .with {
            $0.users = Set(security.users() + members).sorted().map { name in
                .with {
                    $0.name = name
                    $0.credentials = security.credentials(of: name).map { mechanism, credential in
                        .with { ($0.mechanism, $0.iterations) = (mechanism.rawValue, credential.iterations) }
                    }
                    $0.roles = security.roles(of: .user(name))
                }
            }
        }
    }

    func userAlter(_ request: Admin.UserAlterRequest) async throws -> Admin.UserAlterResponse {
        guard let mechanism = SaslMechanism(rawValue: request.mechanism) else {
            throw RPCError(
                .invalidRequest, "'\(request.mechanism)' is not a valid mechanism",
                remedy: "Use \(SaslMechanism.scram.map(\.rawValue).joined(separator: " or ")).")
        }
        let credential = ScramCredential(
            salt: request.salt.array, iterations: request.iterations, storedKey: request.storedKey.array,
            serverKey: request.serverKey.array)
        let change = AlterScramCredentials.Change(
            user: request.name, mechanism, request.iterations == 0 ? nil : credential)
        try await command(AlterScramCredentials([change], validateOnly: request.validateOnly))
            .forEach { try check($0) }
        return Admin.UserAlterResponse()
    }

    func roleAlter(_ request: Admin.RoleAlterRequest) async throws -> Admin.RoleAlterResponse {
        let changes =
            request.added.map { AlterRoles.Change(request.role, .user($0), isMember: true) }
            + request.removed.map { AlterRoles.Change(request.role, .user($0), isMember: false) }
        guard !changes.isEmpty else { throw RPCError.nothingToChange("user") }
        for validateOnly in Self.passes(request.validateOnly) {
            try await command(AlterRoles(changes, validateOnly: validateOnly)).forEach { try check($0) }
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
            throw RPCError(kafka: error.kafkaCode, error.description)
        }
    }
}

extension RPCError {
    fileprivate static func nothingToChange(_ noun: String) -> RPCError {
        RPCError(.invalidRequest, "the request names no \(noun)", remedy: "Name at least one.")
    }
}
