// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import FoundationEssentials
internal import PortalService
internal import RowStore
internal import ServiceSettings
internal import Settings
internal import Tenancy

/// Stores what the directory reports. Its caller has checked the token.
struct DirectoryService: SubjectService {
    /// Stands for the directory in the audit log. It has no `@`, so no account can take it.
    static let auditName = "scim"

    let context: ServiceContext
    let rules: SignInRules
    /// Nil if SCIM is off.
    let tokenFile: TokenFile?
    let auditLog: AuditLog

    init(core: SelfService) throws {
        (context, rules, auditLog) = (core.context, core.accounts.rules, core.auditLog)
        tokenFile = try core.settings[.portalSCIMTokenFile].map { try TokenFile(path: $0) }
    }

    static func newID() -> String { UUID().uuidString.lowercased() }

    /// A provider that finds no user creates one, so a read has to see what other portals have stored.
    func read<Value: Sendable>(_ body: @escaping @Sendable (StoredRows) throws -> Value) async throws -> Value {
        try await store.table.catchUp()
        return try await store.read(body)
    }

    func createUser(_ operations: [PatchOperation]) async throws -> DirectoryUser {
        let id = Self.newID()
        return try await store.change { try $0.directory.createUser(id: id, operations, by: rules) }
    }

    func editUser(_ id: String, _ operations: [PatchOperation], isWhole: Bool) async throws -> DirectoryUser {
        try await store.change { try $0.directory.editUser(id, operations, isWhole: isWhole, by: rules) }
    }

    /// Deactivates a user as a refused request has asked.
    ///
    /// - Returns: Whether it has done so.
    func revoke(_ revocation: Revocation, ofUser id: String?, refusedWith cause: String, from host: String) async throws
        -> Bool
    {
        let user = try await store.change {
            try $0.directory.revoke(revocation, ofUser: id, refusedWith: cause, by: rules)
        }
        guard let user else { return false }
        // The entry of the request itself says that it has failed.
        var action = PortalAction(host: host, action: "SCIM deactivate user", outcome: .done)
        (action.person, action.resources) = (Self.auditName, ["account:\(user.account)"])
        await auditLog.write(action)
        return true
    }

    func noteUnreadRequest(about type: ResourceType, _ id: String?, refusedWith cause: String) async throws {
        try await store.change { try $0.directory.noteUnreadRequest(about: type, id, refusedWith: cause) }
    }

    func reportRollback(by admin: Account) async throws {
        try await store.change { try $0.directory.reportRollback(by: admin) }
    }

    func deleteUser(_ id: String) async throws {
        try await store.change { try $0.directory.deleteUser(id, by: rules) }
    }
}
