// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
internal import FoundationEssentials
internal import Metadata
public import Settings
internal import Synchronization
internal import Transport

/// A node's copy of the safeguards that its cluster requires and of the certificates that it has revoked.
///
/// A node needs both before it opens a port, but a controller has no metadata until a quorum has formed, and a broker
/// or a portal none until it has connected.
/// - SeeAlso: docs/contributing/decisions/0048-remembered-security.md
public final class SecurityMemory: Sendable {
    /// The file, as JSON. A node of a plaintext cluster has none.
    private struct Contents: Codable, Equatable {
        var required: [Safeguard] = []
        var revoked: [CertificateID] = []
    }

    private struct State {
        var contents: Contents
        var isSaved = true
        /// The number of revocations in the last image that was followed.
        var followedCount = 0
    }

    private let path: String
    private let role: ClientIdentity.NodeRole
    private let own: Set<Safeguard>
    private let log: EventLog
    private let state: Mutex<State>

    /// Reads the file, and makes the process refuse its revoked certificates. It changes nothing on the disk.
    ///
    /// - Throws: `MissingSafeguards`, `UnreadableSecurityMemory`.
    public init(
        in dataDirectory: String, of role: ClientIdentity.NodeRole, _ settings: BrokerSettings, log: EventLog
    ) throws {
        let (path, own) = (dataDirectory + "/security.json", settings.safeguards(of: role))
        var contents = Contents()
        if FileManager.default.fileExists(atPath: path) {
            do {
                contents = try JSONDecoder().decode(Contents.self, from: Data(contentsOf: URL(filePath: path)))
            } catch { throw UnreadableSecurityMemory(path: path) }
        }
        let missing = contents.required.filter { !own.contains($0) }
        guard missing.isEmpty else { throw MissingSafeguards(missing, rememberedIn: path) }
        ClusterRevocations.add(contents.revoked)
        self.path = path
        self.role = role
        self.own = own
        self.log = log
        state = Mutex(State(contents: contents))
    }

    /// Why this node may not serve a cluster with that metadata; nil if it may.
    public func refusal(by security: SecurityImage) -> MissingSafeguards? {
        let missing = security.floor(of: role).required.subtracting(own)
        return missing.isEmpty ? nil : MissingSafeguards(missing.ordered)
    }

    /// Takes over what the metadata says. It writes to the disk only if that has changed.
    ///
    /// - Parameter isCurrent: Whether the node has caught up. An older floor may have been raised or lowered since,
    ///   while a revocation holds for ever.
    public func follow(_ security: SecurityImage, isCurrent: Bool) {
        let count = security.revocationCount
        let isNew = state.withLock { exchange(&$0.followedCount, with: count) } != count
        follow(
            required: isCurrent ? security.floor(of: role).required : nil,
            revoked: isNew ? security.revokedCertificates().map(\.id) : [])
    }

    /// - Parameters:
    ///   - required: Nil if it is not known. The node remembers those that it has itself.
    ///   - revoked: They are added to the known ones.
    public func follow(required: Set<Safeguard>?, revoked: [CertificateID]) {
        state.withLock { state in
            var contents = state.contents
            if let required { contents.required = required.intersection(own).ordered }
            if !revoked.isEmpty {
                ClusterRevocations.add(revoked)
                contents.revoked = Set(contents.revoked + revoked).sorted()
            }
            guard contents != state.contents || !state.isSaved else { return }
            if contents.required != state.contents.required {
                let names = contents.required.map(\.rawValue).joined(separator: ", ")
                log.notice("the safeguards that this node needs to start: \(names.isEmpty ? "none" : names)")
            }
            (state.contents, state.isSaved) = (contents, save(contents))
        }
    }

    private func save(_ contents: Contents) -> Bool {
        do {
            let encoder = JSONEncoder()
            encoder.outputFormatting = .sortedKeys
            try encoder.encode(contents).write(to: URL(filePath: path), options: .atomic)
            return true
        } catch {
            log.error("the cluster's safeguards and revocations cannot be saved: \(error)", limitedBy: "security.json")
            return false
        }
    }
}

/// A node does not start without knowing what its cluster requires.
public struct UnreadableSecurityMemory: Error, CustomStringConvertible {
    let path: String

    public var description: String {
        "\(path) cannot be read: correct its permissions, or remove it, and the node gets its contents from the cluster"
    }
}
