// SPDX-License-Identifier: Apache-2.0

extension ExternalIdentity {
    /// Why no client could ever prove an identity, or why it cannot be stored.
    public enum Problem: Error, Hashable, Sendable, Codable, CustomStringConvertible {
        case noSubject
        case noIssuer(Kind)
        case tooLong
        case controlCharacter
        case notDistinguishedName(String)
        case nodeCertificate
        case noRealm
        case kerberosIssuer

        public var description: String {
            switch self {
            case .noSubject: "an identity needs a subject"
            case .noIssuer(.certificate): "a certificate needs the name of a CA in its chain, such as CN=Shop CA,O=Shop"
            case .noIssuer: "a token needs its issuer, which is the value of its iss claim"
            case .tooLong: "an issuer and a subject can have at most \(ExternalIdentity.byteCountMax) bytes each"
            case .controlCharacter: "an identity cannot contain control characters or invisible characters"
            case .notDistinguishedName(let text):
                "'\(text)' is not a name such as CN=billing,O=Shop: write it as "
                    + "'openssl x509 -noout -subject -issuer -nameopt RFC2253' prints it"
            case .nodeCertificate: "the certificate of a node cannot be bound"
            case .noRealm: "a Kerberos principal needs its realm, as in billing@EXAMPLE.COM"
            case .kerberosIssuer: "a Kerberos principal has no issuer, because it includes its realm"
            }
        }
    }

    public static let byteCountMax = 512

    /// Reads an identity that a person has typed. It removes spaces around the texts and between the parts of a
    /// distinguished name.
    public init(checking kind: Kind, issuer: String = "", subject: String) throws(Problem) {
        self.init(kind, issuer: String(Self.trimmed(issuer[...])), subject: String(Self.trimmed(subject[...])))
        guard !self.subject.isEmpty else { throw .noSubject }
        guard kind == .kerberos || !self.issuer.isEmpty else { throw .noIssuer(kind) }
        for text in [self.issuer, self.subject] {
            guard text.utf8.count <= Self.byteCountMax else { throw .tooLong }
            guard text.unicodeScalars.allSatisfy(Self.isVisible) else { throw .controlCharacter }
        }
        switch kind {
        case .token: break
        case .certificate:
            guard !self.subject.hasPrefix("myelin://") else { throw .nodeCertificate }
            if !Self.isTrustDomain(self.issuer) { self.issuer = try Self.distinguishedName(self.issuer) }
            if !hasURI { self.subject = try Self.distinguishedName(self.subject) }
        case .kerberos:
            guard self.issuer.isEmpty else { throw .kerberosIssuer }
            guard self.subject.dropFirst().dropLast().contains("@") else { throw .noRealm }
        }
    }

    /// Whether the subject is a certificate's URI name, such as a SPIFFE id.
    public var hasURI: Bool { kind == .certificate && subject.first { $0 == ":" || $0 == "=" } == ":" }

    /// Whether `uri` is the id of a SPIFFE trust domain, such as `spiffe://example.com`.
    public static func isTrustDomain(_ uri: String) -> Bool {
        let scheme = "spiffe://"
        let domain = uri.utf8.dropFirst(scheme.utf8.count)
        return uri.hasPrefix(scheme) && !domain.isEmpty
            && domain.allSatisfy("abcdefghijklmnopqrstuvwxyz0123456789.-_".utf8.contains)
    }

    private static func isVisible(_ scalar: Unicode.Scalar) -> Bool {
        scalar.properties.generalCategory != .control && !scalar.properties.isDefaultIgnorableCodePoint
    }

    /// Keeps an escaped space at the end, and drops a byte order mark.
    private static func trimmed(_ text: Substring) -> Substring {
        var text = text.drop { $0.isWhitespace || $0 == "\u{feff}" }
        while text.last?.isWhitespace == true, text.dropLast().last != "\\" { text.removeLast() }
        return text
    }

    private static func distinguishedName(_ text: String) throws(Problem) -> String {
        var parts = [""]
        var isEscaped = false
        for character in text {
            if character == ",", !isEscaped { parts.append("") } else { parts[parts.count - 1].append(character) }
            isEscaped = character == "\\" && !isEscaped
        }
        return try parts.map { part throws(Problem) in
            let sides = part.split(separator: "=", maxSplits: 1).map(trimmed)
            guard sides.count == 2, !sides[0].isEmpty,
                sides[0].allSatisfy({ $0.isLetter || $0.isNumber || $0 == "." })
            else { throw .notDistinguishedName(text) }
            let type = attributeTypes.first { $0.lowercased() == sides[0].lowercased() } ?? String(sides[0])
            return "\(type)=\(sides[1])"
        }.joined(separator: ",")
    }

    /// The common ones, as OpenSSL spells them.
    private static let attributeTypes = [
        "CN", "OU", "O", "L", "ST", "C", "DC", "UID", "emailAddress", "serialNumber", "street",
    ]
}

extension ExternalIdentity: CustomStringConvertible {
    /// As in `token 'billing' of https://login.example.com`.
    public var description: String {
        kind == .kerberos ? "Kerberos principal '\(subject)'" : "\(kind.rawValue) '\(subject)' of \(issuer)"
    }
}
