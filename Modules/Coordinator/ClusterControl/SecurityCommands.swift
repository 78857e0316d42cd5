// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import Metadata
public import Primitives
internal import Settings

public enum SecurityRefusal: Error, Hashable, Sendable, Codable, CustomStringConvertible {
    case invalidCertificate
    case tooManyRevocations(countMax: Int)

    public var description: String {
        switch self {
        case .invalidCertificate:
            "a certificate needs an issuer of 1 to \(RevokeCertificates.issuerByteCountMax) bytes, and a serial number "
                + "of 1 to \(RevokeCertificates.serialByteCountMax) bytes with two hexadecimal digits for each"
        case .tooManyRevocations(let countMax):
            "a cluster stores at most \(countMax) revocations: use a revocation list in myelin.ssl.crl.location"
        }
    }
}

/// Lets nodes start without safeguards. It is the only way in which a floor goes down.
public struct LowerSecurity: ControllerCommand {
    public static var name: String { "LowerSecurity" }

    public var safeguards: [Safeguard]
    /// Lets the cluster require them again, as soon as all nodes have them.
    public var undo: Bool
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(_ safeguards: [Safeguard], undo: Bool = false, validateOnly: Bool = false) {
        (self.safeguards, self.undo, self.validateOnly) = (safeguards, undo, validateOnly)
    }

    public typealias Outcome = Result<Done, SecurityRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let records = [ClientIdentity.NodeRole.broker, .controller].compactMap { role -> MetadataRecord? in
            let floor = state.image.security.floor(of: role)
            var next = floor
            if undo {
                next.lowered.subtract(safeguards)
            } else {
                next.lowered.formUnion(floor.required.intersection(safeguards))
                next.required.subtract(safeguards)
            }
            return next == floor ? nil : .security(.floorSet(next, of: role))
        }
        return Decision(.success(Done()), records: validateOnly ? [] : records)
    }
}

/// Revokes all of some certificates, or none. One that is revoked already stays as it is.
public struct RevokeCertificates: ControllerCommand {
    public static var name: String { "RevokeCertificates" }
    /// With these limits, all revocations of a cluster fit into one RPC message.
    public static let countMax = 5_000
    static let issuerByteCountMax = 512
    /// RFC 5280 allows 20, and some authorities exceed that.
    static let serialByteCountMax = 32
    private static let subjectByteCountMax = 128

    public var certificates: [RevokedCertificate]
    /// Returns the outcome without writing anything.
    public var validateOnly: Bool

    public init(_ certificates: [RevokedCertificate], validateOnly: Bool = false) {
        (self.certificates, self.validateOnly) = (certificates, validateOnly)
    }

    public typealias Outcome = Result<Done, SecurityRefusal>

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        guard certificates.allSatisfy({ Self.isValid($0.id) }) else { return Decision(.failure(.invalidCertificate)) }
        var (security, records) = (state.image.security, [MetadataRecord]())
        for var certificate in certificates where !security.hasRevoked(certificate.id) {
            guard security.revocationCount < Self.countMax else {
                return Decision(.failure(.tooManyRevocations(countMax: Self.countMax)))
            }
            certificate.subject = String(
                decoding: certificate.subject.utf8.prefix(Self.subjectByteCountMax), as: UTF8.self)
            security.replay(.certificateRevoked(certificate))
            records.append(.security(.certificateRevoked(certificate)))
        }
        return Decision(.success(Done()), records: validateOnly ? [] : records)
    }

    /// Any other spelling of a serial number would match no certificate, and the revocation would do nothing.
    private static func isValid(_ id: CertificateID) -> Bool {
        let digits = id.serialNumber.utf8
        return (1...issuerByteCountMax).contains(id.issuer.utf8.count) && digits.count.isMultiple(of: 2)
            && (1...serialByteCountMax).contains(digits.count / 2)
            && digits.allSatisfy { "0123456789ABCDEF".utf8.contains($0) }
            && (digits.count == 2 || !id.serialNumber.hasPrefix("00"))
    }
}
