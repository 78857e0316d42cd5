// SPDX-License-Identifier: Apache-2.0

internal import HTTPCalls
internal import Text
internal import TokenCheck
internal import Transport

/// Reads an issuer's public keys, from a given URL or by OpenID Connect Discovery.
struct KeySet: Sendable {
    private enum Location {
        case given(TokenKeySource, bearerTokenPath: String?)
        case discovery(HTTPLocation)
    }

    let issuer: String
    /// The settings that decide which keys are read.
    let origin: [String?]
    private let location: Location
    private let client: HTTPClient

    init(of issuer: String, at url: String? = nil, bearerTokenPath: String? = nil, client: HTTPClient) throws {
        self.issuer = issuer
        self.client = client
        origin = [issuer, url, client.tls?.settings.trustPath]
        if let url {
            do {
                location = .given(try TokenKeySource(url), bearerTokenPath: bearerTokenPath)
            } catch {
                throw InvalidIssuers("myelin.portal.pipeline.jwks has '\(url)', but \(error)")
            }
        } else {
            let base = issuer.hasSuffix("/") ? String(issuer.dropLast()) : issuer
            guard let page = HTTPLocation("\(base)/.well-known/openid-configuration"), page.usesTLS else {
                throw InvalidIssuers(
                    "the issuer '\(issuer)' is not an https:// URL, so it needs myelin.portal.pipeline.jwks")
            }
            location = .discovery(page)
        }
    }

    func read() async throws -> [UInt8] {
        switch location {
        case .given(let source, let path): try await source.read(by: client, bearerTokenPath: path)
        case .discovery(let page): try await client.read(discover(at: page))
        }
    }

    private func discover(at page: HTTPLocation) async throws -> HTTPLocation {
        let metadata = try JSONValue(parsing: await client.read(page))
        guard metadata["issuer"]?.stringValue == issuer else {
            throw InvalidIssuers("its metadata names another issuer than \(issuer)")
        }
        guard let keys = metadata["jwks_uri"]?.stringValue.flatMap({ HTTPLocation($0) }), keys.usesTLS else {
            throw InvalidIssuers("its metadata has no jwks_uri with https://")
        }
        return keys
    }
}
