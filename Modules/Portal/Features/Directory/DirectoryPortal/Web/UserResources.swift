// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import PortalService
internal import PortalWeb
internal import Tenancy
internal import Text

/// Answers one request to `/Users`.
struct UserResources: Sendable {
    let directory: DirectoryService
    let call: SCIMCall

    func answer(_ id: String?) async throws -> StandardResponse {
        switch (call.request.method, id) {
        case ("GET", nil):
            let page = try await directory.read { try call.page(of: $0, $0.directory.users(matching:)) }
            return call.response(page.rows.map { $0.resource(at: call.base) }, of: page.total)
        case ("GET", let id?):
            return call.response(try await directory.read { try $0.directory.user(id) }.resource(at: call.base))
        case ("POST", nil): return response(toChangeOf: try await directory.createUser(call.operations()))
        case ("PUT", let id?), ("PATCH", let id?):
            return response(toChangeOf: try await directory.editUser(id, call.operations(), isWhole: call.isWhole))
        case ("DELETE", let id?):
            try await directory.deleteUser(id)
            return StandardResponse(status: 204)
        default: return .methodNotAllowed(besides: id == nil ? "GET, POST" : "GET, PUT, PATCH, DELETE")
        }
    }

    private func response(toChangeOf user: DirectoryUser) -> StandardResponse {
        RequestTrail.note { $0.fields = ["active=\(user.profile.isActive)"] }
        return call.response(user.resource(at: call.base))
    }
}
