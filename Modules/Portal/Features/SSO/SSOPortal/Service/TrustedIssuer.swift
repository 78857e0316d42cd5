// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import HTTPCalls
internal import Logging
internal import PortalService
internal import Primitives
internal import ServiceSettings
internal import Settings
internal import Telemetry
internal import Tenancy
internal import TokenCheck
internal import Transport

/// An issuer whose JWTs the portal accepts. Its keys never check another's tokens.
final class TrustedIssuer: Sendable {
    /// What a portal that runs has, and a check of its settings lacks.
    typealias Runtime = (dataDirectory: String, clock: PortalClock)

    private static let refreshMilliseconds: Int64 = 3_600_000
    private static let callMilliseconds: Int64 = 5_000

    let name: String
    /// The claim `iss`.
    let url: String
    /// Nil unless this is the provider through which people sign in.
    let people: (subjectClaim: String?, scopes: [String])?
    private let audiences: [String]
    private let checker: TokenChecker
    private let renewal: Task<Void, Never>?

    private init(
        name: String, audiences: [String], keys: KeySet, people: (subjectClaim: String?, scopes: [String])?,
        runtime: Runtime?, logger: Logger
    ) {
        self.name = name
        self.audiences = audiences
        self.people = people
        url = keys.issuer
        let kept = runtime.map { runtime in
            let file = KeptKeys(in: runtime.dataDirectory, name: "portal-" + name.formEncoded, origin: keys.origin) {
                logger.warning("the keys of an issuer cannot be kept for the next start: \($0)")
            }
            return (file, runtime.clock.now)
        }
        let checker = TokenChecker(
            TokenRules(issuer: url, audiences: audiences), refreshMilliseconds: Self.refreshMilliseconds,
            keys: { try await keys.read() }, kept: kept,
            report: {
                logger.warning(
                    "the keys of issuer \(name) cannot be read, so its tokens may be refused: \($0)",
                    metadata: [LogSink.limitKey: "token keys of \(name)"])
            })
        self.checker = checker
        renewal = runtime.map { runtime in checker.keepCurrent { runtime.clock.now } }
    }

    deinit { renewal?.cancel() }

    /// - Throws: `CredentialRefusal`, or `KeysUnavailable`.
    func check(_ token: String, at now: Timestamp) async throws -> TokenUser {
        do throws(SaslRefusal) {
            return try await checker.check(token, at: now)
        } catch .keysUnavailable {
            throw KeysUnavailable(issuer: url)
        } catch {
            throw CredentialRefusal("the token \(cause(of: error))")
        }
    }

    private func cause(of refusal: SaslRefusal) -> String {
        switch refusal {
        case .expired: "has expired"
        case .notYetValid: "is not valid yet"
        case .wrongAudience: "has the wrong audience: the portal expects \(audiences.joined(separator: " or "))"
        case .unknownKey: "is signed with a key that its issuer does not publish"
        case .wrongSignature: "has a wrong signature"
        default: "lacks a valid claim exp or sub"
        }
    }
}

extension TrustedIssuer {
    /// The identity provider, if it has audiences, and the issuers of pipelines.
    static func all(in settings: BrokerSettings, runtime: Runtime?, logger: Logger) throws -> [TrustedIssuer] {
        var issuers = try provider(in: settings, runtime: runtime, logger: logger).map { [$0] } ?? []
        let (urls, keySets) = (settings[.portalPipelineIssuers], settings[.portalPipelineKeySets])
        let tokenFiles = settings[.portalPipelineKeySetTokens]
        if let stray = keySets.names.first(where: { urls[$0].isEmpty }) {
            throw InvalidIssuers("myelin.portal.pipeline.jwks has '\(stray)', which is not in \(Self.listName)")
        }
        if let stray = tokenFiles.names.first(where: { keySets[$0].isEmpty }) {
            throw InvalidIssuers("myelin.portal.pipeline.jwks.token.files has '\(stray)', which has no key set's URL")
        }
        for name in urls.names {
            guard let address = settings[.portalAddress] else {
                throw InvalidIssuers("\(Self.listName) needs myelin.portal.address, which is the tokens' audience")
            }
            let url = urls[name][0]
            guard urls[name].count == 1, !issuers.contains(where: { $0.url == url || $0.name == name }) else {
                throw InvalidIssuers("\(Self.listName) repeats the name or the issuer of '\(name)'")
            }
            let keys = try KeySet(
                of: url, at: keySets[name].last, bearerTokenPath: tokenFiles[name].last,
                client: client(trusting: settings[.portalPipelineTrust]))
            let audience = address.hasSuffix("/") ? String(address.dropLast()) : address
            issuers.append(
                TrustedIssuer(
                    name: name, audiences: [audience], keys: keys, people: nil, runtime: runtime, logger: logger))
        }
        return issuers
    }

    private static let listName = "myelin.portal.pipeline.issuers"

    private static func provider(in settings: BrokerSettings, runtime: Runtime?, logger: Logger) throws
        -> TrustedIssuer?
    {
        let audiences = settings[.portalProviderAudiences]
        guard !audiences.isEmpty else { return nil }
        guard let url = settings[.portalProviderIssuer] else {
            throw InvalidIssuers("myelin.portal.oidc.audiences needs myelin.portal.oidc.issuer")
        }
        return TrustedIssuer(
            name: "sso", audiences: audiences,
            keys: try KeySet(of: url, client: client(trusting: settings[.portalProviderTrust])),
            people: (settings[.portalProviderSubjectClaim], settings[.portalAgentScopes]), runtime: runtime,
            logger: logger)
    }

    private static func client(trusting path: String?) throws -> HTTPClient {
        var client = HTTPClient(tls: try path.map { try TLSContext(TLSSettings(trustPath: $0)) })
        client.milliseconds = callMilliseconds
        return client
    }
}

struct InvalidIssuers: Error, CustomStringConvertible {
    let description: String

    init(_ description: String) { self.description = description }
}

/// The token may be valid, so its holder should try again, and not ask for another.
struct KeysUnavailable: UpstreamFault, CustomStringConvertible {
    let issuer: String
    let mayPass = true

    var description: String { "the token cannot be checked, because the keys of \(issuer) cannot be read now" }
}
