// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import Logging
internal import PortalService
internal import PortalWeb
internal import Tenancy
internal import Text
internal import Transport

/// SCIM 2.0 (RFC 7644), under `/scim/v2`.
///
/// - SeeAlso: docs/guides/sso.md
struct SCIMServer: StandardAPI {
    static let root = "/scim/v2"
    static let paths = ResourceType.allCases.flatMap { [$0.endpoint, "\($0.endpoint)/:id"] }
    static let mediaType = "application/scim+json"
    /// Okta sends all members of a group, with about 90 bytes for each. A deactivation may come with all the user's
    /// groups and a photo.
    static let uploadByteCountsMax = [ResourceType.group.endpoint: 8 << 20, ResourceType.user.endpoint: 1 << 20]

    static func refusal(status: Int, _ cause: String) -> StandardResponse {
        StandardResponse(SCIMRefusal(status: status, cause))
    }

    private let directory: DirectoryService

    init(service: SelfService) { directory = service.directory }

    func answer(_ request: StandardRequest) async throws -> StandardResponse {
        do {
            try authenticate(request)
            return try await route(request)
        } catch let fault as TokenFile.Fault {
            directory.logger.warning("SCIM requests are refused: \(fault)")
            return Self.refusal(
                status: 503, "the portal cannot use its myelin.portal.scim.token.file; its log tells why")
        } catch {
            return StandardResponse(try SCIMRefusal(orRethrowing: error))
        }
    }

    func noteOversized(steps: [String], bearerToken: String?, refusedWith cause: String) async throws {
        guard let bearerToken, try directory.tokenFile?.admits(bearerToken) == true,
            let type = ResourceType.allCases.first(where: { $0.endpoint.lowercased() == steps.first?.lowercased() })
        else { return }
        let id = steps.dropFirst().first.map { $0.percentDecoded ?? $0 }
        try await directory.noteUnreadRequest(about: type, id, refusedWith: cause)
    }

    private func authenticate(_ request: StandardRequest) throws {
        // A provider takes 404 to mean that a user is gone, and would count a deactivation as done.
        guard let file = directory.tokenFile else {
            throw SCIMRefusal(status: 403, "SCIM is off, because this portal has no myelin.portal.scim.token.file")
        }
        guard let token = request.bearerToken, try file.admits(token) else {
            throw SCIMRefusal(
                status: 401, "this needs 'Authorization: Bearer TOKEN', with a token of myelin.portal.scim.token.file")
        }
        RequestTrail.note { $0.program = DirectoryService.auditName }
    }

    private func route(_ request: StandardRequest) async throws -> StandardResponse {
        let (steps, base) = (request.steps.map { $0.percentDecoded ?? $0 }, request.origin + Self.root)
        let (endpoint, id) = (steps.first?.lowercased() ?? "", steps.dropFirst().first)
        if steps.last == ".search" || ["bulk", "me"].contains(endpoint) {
            throw SCIMRefusal(status: 501, "/\(steps.joined(separator: "/")) is not supported")
        }
        switch steps.count <= 2 ? endpoint : "" {
        case "users": return try await answer(request, about: .user, id, at: base)
        case "groups": return try await answer(request, about: .group, id, at: base)
        case "serviceproviderconfig" where id == nil:
            return try describe(ResourceType.serviceProviderConfig(at: base), to: request)
        case "resourcetypes":
            return try describe(select(id, of: ResourceType.allCases.map { $0.typeDocument(at: base) }), to: request)
        case "schemas":
            return try describe(select(id, of: ResourceType.allCases.map { $0.schemaDocument(at: base) }), to: request)
        default: throw SCIMRefusal(status: 404, "there is no such endpoint: \(Self.root)/ResourceTypes lists them")
        }
    }

    /// A request that is refused still takes away the access that it was meant to.
    private func answer(_ request: StandardRequest, about type: ResourceType, _ id: String?, at base: String)
        async throws -> StandardResponse
    {
        do {
            let call = try SCIMCall(request, base)
            switch type {
            case .user: return try await UserResources(directory: directory, call: call).answer(id)
            case .group: return try await GroupResources(directory: directory, call: call).answer(id)
            }
        } catch {
            var refusal = try SCIMRefusal(orRethrowing: error)
            guard request.method != "GET" else { throw refusal }
            let revocation = Revocation(of: type, in: request.body, isWhole: request.method != "PATCH")
            let (cause, host) = (refusal.detail, request.host)
            if type == .user, try await directory.revoke(revocation, ofUser: id, refusedWith: cause, from: host) {
                refusal.detail += "; the user has been deactivated nevertheless"
            } else if type == .group, let id,
                try await directory.revoke(revocation, inGroup: id, refusedWith: cause, from: host)
            {
                refusal.detail += "; the members that it removes have left nevertheless"
            }
            throw refusal
        }
    }

    private func select(_ id: String?, of documents: [JSONValue]) -> JSONValue? {
        guard let id else { return ResourceType.list(documents, totalCount: documents.count) }
        return documents.first { $0["id"] == .string(id) }
    }

    private func describe(_ document: JSONValue?, to request: StandardRequest) throws -> StandardResponse {
        guard request.method == "GET" else { return .methodNotAllowed(besides: "GET") }
        guard let document else { throw SCIMRefusal(status: 404, "there is only User and Group") }
        // A client must not take the whole list for the result of its filter.
        guard request.query.filled("filter") == nil else { throw SCIMRefusal(status: 403, "this cannot be filtered") }
        return StandardResponse(status: 200, body: document.text)
    }
}

extension SCIMRefusal {
    /// Throws the error unless it refuses the request.
    fileprivate init(orRethrowing error: any Error) throws {
        switch error {
        case let refusal as SCIMRefusal: self = refusal
        case TenancyRefusal.invalid(let field, let message, _): self = Self(.invalidValue, "'\(field)' \(message)")
        // A provider takes 409 to mean that the resource exists.
        case TenancyRefusal.conflict(_, let message): self = Self(status: 503, message)
        default: throw error
        }
    }
}

extension StandardResponse {
    init(_ refusal: SCIMRefusal) {
        self.init(status: refusal.status, body: refusal.json.text)
        if status == 401 { headers["www-authenticate"] = "Bearer" }
        if status == 503 { headers["retry-after"] = "5" }
    }

    static func methodNotAllowed(besides methods: String) -> Self {
        var response = Self(SCIMRefusal(status: 405, "this endpoint allows only \(methods)"))
        response.headers["allow"] = methods
        return response
    }
}
