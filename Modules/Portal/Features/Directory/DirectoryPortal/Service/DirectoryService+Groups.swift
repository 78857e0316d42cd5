// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import PortalService
internal import RowStore
internal import Tenancy

extension DirectoryService {
    /// Keeps an entry of the audit log within a few kilobytes.
    private static let auditedMemberCountMax = 50
    /// A DELETE of a larger group leaves the rest to the job.
    private static let promptStepCountMax = 10

    /// - Parameters:
    ///   - id: Nil to create a group.
    ///   - host: Numeric address of the client.
    func storeGroup(_ id: String?, _ edit: GroupEdit, from host: String) async throws -> DirectoryGroup {
        let newID = Self.newID()
        let progress = try await store.change {
            guard let id else { return try $0.directory.createGroup(id: newID, edit, by: rules) }
            return try $0.directory.editGroup(id, edit, by: rules)
        }
        try await finish(progress, from: host)
        return progress.group
    }

    /// Removes the members that a refused request has asked to remove.
    ///
    /// - Returns: Whether there were any.
    func revoke(_ revocation: Revocation, inGroup id: String, refusedWith cause: String, from host: String) async throws
        -> Bool
    {
        let progress = try await store.change {
            try $0.directory.revoke(revocation, inGroup: id, refusedWith: cause, by: rules)
        }
        guard let progress else { return false }
        try await finish(progress, from: host)
        return !progress.done.isEmpty
    }

    private func finish(_ start: GroupProgress, from host: String) async throws {
        var progress = start
        await audit(progress, from: host)
        while !progress.pending.isEmpty {
            progress = try await store.change { [progress] in try $0.directory.proceed(progress, by: rules) }
            await audit(progress, from: host)
        }
    }

    func deleteGroup(_ id: String) async throws {
        try await store.change { try $0.directory.deleteGroup(id) }
        for _ in 0..<Self.promptStepCountMax {
            guard try await advanceUpdate(of: id) else { return }
        }
    }

    /// Takes one step of a `GroupUpdate`.
    ///
    /// - Returns: False if the group has none.
    func advanceUpdate(of group: String) async throws -> Bool {
        let step = try await store.read { rows in
            try rows.find(GroupUpdate.self, group).map { update in
                let rest = try Self.storedMembers(of: group, in: rows).drop { $0 <= update.lastUser }
                return (update: update, users: Array(rest.prefix(PortalWorker.batchCount)))
            }
        }
        guard let step else { return false }
        try await store.change { try $0.directory.advance(step.update, over: step.users, by: rules) }
        return true
    }

    /// The entry of the request itself names only its first rows.
    private func audit(_ progress: GroupProgress, from host: String) async {
        for (joins, name) in [(false, "SCIM remove members"), (true, "SCIM add members")] {
            var accounts = progress.done.filter { $0.joins == joins }.map(\.account)[...]
            while !accounts.isEmpty {
                var action = PortalAction(host: host, action: name, outcome: .done)
                (action.person, action.resources) = (Self.auditName, ["group:\(progress.group.alias)"])
                action.detail = accounts.prefix(Self.auditedMemberCountMax).joined(separator: ", ")
                accounts = accounts.dropFirst(Self.auditedMemberCountMax)
                await auditLog.write(action)
            }
        }
    }

    /// The ids of a group's users, ascending. It leaves out those of earlier epochs, so that a provider that compares
    /// the list with its own sends them again.
    static func members(of group: String, in stored: StoredRows) throws -> [String] {
        let epoch = try stored.directory.storedEpoch()
        guard epoch > 0 else { return try storedMembers(of: group, in: stored) }
        return try stored.all(DirectoryMember.self, where: "group", is: group).filter { $0.epoch == epoch }.map(\.user)
    }

    /// Those of all epochs. It reads no document.
    private static func storedMembers(of group: String, in stored: StoredRows) throws -> [String] {
        try stored.rows.ids(DirectoryMember.kind, beginningWith: "\(group)/").map {
            String(decoding: $0.utf8.dropFirst(group.utf8.count + 1), as: UTF8.self)
        }
    }
}
