// SPDX-License-Identifier: Apache-2.0

package import HTTPCalls
internal import Text
package import Transport

/// A bearer token, which is a secret.
package struct AccessToken: Sendable, CustomReflectable {
    let text: String

    /// Nil unless `text` has the form of RFC 6750, 2.1. So no other kind of file is ever sent as a token.
    package init?(_ text: String) {
        let isValid = text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-._~+/=".contains($0)) }
        guard isValid, !text.isEmpty else { return nil }
        self.text = text
    }

    /// The claim `exp`, if the token is a JWT.
    var expirySecondsSince1970: Double? {
        let claims = text.split(separator: ".").dropFirst().first.flatMap { Base64.decode(String($0)) }
        return claims.flatMap { seconds(in: (try? JSONValue(parsing: $0))?["exp"]) }
    }

    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// An identity provider's token endpoint, and the client credentials for it (RFC 6749, 4.4).
package struct TokenEndpoint: Hashable, Sendable, CustomReflectable {
    /// The only words of a refusal that are passed on, because a description can repeat the request.
    private static let errorCodes = [
        "invalid_request", "invalid_client", "invalid_grant", "unauthorized_client", "unsupported_grant_type",
        "invalid_scope", "access_denied",
    ]

    package let location: HTTPLocation
    package let clientID, secret: String
    package let scope: String?
    /// Nil trusts the system's authorities.
    package let tls: TLSSettings?

    package var customMirror: Mirror { Mirror(self, children: []) }

    /// Asks for a new token.
    ///
    /// - Returns: Also the token's lifetime, if the answer names it.
    package func request(by client: HTTPClient) async throws(RemoteFault) -> (token: AccessToken, seconds: Double?) {
        let headers = [
            "accept": "application/json", "content-type": "application/x-www-form-urlencoded",
            "authorization": "Basic \(Base64.encode("\(clientID):\(secret)".utf8))",
        ]
        let form = [("grant_type", "client_credentials")] + (scope.map { [("scope", $0)] } ?? [])
        let response: HTTPResponse
        do {
            var client = client
            if let tls { client.tls = try TLSContext(tls) }
            // A repeat only makes another token.
            response = try await client.send(
                "POST", location, headers: headers, body: Array(form.formEncoded.utf8), isIdempotent: true)
        } catch {
            throw fault("gives no token: \(error)")
        }
        let answer = try? JSONValue(parsing: response.body)
        guard response.status == 200 else {
            let code = Self.errorCodes.first { $0 == answer?["error"]?.stringValue }.map { " (\($0))" } ?? ""
            let advice = [400, 401, 403].contains(response.status) ? ". Check the client's id, secret and scope." : ""
            throw fault("answers client \(clientID) with status \(response.status)\(code)\(advice)")
        }
        guard let token = answer?["access_token"]?.stringValue.flatMap(AccessToken.init) else {
            throw fault("answers without an access_token. Check its URL.")
        }
        return (token, seconds(in: answer?["expires_in"]))
    }

    /// Names only the server, since the rest of a URL may hold a key.
    private func fault(_ predicate: String) -> RemoteFault {
        RemoteFault(.loginRefused, "the token endpoint at \(location.server) \(predicate)")
    }
}

/// Microsoft Entra's first version writes numbers as strings.
private func seconds(in value: JSONValue?) -> Double? {
    switch value {
    case .number(let text)?, .string(let text)?: Double(text).flatMap { $0.isFinite ? $0 : nil }
    default: nil
    }
}
