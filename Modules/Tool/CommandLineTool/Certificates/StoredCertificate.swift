// SPDX-License-Identifier: Apache-2.0

package import Certificates
import ClusterSecurity
package import Foundation
import Primitives
import Text
import Transport

/// A certificate in a file.
struct StoredCertificate {
    let name: String
    let path: String
    let certificate: Certificate
    let state: CertificateState

    var holder: CertificateHolder { CertificateHolder(certificate) }

    /// `broker of cluster shop at b1.example.com, 10.0.0.1`, `client`.
    var purpose: String {
        if certificate.isAuthority { return "signs certificates" }
        let hosts = holder.hosts.isEmpty ? "" : " at \(holder.hosts.joined(separator: ", "))"
        if let node = holder.node { return "\(node.role.rawValue) of cluster \(node.cluster)\(hosts)" }
        return (certificate.isForServers ? "server" : "client") + hosts
    }
}

/// Whether a certificate is good now, and for how long.
package enum CertificateState: Equatable {
    case good(days: Int)
    /// Less than a third of its lifetime, and less than 30 days, is left.
    case endsSoon(days: Int)
    case ended
    case notYetGood
    case revoked

    package init(_ certificate: Certificate, isRevoked: Bool, at now: Date) {
        let left = certificate.notValidAfter.timeIntervalSince(now)
        let whole = certificate.notValidAfter.timeIntervalSince(certificate.notValidBefore)
        let days = max(Int((left / 86_400).rounded()), 1)
        self =
            if isRevoked { .revoked } else if left <= 0 { .ended } else if now < certificate.notValidBefore {
                .notYetGood
            } else if left < min(whole / 3, 30 * 86_400) { .endsSoon(days: days) } else { .good(days: days) }
    }

    package var isWell: Bool { if case .good = self { true } else { false } }

    /// Whether the certificate should be renewed.
    var isEnding: Bool {
        switch self {
        case .endsSoon, .ended: true
        case .good, .notYetGood, .revoked: false
        }
    }

    var word: String {
        switch self {
        case .good: "good"
        case .endsSoon: "endsSoon"
        case .ended: "ended"
        case .notYetGood: "notYetGood"
        case .revoked: "revoked"
        }
    }

    var cell: Cell {
        switch self {
        case .good(let days): Cell("valid for \(Wording.count(Int64(days), "day"))", .good)
        case .endsSoon(let days): Cell("expires in \(Wording.count(Int64(days), "day"))", .warning)
        case .ended: Cell("expired", .bad)
        case .notYetGood: Cell("not valid yet", .warning)
        case .revoked: Cell("revoked", .bad)
        }
    }
}

extension Certificate {
    var notValidBefore: Date { Date(timeIntervalSince1970: Double(startsAt.rawValue) / 1_000) }
    var notValidAfter: Date { Date(timeIntervalSince1970: Double(endsAt.rawValue) / 1_000) }
}

extension Date {
    /// `2027-12-24`.
    var day: String { String(TimeText.format(timestamp).prefix(10)) }
    var timestamp: Timestamp { Timestamp(Int64(timeIntervalSince1970 * 1000)) }
}
