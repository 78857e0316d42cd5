// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// The safeguards that the cluster remembers, and its revoked certificates.
struct SecurityService: RPCSubject {
    let node: NodeHandle
    let cluster: any LocalCluster

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.securityDescribe, .cluster(.describe)) { request, _ in try await describe(request) }
        methods.on(Admin.securityLower, .cluster(.alter)) { request, _ in try await lower(request) }
        methods.on(Admin.certificateRevoke, .cluster(.alter)) { request, _ in try await revoke(request) }
    }

    private func describe(_ request: Admin.SecurityDescribeRequest) async throws -> Admin.SecurityDescribeResponse {
        // A portal takes the answer for the cluster's present floor.
        let image = try await cluster.imageOfMember()
        var response = Admin.SecurityDescribeResponse()
        response.isRemembered = true
        for role in [ClientIdentity.NodeRole.broker, .controller] {
            response.safeguards += Safeguard.allCases.filter { $0.applies(to: role) }.map {
                Admin.SafeguardInfo($0, of: role, in: image)
            }
        }
        var logins = Admin.AcceptedLogins(node.identity.settings)
        let foreign = GroupProviders(node.identity.settings).foreignPrefixes(in: image.security)
        for place in logins.issuers.indices { logins.issuers[place].foreignPrefixes = foreign }
        response.logins = logins
        if !request.omitsRevocations, request.knownRevocationCount.map({ Int($0) }) != image.security.revocationCount {
            response.revocations = image.security.revokedCertificates().map { Admin.Revocation($0) }
        }
        return response
    }

    private func lower(_ request: Admin.SecurityLowerRequest) async throws -> Admin.SecurityLowerResponse {
        try RequestLimits.requireSome(request.safeguards, "safeguard")
        let safeguards = try request.safeguards.map { name in
            if let known = Safeguard(rawValue: name) { return known }
            throw RPCError(
                .invalidRequest, "'\(name)' is not a safeguard",
                remedy: "There are \(Safeguard.allCases.map(\.rawValue).joined(separator: ", ")).")
        }
        try await run(LowerSecurity(safeguards, undo: request.undo, validateOnly: request.validateOnly))
        return Admin.SecurityLowerResponse()
    }

    private func revoke(_ request: Admin.CertificateRevokeRequest) async throws -> Admin.CertificateRevokeResponse {
        try RequestLimits.requireSome(request.certificates, "certificate")
        let now = await node.ask { $1($0.wallClock) }
        let certificates = request.certificates.map {
            RevokedCertificate(
                CertificateID(issuer: $0.issuer, serialNumber: $0.serialNumber), subject: $0.subject, revokedAt: now)
        }
        try await run(RevokeCertificates(certificates, validateOnly: request.validateOnly))
        return Admin.CertificateRevokeResponse()
    }

    private func run(_ command: some ControllerCommand<Result<Done, SecurityRefusal>>) async throws(RPCError) {
        _ = try await cluster.imageOfMember()
        guard case .failure(let refusal) = try await node.command(command) else { return }
        throw RPCError(refusal == .invalidCertificate ? .invalidRequest : .refused, "\(refusal)")
    }
}

extension Admin.SafeguardInfo {
    fileprivate init(_ safeguard: Safeguard, of role: ClientIdentity.NodeRole, in image: MetadataImage) {
        self.init()
        let floor = image.security.floor(of: role)
        (name, self.role) = (safeguard.rawValue, role.rawValue)
        (isRequired, isLowered) = (floor.required.contains(safeguard), floor.lowered.contains(safeguard))
        guard role == .broker, !isRequired else { return }
        lackingBrokers = image.brokers().filter { !ReportedSafeguards.among($0.features).contains(safeguard) }.map(\.id)
    }
}

extension Admin.Revocation {
    fileprivate init(_ certificate: RevokedCertificate) {
        self.init()
        (issuer, serialNumber) = (certificate.id.issuer, certificate.id.serialNumber)
        (subject, revokedAt) = (certificate.subject, certificate.revokedAt)
    }
}
