// SPDX-License-Identifier: Apache-2.0

import Certificates
import Foundation
import Primitives
import Text

/// A folder with an authority and the certificates that it issued: `ca.pem`, `ca.key`, `ca.crl`, and `NAME.pem` for
/// each holder. `replaced/NAME/` has a holder's former certificates, so that they can be revoked.
struct CertificateFolder {
    /// The authority's name, which no holder may use.
    static let authorityName = "ca"

    let path: String

    private var keyPath: String { path + "/ca.key" }
    private var revocationPath: String { path + "/ca.crl" }

    /// Whether the folder can sign.
    var hasKey: Bool { FileManager.default.fileExists(atPath: keyPath) }

    var hasAuthority: Bool { hasKey && FileManager.default.fileExists(atPath: certificatePath(Self.authorityName)) }

    /// False if the folder has no authority, or shares that of another folder.
    var ownsAuthority: Bool {
        hasKey && (try? FileManager.default.destinationOfSymbolicLink(atPath: revocationPath)) == nil
    }

    /// Has the authority that this one replaces, for as long as both are trusted.
    var former: CertificateFolder {
        CertificateFolder(path: parentFolder(of: Self.target(of: revocationPath)) + "/former")
    }

    /// Links to the files of another folder's authority. Copies would let the two revocation lists drift apart.
    ///
    /// - Parameter other: Relative to this folder.
    func shareAuthority(of other: String) throws {
        try FileManager.default.createDirectory(
            atPath: path, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
        for name in ["ca.crl", "ca.pem", "ca.key"] {
            unlink("\(path)/\(name)")
            try FileManager.default.createSymbolicLink(
                atPath: "\(path)/\(name)", withDestinationPath: "\(other)/\(name)")
        }
    }

    private static func target(of path: String) -> String { URL(filePath: path).resolvingSymlinksInPath().path }

    func certificatePath(_ name: String) -> String { "\(path)/\(name).pem" }

    /// Names of all holders and of the authority, sorted.
    func names() throws -> [String] {
        guard FileManager.default.fileExists(atPath: path) else { return [] }
        return try FileManager.default.contentsOfDirectory(atPath: path).filter { $0.hasSuffix(".pem") }
            .map { String($0.dropLast(4)) }.sorted()
    }

    private static func pem(at path: String) throws -> String {
        SavedText.decodeASCII([UInt8](try Data(contentsOf: URL(filePath: path))))
    }

    /// The certificates in a file: first that of the holder, then those above it.
    static func certificates(at path: String) throws -> [Certificate] {
        do {
            let certificates = try Certificate.all(in: pem(at: path))
            guard !certificates.isEmpty else { throw Failure("it holds no certificate") }
            return certificates
        } catch {
            throw Failure("\(path) cannot be read: \((error as? Failure)?.message ?? reason(error))")
        }
    }

    /// - Parameter name: That of a holder, `ca`, or the path of a file anywhere.
    func certificate(_ name: String) throws -> StoredCertificate {
        let path = name.contains("/") ? name : certificatePath(name)
        guard FileManager.default.fileExists(atPath: path) else {
            let nearest = Spelling.nearest(to: name, among: try names())
            throw Failure(
                "there is no \(path)",
                advice: (nearest.map { ["Did you mean '\($0)'?"] } ?? [])
                    + ["To list them: myelin certs show --dir \(self.path)"])
        }
        let certificate = try Self.certificates(at: path)[0]
        let state = CertificateState(certificate, isRevoked: try revocations().contains(certificate), at: Date())
        return StoredCertificate(name: name, path: path, certificate: certificate, state: state)
    }

    /// Writes a new key and certificate, replacing any existing ones.
    func issue(to holder: CertificateHolder, days: Int, as name: String? = nil) throws {
        let authority = try authority()
        let now = Date()
        guard now < authority.certificate.notValidAfter else {
            throw Failure(
                "the authority in \(path) ended on \(authority.certificate.notValidAfter.day)",
                advice: ["Renew it: myelin certs renew ca --dir \(path)"])
        }
        let name = name ?? holder.name
        // A file that cannot be read is what a renewal repairs.
        if let former = try? Self.certificates(at: certificatePath(name))[0] {
            try WholeFile.write(former.pem, to: "\(path)/replaced/\(name)/\(former.serialNumber).pem")
        }
        try WholeFile.write(authority.issue(to: holder, days: days, at: now), to: certificatePath(name))
    }

    /// The former certificates of a holder that have not expired.
    func replaced(_ name: String) throws -> [StoredCertificate] {
        let folder = CertificateFolder(path: "\(path)/replaced/\(name)")
        return try folder.names().map { try certificate(folder.certificatePath($0)) }
            .filter { Date() < $0.certificate.notValidAfter }
    }

    func authority() throws -> CertificateAuthority {
        let certificatePath = certificatePath(Self.authorityName)
        for path in [certificatePath, keyPath] where !FileManager.default.fileExists(atPath: path) {
            throw Failure(
                "there is no \(path), and certificates are signed with it",
                advice: ["Make an authority: myelin certs init --dir \(self.path)", "Or name its folder: --dir"])
        }
        do {
            let key = try PrivateKey(pem: Self.pem(at: keyPath))
            let certificates = try Self.certificates(at: certificatePath)
            guard key.belongs(to: certificates[0]) else {
                throw Failure("\(keyPath) is not the key of \(certificatePath)")
            }
            return CertificateAuthority(certificates: certificates, key: key)
        } catch let error where !(error is Failure) {
            throw Failure("\(keyPath) cannot be read: \(reason(error))")
        }
    }

    /// Writes certificate, key and the list of revoked certificates.
    func save(_ authority: CertificateAuthority, at now: Date) throws {
        try WholeFile.write(authority.key.pem, to: Self.target(of: keyPath))
        // Every client needs the authority's certificate, so it is world-readable.
        try WholeFile.write(
            authority.certificates.pem, to: Self.target(of: certificatePath(Self.authorityName)), mode: 0o644)
        try save(revocations(), signedBy: authority, at: now)
    }

    func revocations() throws -> RevocationList {
        guard FileManager.default.fileExists(atPath: revocationPath) else { return RevocationList() }
        do {
            return try RevocationList(pem: Self.pem(at: revocationPath))
        } catch {
            throw Failure("\(revocationPath) cannot be read: \(reason(error))")
        }
    }

    func save(_ revocations: RevocationList, signedBy authority: CertificateAuthority, at now: Date) throws {
        var signers = [authority]
        // A list holds only for the certificates of the authority that has signed it.
        if former.hasAuthority, case let old = try former.authority(),
            authority.certificates.dropFirst().contains(where: { $0.subject == old.certificate.subject })
        {
            signers.append(old)
        }
        let lists = try signers.map {
            try revocations.pem(signedBy: $0.certificate, key: $0.key, at: now.beforeSlowClocks)
        }
        try WholeFile.write(lists.joined(), to: Self.target(of: revocationPath), mode: 0o644)
    }
}
