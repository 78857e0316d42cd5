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
    /// Okta sends all members of a group, with about 90 bytes for each.
    static let uploadByteCountsMax = [ResourceType.group.endpoint: 8 << 20]

    static func refusal(status: Int, _ cause: String) -> StandardResponse {
        StandardResponse(SCIMRefusal(status: status, cause))
    }

    private let directory: DirectoryService

    init(service: SelfService) { directory = service.directory }

    func answer(_ request: StandardRequest) async throws -> StandardResponse {
        do {
            try authenticate(request)
            return try await route(request)
        } catch let refusal as SCIMRefusal {
            return StandardResponse(refusal)
        } catch TenancyRefusal.invalid(let field, let message, _) {
            return StandardResponse(SCIMRefusal(.invalidValue, "'\(field)' \(message)"))
        } catch TenancyRefusal.conflict(_, let message) {
            // A provider takes 409 to mean that the resource exists.
            return Self.refusal(status: 503, message)
        } catch let fault as TokenFile.Fault {
            directory.logger.warning("SCIM requests are refused: \(fault)")
            return Self.refusal(
                status: 503, "the portal cannot use its myelin.portal.scim.token.file; its log tells why")
        }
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
        case "users": return try await UserResources(directory: directory, call: SCIMCall(request, base)).answer(id)
        case "groups": return try await GroupResources(directory: directory, call: SCIMCall(request, base)).answer(id)
        case "serviceproviderconfig" where id == nil:
            return try describe(ResourceType.serviceProviderConfig(at: base), to: request)
        case "resourcetypes":
            return try describe(select(id, of: ResourceType.allCases.map { $0.typeDocument(at: base) }), to: request)
        case "schemas":
            return try describe(select(id, of: ResourceType.allCases.map { $0.schemaDocument(at: base) }), to: request)
        default: throw SCIMRefusal(status: 404, "there is no such endpoint: \(Self.root)/ResourceTypes lists them")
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
