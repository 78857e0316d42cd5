// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import PortalService
internal import Primitives
internal import RowStore
internal import Tenancy

/// What the directory has provisioned, and where its word does not reach.
struct DirectoryOverview: Sendable {
    var userCount = 0
    var groupCount = 0
    /// One page of the groups.
    var groups: [(group: DirectoryGroup, memberCount: Int, teamCount: Int)] = []
    /// The first enabled accounts that no deactivation would reach.
    var unmanaged: [Account] = []
    var unmanagedCount = 0
    /// Nil unless the rows may have missed a deactivation.
    var warning: String?
    var awaitsAdministrator = false
}

extension DirectoryService {
    private static let unmanagedCountMax = 50

    /// For platform administrators.
    func overview(groupsFrom start: Int, atMost count: Int, for account: Account) async throws -> DirectoryOverview {
        try account.checkIsPlatformAdmin()
        return try await store.read { stored in
            let managed = Set(try stored.rows.counts(DirectoryUser.kind, by: "account", where: .always).map(\.0))
            let others = try stored.rows.ids(Account.kind).filter { !managed.contains($0) && $0 != Account.nodeAddress }
            let unmanaged = try others.compactMap { try stored.find(Account.self, $0) }.filter { !$0.isDisabled }
            let groups = try stored.page(DirectoryGroup.self, from: start, atMost: count).map {
                (
                    $0, try Self.members(of: $0.id, in: stored).count,
                    Set(try $0.names.flatMap { try stored.all(GroupRole.self, where: "group", is: $0) }.map(\.tenant))
                        .count
                )
            }
            let state = try stored.directory.state()
            return DirectoryOverview(
                userCount: managed.count, groupCount: try stored.rows.count(DirectoryGroup.kind), groups: groups,
                unmanaged: Array(unmanaged.prefix(Self.unmanagedCountMax)), unmanagedCount: unmanaged.count,
                warning: state?.warning(at: stored.now), awaitsAdministrator: try stored.directory.awaitsAdministrator()
            )
        }
    }
}
