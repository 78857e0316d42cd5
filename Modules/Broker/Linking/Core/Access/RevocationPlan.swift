// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import ClusterSecurity
internal import Metadata
internal import Primitives

/// Which of the source's revocations a link copies.
///
/// A revocation cannot be undone. So the link leaves one to the operator if it would cut off a node of this cluster.
package struct RevocationPlan {
    package private(set) var copies: [RevokedCertificate] = []

    /// - Parameters:
    ///   - missing: What the source has revoked, and this cluster has not.
    ///   - nodes: The reports of this cluster's processes.
    package init(for missing: [RevokedCertificate], besides nodes: [Admin.NodeReport], in round: inout LinkRound) {
        for certificate in missing {
            guard let node = nodes.first(where: { $0.material.contains(where: certificate.mayBe) }) else {
                copies.append(certificate)
                continue
            }
            round.lacks(
                certificate.findingName, "\(certificate.told), on which a \(node.role) of this cluster depends",
                remedy: "Replace it on this cluster's nodes, and the link copies the revocation.")
        }
    }

    func reportChanges(in round: inout LinkRound) {
        for certificate in copies {
            round.lags(certificate.findingName, "\(certificate.told), and this cluster has not")
        }
    }
}

extension RevokedCertificate {
    package init(_ revocation: Admin.Revocation) {
        self.init(
            CertificateID(issuer: revocation.issuer, serialNumber: revocation.serialNumber),
            subject: revocation.subject, revokedAt: revocation.revokedAt)
    }

    var findingName: String { "certificate:\(id.serialNumber.lowercased())" }

    var told: String { "the source has revoked a certificate of '\(subject)'" }

    /// A node of release 0.6.0 tells only the subject.
    fileprivate func mayBe(_ material: Admin.NodeMaterial) -> Bool {
        material.serialNumber.isEmpty
            ? material.kind != "revocations" && material.subject == subject
            : CertificateID(issuer: material.issuer, serialNumber: material.serialNumber) == id
    }
}
