// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import HTTPCalls
internal import NodeRuntime
internal import Primitives
internal import Settings
internal import Synchronization
internal import TokenCheck
internal import Transport

/// Checks a token with the keys and rules of the issuer that it names, and never with those of another.
struct TokenLogins: Sendable {
    private let issuers: [IssuerLogins]
    private let log: EventLog

    init(_ settings: BrokerSettings, dataDirectory: String, log: EventLog) {
        issuers = settings.tokenIssuers.map { IssuerLogins($0, settings, dataDirectory: dataDirectory, log: log) }
        self.log = log
    }

    /// Parses a token, which involves no waiting.
    func route(_ text: String) throws(SaslRefusal) -> (issuer: IssuerLogins, token: SignedToken) {
        let token = try SignedToken(text)
        let claimed = token.claimedIssuer
        guard let issuer = issuers.first(where: { $0.isNamed(by: claimed) }) else {
            let shown = claimed.map { String($0.prefix(200)).debugDescription } ?? "none"
            log.warning("a token is refused, because its issuer is unknown: \(shown)", limitedBy: "token issuer")
            throw .wrongIssuer
        }
        return (issuer, token)
    }
}

/// The logins of one issuer. They wait for its keys apart from all others, so a slow provider delays only those
/// of its tokens whose key the broker lacks.
final class IssuerLogins: Sendable {
    /// The most logins that may wait for the issuer's keys.
    private static let waitingCountMax = 500

    private let issuer: TokenIssuer
    private let providers: GroupProviders
    private let checker: TokenChecker
    private let renewal: Task<Void, Never>
    private let log: EventLog
    private let waitingCount = Atomic(0)

    fileprivate init(_ issuer: TokenIssuer, _ settings: BrokerSettings, dataDirectory: String, log: EventLog) {
        self.issuer = issuer
        self.log = log
        providers = GroupProviders(settings)
        let rules = TokenRules(
            issuer: issuer.issuer, audiences: issuer.audiences, userClaim: issuer.userClaim,
            clockSkewSeconds: settings[.tokenClockSkewSeconds])
        // Without a file of its own it trusts the system's certificate authorities, or those in SSL_CERT_FILE.
        let client = HTTPClient()
        let file = KeptKeys(
            in: dataDirectory, name: issuer.name, origin: [issuer.issuer, issuer.keysURL, issuer.trustPath]
        ) {
            log.warning(
                "the keys of an issuer cannot be kept for the next start: \($0)", limitedBy: "kept token keys")
        }
        checker = TokenChecker(
            rules, refreshMilliseconds: Int64(settings[.tokenKeysRefreshMilliseconds]),
            keys: { try await Self.keys(of: issuer, by: client) }, kept: (file, SteadyClock.processTime),
            report: {
                log.error(
                    "the token signing keys cannot be read from \(issuer.keysURL): \($0)",
                    limitedBy: "token keys of \(issuer.name)")
            })
        renewal = checker.keepCurrent { SteadyClock.processTime }
    }

    deinit { renewal.cancel() }

    /// Reads both files each time, because Kubernetes replaces them.
    private static func keys(of issuer: TokenIssuer, by client: HTTPClient) async throws -> [UInt8] {
        var client = client
        if let path = issuer.trustPath {
            var tls = TLSSettings()
            tls.trustPath = path
            client.tls = try TLSContext(tls)
        }
        return try await TokenKeySource(issuer.keysURL).read(by: client, bearerTokenPath: issuer.bearerTokenPath)
    }

    fileprivate func isNamed(by claimed: String?) -> Bool { issuer.issuer == nil || issuer.issuer == claimed }

    func hasKey(for token: SignedToken, at now: Timestamp) async -> Bool { await checker.hasKey(for: token, at: now) }

    /// As `check`, for a token whose key has to be read first.
    func awaitKey(andCheck token: SignedToken, knowing directory: SecurityImage, at now: Timestamp) async
        -> LoginWorker.Answer
    {
        defer { waitingCount.subtract(1, ordering: .relaxed) }
        guard waitingCount.add(1, ordering: .relaxed).newValue <= Self.waitingCountMax else { return .busy }
        return await check(token, knowing: directory, at: now)
    }

    func check(_ token: SignedToken, knowing directory: SecurityImage, at now: Timestamp) async -> LoginWorker.Answer {
        do throws(SaslRefusal) {
            let user = try await checker.check(token, at: now)
            var answer = LoginWorker.Answer(
                step: .authenticated(.user(user.name), message: []), expiresAt: user.expiresAt)
            answer.external = ExternalLogin(
                ExternalIdentity(.token, issuer: user.issuer ?? "", subject: user.name),
                groups: groups(of: user, knowing: directory))
            answer.needsBinding = !issuer.isFirst
            return answer
        } catch {
            if error == .wrongAudience, issuer.audiences.isEmpty {
                log.error(
                    "a token that names an audience is refused, because sasl.oauthbearer.expected.audience is not set",
                    limitedBy: "token audience")
            }
            return LoginWorker.Answer(step: .refused(user: nil, error))
        }
    }

    /// A provider that rules name and the broker lacks may be this one in its former shape. Its denies therefore apply.
    private func groups(of user: TokenUser, knowing directory: SecurityImage) -> [Principal] {
        let foreign = providers.foreignPrefixes(in: directory)
        if !foreign.isEmpty, let problem = providers.problem(in: directory) {
            let advice = "\(problem.cause). \(problem.remedy)"
            log.warning("some groups have no issuer: \(advice)", limitedBy: "foreign groups")
        }
        return claimedGroups(of: user, knowing: directory).filter { !foreign.contains($0.groupPrefix) }
            + foreign.map { .group($0 + "*") }
    }

    private func claimedGroups(of user: TokenUser, knowing directory: SecurityImage) -> [Principal] {
        switch user.claims.groups(at: issuer.groupsClaim, isOptional: issuer.omitsEmptyGroups) {
        case .listed(let names):
            return Set(names.map { Principal.group($0, of: issuer.name, isFirst: issuer.isFirst) }).sorted()
        case .unknown(let cause):
            if directory.hasGroups {
                log.warning(
                    "the token of \(user.name.debugDescription) gets no group's allows and every group's denies: \(cause)",
                    limitedBy: "token groups of \(issuer.name)")
            }
            return Principal.unknownGroups(of: issuer.name, isFirst: issuer.isFirst)
        }
    }
}
