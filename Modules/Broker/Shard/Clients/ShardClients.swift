// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import ClusterSecurity
internal import Metadata
internal import Primitives
internal import WireProtocol

/// The clients that one shard has seen lately. The cluster's own nodes are left out.
///
/// - SeeAlso: docs/contributing/decisions/0100-clients.md
package final class ShardClients {
    /// The rows of a broker, which its shards divide. They take 15 MiB if every text has its greatest length.
    static let rowCountMax = (clients: 6_000, failedLogins: 1_500)

    private unowned let shard: BrokerShard
    private let clients: ClientTable
    /// Anybody can cause these under any name, so they take no room from the others.
    private let failedLogins: ClientTable

    init(shard: BrokerShard) {
        self.shard = shard
        clients = ClientTable(rowCountMax: Self.rowCountMax.clients / shard.node.shardCount)
        failedLogins = ClientTable(rowCountMax: Self.rowCountMax.failedLogins / shard.node.shardCount)
    }

    // MARK: Noting

    /// Finds or adds the row of a client that has logged in, or need not. Nil if it is not listed.
    package func row(of client: ClientIdentity, _ label: ClientLabel) -> ClientRow? {
        row(of: client, label, isRefused: false, isLoginFailed: false)
    }

    private func row(of client: ClientIdentity, _ label: ClientLabel, isRefused: Bool, isLoginFailed: Bool)
        -> ClientRow?
    {
        guard client.node == nil else { return nil }
        let (length, now) = (ClientRow.Key.textByteCountMax, shard.now)
        var key = ClientRow.Key(
            user: clipped(client.principal.name, to: length), clientID: clipped(label.clientID, to: length),
            host: client.host,
            protocolName: client.listener == "RPC" ? .rpc : client.listener == "HTTP" ? .http : .kafka,
            isLoginFailed: isLoginFailed)
        key.isUnknownUser =
            isLoginFailed && shard.image.security.credentials(of: key.user).isEmpty
            && !shard.image.security.isPortalApplication(client.principal)
        // Otherwise each made-up name would bring a team with a share of its own.
        let row = (isLoginFailed ? failedLogins : clients).row(
            key, team: key.isUnknownUser ? "" : QuotaEntity.tenant(of: key.user) ?? "", isUrgent: isRefused, at: now)
        row?.see(software: label.software, at: now)
        return row
    }

    /// Notes an event of the audit, if it is a refusal that the client or its team can mend.
    ///
    /// - Parameter missing: The operation that no ACL allows on the event's first resource.
    package func note(_ event: AuditEvent, _ label: ClientLabel, missing: AccessOperation? = nil) {
        let isLogin = event.action == AuditEvent.login
        guard event.reporter == nil, event.outcome == (isLogin ? .failed : .denied) else { return }
        let login = isLogin ? SaslRefusal(rawValue: event.detail) : nil
        guard login?.isTemporary != true else { return }
        let cause = missing != nil ? "" : login?.cause ?? clipped(event.detail, to: 200)
        row(of: event.client, label, isRefused: true, isLoginFailed: isLogin)?.note(
            ClientRow.Refusal(
                time: event.time, firstTime: event.time, action: event.action,
                resource: clipped(event.resources.first ?? "", to: 270), cause: cause, missing: missing))
    }

    /// Notes a refusal that is not audited.
    package func noteRefusal(
        of action: String, on topic: String? = nil, by client: ClientIdentity, _ label: ClientLabel,
        because cause: String
    ) {
        let resources = topic.map { ["topic:\($0)"] } ?? []
        note(AuditEvent(action, by: client, at: shard.wallClock, on: resources, .denied, detail: cause), label)
    }

    // MARK: Listing

    package func report(_ request: Admin.ClientListRequest) -> Admin.ClientListResponse {
        let (now, time, teams) = (shard.now, shard.wallClock, Set(request.teams))
        let user = clipped(request.user, to: ClientRow.Key.textByteCountMax)
        let (topicID, resource) = (shard.image.topic(named: request.topic)?.id, "topic:\(request.topic)")
        func isWanted(team: String) -> Bool {
            (teams.isEmpty || teams.contains(team)) && (user.isEmpty || team == QuotaEntity.tenant(of: user) ?? "")
        }
        var (report, cut) = (Admin.ClientListResponse(), Set<String>())
        for table in request.topic.isEmpty ? [clients, failedLogins] : [clients] {
            table.sweep(at: now)
            if let teams = table.cutTeams(at: now) { cut.formUnion(teams) } else { report.isCutForAll = true }
            for row in table.rows.values where user.isEmpty || row.key.user == user {
                let isInTrouble =
                    request.isRefused && row.trouble?.refusal != nil
                    || request.isThrottled && row.throttle(at: now) != nil
                guard isInTrouble || !request.isRefused && !request.isThrottled else { continue }
                let team = QuotaEntity.tenant(of: row.key.user) ?? ""
                guard isWanted(team: team) else { continue }
                if request.topic.isEmpty || row.trouble?.refusal?.resource == resource
                    || topicID.map({ row.writtenTopics.contains($0) || row.readTopics.contains($0) }) == true
                {
                    report.clients.append(info(of: row, at: now, time))
                } else if row.hasMoreTopics, shard.allows(identity(of: row), .describe, .topic, request.topic) {
                    cut.insert(team)
                }
            }
        }
        report.cutTeams = cut.filter(isWanted)
        return report
    }

    /// It lacks the groups of a token.
    private func identity(of row: ClientRow) -> ClientIdentity {
        let user = Principal.user(row.key.user)
        return ClientIdentity(user, by: user == .anonymous ? .none : .certificate, host: row.key.host, listener: "")
    }

    private func info(of row: ClientRow, at now: Instant, _ time: Timestamp) -> Admin.ClientInfo {
        func timestamp(_ instant: Instant) -> Timestamp {
            time.advanced(byMilliseconds: instant.milliseconds(since: now))
        }
        let (key, (counts, seconds)) = (row.key, row.lastMinute(at: now))
        var info = Admin.ClientInfo()
        (info.user, info.isLoginFailed, info.clientID, info.host) = (
            key.user, key.isLoginFailed, key.clientID, key.host
        )
        (info.protocolName, info.software, info.brokers) = (key.protocolName.rawValue, row.software, [shard.node.id])
        (info.connectionCount, info.lastSeenAt) = (Int32(clamping: row.connectionCount), timestamp(row.seenAt))
        info.requestsPerSecond = counts[0] / seconds
        (info.writtenBytesPerSecond, info.readBytesPerSecond) = (counts[1] / seconds, counts[2] / seconds)
        row.keepTopics { shard.image.topic($0) != nil }
        info.writtenTopics = row.writtenTopics.compactMap { shard.image.topic($0)?.name }
        info.readTopics = row.readTopics.compactMap { shard.image.topic($0)?.name }
        (info.hasMoreTopics, info.isUnknownUser) = (row.hasMoreTopics, key.isUnknownUser)
        info.throttle = row.throttle(at: now).map { throttle in
            .with {
                ($0.quota, $0.since) = (throttle.quota.rawValue, timestamp(throttle.since))
                $0.milliseconds = throttle.nanoseconds / 1_000_000
            }
        }
        info.refusal = row.trouble?.refusal.map { describe($0, of: row) }
        info.refusal?.lastMinuteCount = Int64(counts[3])
        return info
    }

    private func describe(_ refusal: ClientRow.Refusal, of row: ClientRow) -> Admin.ClientRefusal {
        var told = Admin.ClientRefusal()
        (told.time, told.firstTime, told.count) = (refusal.time, refusal.firstTime, refusal.count)
        (told.action, told.cause) = (refusal.action, refusal.cause.isEmpty ? "no ACL allows it" : refusal.cause)
        let parts = refusal.resource.utf8.split(
            separator: UInt8(ascii: ":"), maxSplits: 1, omittingEmptySubsequences: false
        )
        .map { String(decoding: $0, as: UTF8.self) }
        if parts.count == 2 { (told.resourceKind, told.resource) = (parts[0], parts[1]) }
        guard let missing = refusal.missing, let kind = ResourceKind(word: told.resourceKind) else { return told }
        told.missingOperation = (missing == .readMasked ? .read : missing).word
        told.cause = "no ACL lets it \(told.missingOperation) this \(kind.word)"
        // Any grant on the topic ends the refusal of its metadata, whatever the client has seemed to prepare.
        let isGuess = refusal.action == "Metadata" && missing != .create
        told.isGranted = shard.allows(identity(of: row), isGuess ? .describe : missing, kind, told.resource)
        if isGuess { told.cause = "no ACL gives it access to this topic" }
        return told
    }
}

extension SaslRefusal {
    fileprivate var cause: String {
        switch self {
        case .wrongSecret: "the password is wrong"
        case .unknownUser: "the user has no valid password for this mechanism"
        case .malformed, .wrongNonce: "the login does not follow its mechanism"
        case .otherUser: "the connection has logged in as another user before"
        case .invalidTicket, .replayedTicket: "the Kerberos ticket is not valid"
        case .clockSkew: "the client's clock is wrong"
        case .invalidToken, .unknownKey: "the token or ticket cannot be verified"
        case .wrongSignature: "the signature is wrong"
        case .wrongIssuer, .wrongAudience: "the token has the wrong issuer or audience"
        case .notYetValid, .expired: "the token or ticket has expired, or is not valid yet"
        case .unboundIdentity, .reservedName, .boundToOtherCA: "the identity is not bound to this user"
        case .metadataUnavailable, .kerberosUnavailable, .keysUnavailable: obstacle ?? ""
        }
    }
}
