// SPDX-License-Identifier: Apache-2.0

import Foundation
import SwiftASN1
import X509

/// The certificates that an authority has revoked (RFC 5280, section 5).
struct RevocationList {
    static let discriminator = "X509 CRL"

    /// Each a sequence of a serial number and the time when it was revoked.
    private var entries: [ASN1Node] = []

    init() {}

    init(pem: String) throws {
        let list = try DER.parse(PEMDocument(pemString: pem).derBytes)
        guard let signed = list.children.first else { return }
        // The entries are the sequence that follows the times. It is absent if nothing is revoked.
        let behindTimes = signed.children.drop { !$0.isTime }.drop { $0.isTime }
        if let entries = behindTimes.first, entries.identifier == .sequence { self.entries = entries.children }
    }

    func contains(_ certificate: Certificate) -> Bool {
        entries.contains { entry in
            (try? entry.children.first.map { try ArraySlice<UInt8>(derEncoded: $0) }) == certificate.serialNumber.bytes
        }
    }

    mutating func add(_ certificate: Certificate, at now: Date) throws {
        var serializer = DER.Serializer()
        try serializer.appendConstructedNode(identifier: .sequence) { entry in
            try entry.serialize(certificate.serialNumber.bytes)
            try entry.serialize(now)
        }
        entries.append(try DER.parse(serializer.serializedBytes))
    }

    /// The signed list. It stays valid as long as the authority, because an expired list would fail every connection.
    func pem(signedBy authority: CertificateAuthority, at now: Date) throws -> String {
        var signed = DER.Serializer()
        try signed.appendConstructedNode(identifier: .sequence) { list in
            try list.serialize(1)  // Version 2.
            try list.serializeAlgorithm()
            try list.serialize(authority.certificate.subject)
            try list.serialize(now)
            try list.serialize(authority.certificate.notValidAfter)
            if !entries.isEmpty {
                list.appendConstructedNode(identifier: .sequence) { for entry in entries { $0.serialize(entry) } }
            }
            try list.serialize(explicitlyTaggedWithTagNumber: 0, tagClass: .contextSpecific) { tagged in
                try tagged.serializeSequenceOf(extensions(authority, now))
            }
        }
        let signature = try authority.key.sign(bytes: signed.serializedBytes, signatureAlgorithm: .ecdsaWithSHA256)
        var whole = DER.Serializer()
        try whole.appendConstructedNode(identifier: .sequence) { list in
            list.serializeRawBytes(signed.serializedBytes)
            try list.serializeAlgorithm()
            try list.serialize(ASN1BitString(bytes: signature.rawRepresentation[...]))
        }
        return PEMDocument(type: Self.discriminator, derBytes: whole.serializedBytes).pemString + "\n"
    }

    private func extensions(_ authority: CertificateAuthority, _ now: Date) throws -> [Certificate.Extension] {
        let issuer = try authority.certificate.extensions.subjectKeyIdentifier?.keyIdentifier
        // Each list needs a higher number than the one before. The time gives that without a stored counter.
        var number = DER.Serializer()
        try number.serialize(Int64(now.timeIntervalSince1970))
        return [
            try AuthorityKeyIdentifier(keyIdentifier: issuer).makeCertificateExtension(),
            Certificate.Extension(oid: [2, 5, 29, 20], critical: false, value: number.serializedBytes[...]),
        ]
    }
}

extension ASN1Node {
    fileprivate var children: [ASN1Node] {
        if case .constructed(let nodes) = content { Array(nodes) } else { [] }
    }

    fileprivate var isTime: Bool { identifier == .utcTime || identifier == .generalizedTime }
}

extension DER.Serializer {
    /// ecdsa-with-SHA256 (RFC 5758).
    fileprivate mutating func serializeAlgorithm() throws {
        try appendConstructedNode(identifier: .sequence) {
            try $0.serialize([1, 2, 840, 10045, 4, 3, 2] as ASN1ObjectIdentifier)
        }
    }

    /// The shorter form up to 2049, the longer one from 2050, as RFC 5280 demands.
    fileprivate mutating func serialize(_ date: Date) throws {
        var calendar = Calendar(identifier: .gregorian)
        calendar.timeZone = .gmt
        let parts = calendar.dateComponents([.year, .month, .day, .hour, .minute, .second], from: date)
        let (year, month, day) = (parts.year ?? 0, parts.month ?? 0, parts.day ?? 0)
        let (hours, minutes, seconds) = (parts.hour ?? 0, parts.minute ?? 0, parts.second ?? 0)
        if year < 2050 {
            try serialize(
                UTCTime(year: year, month: month, day: day, hours: hours, minutes: minutes, seconds: seconds))
        } else {
            try serialize(
                GeneralizedTime(
                    year: year, month: month, day: day, hours: hours, minutes: minutes, seconds: seconds,
                    fractionalSeconds: 0))
        }
    }
}
