// SPDX-License-Identifier: Apache-2.0

package import Certificates
import ClusterSecurity
import Primitives
package import Transport

extension NodeName {
    /// The name as the URI in a certificate.
    fileprivate var uri: String { "myelin://\(cluster)/\(role.rawValue)" }
}

/// The client or node that a certificate is for.
package struct CertificateHolder: Equatable, Sendable {
    /// The certificate's common name and the name of its file.
    let name: String
    /// DNS names and numeric addresses that the holder is reached at.
    let hosts: [String]
    /// The node's cluster and role; nil for a client.
    let node: NodeName?

    package init(name: String, hosts: [String], node: NodeName?) {
        self.name = name
        self.hosts = hosts
        self.node = node
    }

    /// Whether `name` can stand in a certificate and in the name of a file as it is, without any escapes.
    static func isName(_ name: String) -> Bool {
        // 64 is the most that a common name may have (RFC 5280, appendix A).
        (1...64).contains(name.utf8.count) && name.first != "." && name.first != "-"
            && name.utf8.allSatisfy { isLetterOrDigit($0) || ".-_@".utf8.contains($0) }
    }

    /// Whether `host` is a DNS name, maybe with `*` as its first part, or a numeric address.
    package static func isHost(_ host: String) -> Bool {
        if NumericAddress.canonical(host) != nil { return true }
        var labels = host.split(separator: ".", omittingEmptySubsequences: false)
        if labels.count > 1, labels.first == "*" { labels.removeFirst() }
        return labels.allSatisfy { label in
            (1...63).contains(label.utf8.count)
                && label.utf8.allSatisfy { isLetterOrDigit($0) || $0 == UInt8(ascii: "-") || $0 == UInt8(ascii: "_") }
        }
    }

    private static func isLetterOrDigit(_ byte: UInt8) -> Bool {
        byte < 0x80 && Character(Unicode.Scalar(byte)).isLetter || (0x30...0x39).contains(byte)
    }
}

extension CertificateHolder {
    /// What a certificate says about its holder; an authority of another tool may have issued it.
    package init(_ certificate: Certificate) {
        name = certificate.subject.commonName ?? "\(certificate.subject)"
        hosts = certificate.alternativeNames.compactMap { name in
            switch name {
            case .dns(let host), .address(let host): host
            case .uri: nil
            }
        }
        node = NodeName(certificate)
    }

    var alternativeNames: [AlternativeName] {
        hosts.map { NumericAddress.canonical($0) == nil ? .dns($0) : .address($0) }
            + (node.map { [.uri($0.uri)] } ?? [])
    }
}
