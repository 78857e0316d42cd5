// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import NodeRuntime
internal import Settings
internal import Synchronization
internal import Transport

/// Why a caller gets no metrics.
enum MetricsRefusal: Error {
    /// The caller gave no proof of its identity, or a wrong one.
    case unproved
    case denied(Principal)
    case unchecked(LoginFault)
}

/// Decides which callers may read a node's metrics.
///
/// With `myelin.admin.tls`, a caller needs Describe on the cluster. Without it every caller reads them, because a
/// password would travel unencrypted.
/// - SeeAlso: docs/guides/security.md
final class MetricsAccess: Sendable {
    enum Standing {
        /// The caller reads the metrics only because every caller may.
        case unknown
        /// The caller has proved its identity and its right, or the port can be reached only from this machine.
        case trusted
    }

    /// A check can cost milliseconds of hashing, or calls to the cluster. A few scrapers need no more at once.
    private static let checkCountMax = 16

    private let node: any ObservedNode
    private let demandsLogin: Bool
    private let hasGuests: Bool
    private let mapping: PrincipalMapping
    /// The standing of a caller that has proved nothing.
    private let strangers: Standing
    private let checkCount = Atomic(0)

    init(to node: some ObservedNode, host: String, _ settings: BrokerSettings) {
        self.node = node
        demandsLogin = settings[.adminEncrypted]
        hasGuests = settings.enforcesAccess && settings.accessPolicy?.hasGuests == true
        mapping = settings.principalMapping
        strangers = NetworkAddress(host: host, port: 0).isLoopback ? .trusted : .unknown
    }

    /// The metrics that the caller may read. A guest on another machine gets no series that names what a team owns.
    func metricsText(for request: HTTPRequest) async throws(MetricsRefusal) -> String {
        let text = await node.metricsText(isTrusted: try await admit(request) == .trusted)
        guard hasGuests, !demandsLogin, !ClientIdentity.isLoopback(request.host) else { return text }
        let image: SecurityImage?
        do { image = try await node.authorizer()?.image } catch { throw .unchecked(error) }
        return text.split(separator: "\n").filter { image?.isTeams(series: $0) != true }.map { $0 + "\n" }.joined()
    }

    private func admit(_ request: HTTPRequest) async throws(MetricsRefusal) -> Standing {
        guard demandsLogin else { return strangers }
        let checked: (authorizer: Authorizer, client: ClientIdentity?)?
        do { checked = try await check(request) } catch { throw .unchecked(error) }
        guard let (authorizer, client) = checked else { return strangers }
        guard let client else { throw .unproved }
        guard authorizer.allows(client, .describe) else {
            throw client.principal == .anonymous ? .unproved : .denied(client.principal)
        }
        // A rehearsal of the rules, or a cluster without any, allows more than it grants to this caller.
        let strict = Authorizer(AccessPolicy(superUsers: authorizer.policy.superUsers), authorizer.image)
        return client.proof != .none && strict.allows(client, .describe) ? .trusted : strangers
    }

    /// The access rules and the caller, who is nil if its proof is wrong. Nil if the cluster allows everything.
    private func check(
        _ request: HTTPRequest
    ) async throws(LoginFault) -> (authorizer: Authorizer, client: ClientIdentity?)? {
        defer { checkCount.subtract(1, ordering: .relaxed) }
        guard checkCount.add(1, ordering: .relaxed).newValue <= Self.checkCountMax else { throw .busy }
        guard let authorizer = try await node.authorizer() else { return nil }
        let resolver = IdentityResolver(authorizer.policy, authorizer.image)
        return (authorizer, try await request.client(mapping: mapping, resolver: { resolver }, verify: node.user))
    }
}

extension SecurityImage {
    /// Whether a line of metrics names a team, or one of its topics, groups or applications.
    fileprivate func isTeams(series line: Substring) -> Bool {
        line.split { $0 == "{" || $0 == "," }.contains { label in
            let parts = label.split(separator: "\"", maxSplits: 2)
            guard parts.count > 1 else { return false }
            let value = String(parts[1])
            return switch parts[0] {
            case "topic=": isReserved(.topic, value)
            case "tenant=": isReserved(.topic, value + ".")
            case "group=", "user=": isReserved(.group, value)
            default: false
            }
        }
    }
}
