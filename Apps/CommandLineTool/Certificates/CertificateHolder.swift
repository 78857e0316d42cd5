// SPDX-License-Identifier: Apache-2.0

import ClusterSecurity
import Foundation
import SwiftASN1
import Transport
import X509

extension NodeName {
    /// The name as the URI in a certificate.
    fileprivate var uri: String { "myelin://\(cluster)/\(role.rawValue)" }
}

/// The client or node that a certificate is for.
struct CertificateHolder: Equatable, Sendable {
    /// The certificate's common name and the name of its file.
    let name: String
    /// DNS names and numeric addresses that the holder is reached at.
    let hosts: [String]
    /// The node's cluster and role; nil for a client.
    let node: NodeName?

    /// Whether `name` can stand in a certificate and in the name of a file as it is, without any escapes.
    static func isName(_ name: String) -> Bool {
        // 64 is the most that a common name may have (RFC 5280, appendix A).
        (1...64).contains(name.utf8.count) && name.first != "." && name.first != "-"
            && name.utf8.allSatisfy { isLetterOrDigit($0) || ".-_@".utf8.contains($0) }
    }

    /// Whether `host` is a DNS name, maybe with `*` as its first part, or a numeric address.
    static func isHost(_ host: String) -> Bool {
        if addressBytes(of: host) != nil { return true }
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
    init(_ certificate: Certificate) {
        let commonName = certificate.subject.lazy.flatMap { $0 }.first { $0.type == .RDNAttributeType.commonName }
        name = commonName.flatMap { String($0.value) } ?? "\(certificate.subject)"
        let names = (try? certificate.extensions.subjectAlternativeNames).map { Array($0) } ?? []
        hosts = names.compactMap { name in
            switch name {
            case .dnsName(let host): host
            case .ipAddress(let address): Self.addressText(of: address.bytes)
            default: nil
            }
        }
        node =
            names.lazy.compactMap { name in
                if case .uniformResourceIdentifier(let uri) = name { NodeName(uri: uri) } else { nil }
            }.first
    }

    var alternativeNames: [GeneralName] {
        let hosts = hosts.map { host -> GeneralName in
            Self.addressBytes(of: host).map { .ipAddress(ASN1OctetString(contentBytes: $0[...])) } ?? .dnsName(host)
        }
        return hosts + (node.map { [.uniformResourceIdentifier($0.uri)] } ?? [])
    }

    private static func addressBytes(of host: String) -> [UInt8]? {
        var (v4, v6) = (in_addr(), in6_addr())
        if inet_pton(AF_INET, host, &v4) == 1 { return withUnsafeBytes(of: v4) { Array($0) } }
        if inet_pton(AF_INET6, host, &v6) == 1 { return withUnsafeBytes(of: v6) { Array($0) } }
        return nil
    }

    private static func addressText(of bytes: ArraySlice<UInt8>) -> String? {
        guard bytes.count == 4 || bytes.count == 16 else { return nil }
        var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
        inet_ntop(bytes.count == 4 ? AF_INET : AF_INET6, Array(bytes), &text, socklen_t(text.count))
        return String(decoding: text.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
    }
}
