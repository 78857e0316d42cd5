// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import PortalService
internal import PortalWeb
internal import Tenancy
internal import Text

/// Answers one request to `/Groups`.
struct GroupResources: Sendable {
    /// Bounds the memory for a list of groups, at about 200 bytes for each member.
    private static let listedMemberCountMax = 200_000

    let directory: DirectoryService
    let call: SCIMCall

    func answer(_ id: String?) async throws -> StandardResponse {
        switch (call.request.method, id) {
        case ("GET", nil): return try await list()
        case ("GET", let id?): return try await response(with: id)
        case ("POST", nil), ("PUT", _?), ("PATCH", _?):
            let edit = try GroupEdit(call.operations(), isWhole: call.isWhole)
            let group = try await directory.storeGroup(id, edit, from: call.request.host)
            RequestTrail.note { $0.fields = ["displayName=\(group.displayName)"] }
            // A change of one member must not cost a list of all.
            return call.isWhole || call.projection.isInclusive
                ? try await response(with: group.id) : StandardResponse(status: 204)
        case ("DELETE", let id?):
            try await directory.deleteGroup(id)
            return StandardResponse(status: 204)
        default: return .methodNotAllowed(besides: id == nil ? "GET, POST" : "GET, PUT, PATCH, DELETE")
        }
    }

    private func list() async throws -> StandardResponse {
        try await directory.read { rows in
            let page = try call.page(of: rows, rows.directory.groups(matching:))
            var memberCount = 0
            let resources = try page.rows.map { group in
                let members = try members(of: group.id, in: rows)
                memberCount += members.count
                guard memberCount <= Self.listedMemberCountMax else {
                    throw SCIMRefusal(
                        .tooMany,
                        "these groups have too many members: lower 'count', or add 'excludedAttributes=members'")
                }
                return group.resource(members: members, at: call.base)
            }
            return call.response(resources, of: page.total)
        }
    }

    private func response(with id: String) async throws -> StandardResponse {
        try await directory.read {
            call.response(try $0.directory.group(id).resource(members: members(of: id, in: $0), at: call.base))
        }
    }

    private func members(of group: String, in rows: StoredRows) throws -> [String] {
        call.projection.returns("members") ? try DirectoryService.members(of: group, in: rows) : []
    }
}
