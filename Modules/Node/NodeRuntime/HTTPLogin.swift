// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Text
public import Transport

/// What a client sends in the `Authorization` header.
public enum HTTPLogin: Sendable {
    case password(String, user: String)
    case token(String)

    /// Returns nil for a header that is malformed, or of a scheme other than `Basic` and `Bearer`.
    package init?(header: String) {
        let words = header.split(separator: " ", maxSplits: 1).map(String.init)
        guard words.count == 2 else { return nil }
        switch words[0].lowercased() {
        case "basic":
            guard let bytes = Base64.decode(words[1]), let colon = bytes.firstIndex(of: UInt8(ascii: ":")),
                let user = String(validating: bytes[..<colon], as: UTF8.self),
                let password = String(validating: bytes[(colon + 1)...], as: UTF8.self)
            else { return nil }
            self = .password(password, user: user)
        case "bearer": self = .token(words[1])
        default: return nil
        }
    }

    /// The SASL mechanism that carries the same proof.
    public var mechanism: SaslMechanism {
        switch self {
        case .password: .plain
        case .token: .oauthBearer
        }
    }

    /// `client` once this login has proved that it is `user`.
    public func proving(_ user: Principal, of client: ClientIdentity) -> ClientIdentity {
        ClientIdentity(user, by: .sasl(mechanism), host: client.host, listener: client.listener)
    }

    /// The client's only message in `mechanism`.
    public var saslMessage: [UInt8] {
        switch self {
        case .password(let password, let user): Array("\0\(user)\0\(password)".utf8)
        case .token(let token): Array("n,,\u{1}auth=Bearer \(token)\u{1}\u{1}".utf8)
        }
    }
}

extension HTTPRequest {
    /// The client by its `Authorization` header, else by its certificate, else anonymous. Nil if its proof is wrong.
    ///
    /// - Parameters:
    ///   - mapping: Maps the names in certificates to principals.
    ///   - resolver: Gives the bindings of certificates.
    ///   - verify: Returns the client that a password or a token proves.
    public func client(
        mapping: PrincipalMapping, resolver: () async throws(LoginFault) -> IdentityResolver,
        verify: (HTTPLogin, ClientIdentity) async throws(LoginFault) -> ClientIdentity?
    ) async throws(LoginFault) -> ClientIdentity? {
        var client = ClientIdentity(host: host, listener: "HTTP")
        if let header = headers["authorization"] {
            guard let login = HTTPLogin(header: header) else { return nil }
            return try await verify(login, client)
        } else if let certificate {
            let resolver = try await resolver()
            do { try resolver.identify(&client, by: certificate, mapping: mapping) } catch {
                if let fault = LoginFault(error) { throw fault }
                return nil
            }
        }
        return client
    }
}
