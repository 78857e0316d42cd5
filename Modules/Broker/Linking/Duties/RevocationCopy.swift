// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import BrokerPorts
internal import ClusterControl
internal import ClusterSecurity
internal import KafkaClient
internal import Metadata
internal import Settings
internal import WireProtocol

/// The part of the users duty that copies the certificates which a Myelin source has revoked.
///
/// A link that copies neither users nor ACLs does not let its source decide about access here, and only names them.
struct RevocationCopy: Sendable {
    /// The source lists its revocations only when their number has changed.
    private var revoked: [RevokedCertificate] = []

    mutating func run(_ round: inout LinkRound, from source: any SourceCluster, on host: LinkHost) async throws {
        let part = [Link.Part.users, .acls].first(where: round.link.parts.contains)
        do throws(RemoteFault) {
            let request = Admin.SecurityDescribeRequest.with { $0.knownRevocationCount = Int32(revoked.count) }
            let listed = try await source.call(Admin.securityDescribe, request).revocations
            if !listed.isEmpty { revoked = listed.map(RevokedCertificate.init) }
        } catch {
            guard let part else {
                return round.notes("", "the source's revocations are not compared: \(error.message)")
            }
            return round.fails(error, needing: "Describe", for: part)
        }
        let missing = revoked.filter { !round.image.security.hasRevoked($0.id) }
        guard !missing.isEmpty else { return }
        guard part != nil else {
            for certificate in missing {
                round.notes(
                    certificate.findingName, "\(certificate.told), and this cluster has not",
                    remedy: "Let the link copy users or ACLs, or run 'myelin certs revoke-listed' here.")
            }
            return
        }
        let plan = RevocationPlan(for: missing, besides: await host.process.nodeReports(), in: &round)
        guard round.applies else { return plan.reportChanges(in: &round) }
        try await Self.revoke(plan.copies, in: &round, on: host)
    }

    private static func revoke(
        _ certificates: [RevokedCertificate], in round: inout LinkRound, on host: LinkHost
    ) async throws {
        guard !certificates.isEmpty else { return }
        switch try await host.cluster.command(RevokeCertificates(certificates)) {
        case .success:
            await host.record(
                "CertificateRevoke", certificates.map { LinkChange($0.findingName, $0.subject) }, in: &round)
        case .failure(let refusal):
            for certificate in certificates {
                round.lacks(certificate.findingName, "\(certificate.told), and this cluster cannot: \(refusal)")
            }
        }
    }
}
