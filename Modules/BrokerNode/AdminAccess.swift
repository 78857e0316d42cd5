// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Transport

extension BrokerNode {
    /// The error response if the client may not read metrics, otherwise nil. It needs Describe on the cluster.
    func refusal(of request: HTTPRequest) async -> HTTPResponse? {
        let authorizer: Authorizer?
        do { authorizer = try await accessRules()?.authorizer } catch {
            return HTTPResponse(status: 503, text: "the node is stopping\n")
        }
        guard let authorizer else { return nil }
        let client = await authenticate(request)
        if let client, authorizer.allows(client, .describe) { return nil }
        if let client, client.principal != .anonymous {
            return HTTPResponse(status: 403, text: "\(client.principal) may not describe the cluster\n")
        }
        var response = HTTPResponse(status: 401, text: "a certificate, or a user and a password are needed\n")
        response.headers["www-authenticate"] = "Basic realm=\"myelin\", charset=\"UTF-8\""
        return response
    }
}
