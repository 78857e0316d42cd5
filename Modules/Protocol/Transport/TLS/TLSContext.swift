// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Synchronization

#if canImport(Glibc)
    import Glibc
#endif

/// The certificate and the trusted authorities for one end of TLS connections.
///
/// It checks its files for changes about once a second. New connections use the new files. Open connections continue,
/// unless the peer's certificate is revoked or expires. What it has loaded is listed in the process's `TLSInventory`.
public final class TLSContext: Sendable {
    /// An event that an operator should know about.
    public enum Event: Sendable {
        /// The files have changed and are used from now on.
        case renewed(PeerCertificate?)
        /// The files have changed but are unusable, so their previous contents stay in use until that ends.
        case notRenewed(TLSFault)
        /// A peer was refused, or broke its connection.
        case refused(host: String, TLSFault)
    }

    /// A change that the context reports to its connections.
    enum Change: Sendable {
        /// The files were reloaded, or the cluster has revoked a certificate.
        case renewed
        /// The listener is closing, so unfinished handshakes can be dropped.
        case closing
    }

    private struct State {
        var files: TLSFiles
        /// The stamps that the files had when `files` was read.
        var stamps: [FileStamp?]
        /// The last reported reason for not using newer files.
        var refusal: (stamps: [FileStamp?], fault: TLSFault)?
        var connections: [ObjectIdentifier: @Sendable (Change) -> Void] = [:]
        var watcher: Task<Void, Never>?
        /// The number of the cluster's revocations at the last look, and at the one before.
        var revocationCounts = (last: 0, before: 0)
    }

    private static let lookInterval = Duration.seconds(1)

    public let settings: TLSSettings
    /// Reports an event synchronously, on the calling thread. Callable from anywhere.
    let report: @Sendable (Event) -> Void
    private let state: Mutex<State>
    private let ticket = TLSInventory.shared.ticket()

    public init(_ settings: TLSSettings, report: @escaping @Sendable (Event) -> Void = { _ in }) throws(TLSFault) {
        self.settings = settings
        self.report = report
        let stamps = settings.stamps
        state = Mutex(State(files: try TLSFiles(reading: settings), stamps: stamps))
        let watcher = Task { [weak self] in
            while (try? await Task.sleep(for: Self.lookInterval)) != nil { self?.look() }
        }
        state.withLock { $0.watcher = watcher }
        list()
    }

    deinit {
        state.withLock { $0.watcher?.cancel() }
        TLSInventory.shared.release(ticket)
    }

    /// This end's certificate; nil if it has none.
    public var certificate: PeerCertificate? { files.certificate }

    /// The latest usable contents of the files.
    package var files: TLSFiles { state.withLock { $0.files } }

    /// Declares that peers reach the process at `host`, and look for it in this certificate. From then on, no context
    /// of the process exchanges a certificate in that file that names the host for one that does not.
    ///
    /// - Returns: Whether the certificate names the host.
    package func expect(host: String) -> Bool {
        if let path = settings.certificatePath { TLSInventory.shared.expect(host, in: path) }
        list()
        return files.names(host)
    }

    /// Declares that this certificate proves the process to other nodes. From then on, no context of the process takes
    /// changed files with which they would refuse it.
    package func expectSameNode() {
        if let node = certificate?.node { TLSInventory.shared.expect(node, by: settings) }
    }

    func makeSession(_ role: TLSRole) -> TLSSession {
        TLSSession(files, role: role, settings: settings)
    }

    /// Reads the files again while they differ from those in use. Unusable files can become usable without a change:
    /// a certificate's validity begins, or an operator corrects a file's mode.
    package func look() {
        followRevocations()
        // Take the stamps first, so that a file that changes while it is read is read again next time.
        let stamps = settings.stamps
        guard state.withLock({ $0.stamps != stamps || $0.refusal != nil }) else { return }
        defer { list() }
        do throws(TLSFault) {
            let files = try TLSFiles(reading: settings)
            try checkChange(to: files)
            state.withLock { ($0.files, $0.stamps, $0.refusal) = (files, stamps, nil) }
            report(.renewed(files.certificate))
            tell(.renewed)
        } catch {
            let reported = state.withLock { exchange(&$0.refusal, with: (stamps, error)) }
            if reported?.stamps != stamps || reported?.fault != error { report(.notRenewed(error)) }
        }
    }

    private func checkChange(to new: TLSFiles) throws(TLSFault) {
        let (old, path) = (files, settings.certificatePath ?? "")
        if let lost = hosts.first(where: { old.names($0) && !new.names($0) }) {
            throw .lacksHost(path: path, host: lost)
        }
        if let issuer = new.issuerOfList(olderThanThatOf: old) {
            throw .olderRevocationList(path: settings.revocationPath ?? "", issuer: issuer)
        }
        guard let (node, ofPeers) = TLSInventory.shared.node(of: path) else { return }
        guard new.certificate?.node == node else { throw .otherNode(path: path, node) }
        switch try TLSFiles(reading: ofPeers).refusal(asNode: node.role, ofPeers) {
        // A list that revokes the node's own certificate has to apply all the same.
        case .refusedByNodes(_, _, TLSFault.revocation)? where new.certificate == old.certificate: break
        case let fault?: throw fault
        case nil: break
        }
    }

    private var hosts: [String] { TLSInventory.shared.hosts(of: settings.certificatePath) }

    private func list() {
        let hosts = hosts
        state.withLock { state in
            var material = state.files.material
            if !material.isEmpty {
                material[0].refusal = state.refusal?.fault.description
                material[0].missingHosts = hosts.filter { !state.files.names($0) }
            }
            TLSInventory.shared.enter(material, as: ticket)
        }
    }

    /// Acts one look after the change, so that a caller that revokes its own certificate still gets the answer.
    private func followRevocations() {
        let count = ClusterRevocations.count
        let counts = state.withLock { state in
            defer { state.revocationCounts = (count, state.revocationCounts.last) }
            return state.revocationCounts
        }
        if counts.last != counts.before { tell(.renewed) }
    }

    // MARK: Connections

    /// Has `tell` called for each change, until `forget`.
    func remember(_ connection: ObjectIdentifier, _ tell: @escaping @Sendable (Change) -> Void) {
        state.withLock { $0.connections[connection] = tell }
    }

    func forget(_ connection: ObjectIdentifier) {
        state.withLock { _ = $0.connections.removeValue(forKey: connection) }
    }

    /// Cuts connections whose handshake is not complete.
    func endHandshakes() { tell(.closing) }

    private func tell(_ change: Change) {
        for tell in state.withLock({ Array($0.connections.values) }) { tell(change) }
    }

    /// Whether the peer's certificate has been revoked since the session began.
    func hasRevokedPeer(of session: TLSSession) -> Bool {
        if session.isRevokedByCluster { return true }
        let files = files
        return settings.revocationPath != nil && session.files !== files && session.isRevoked(by: files)
    }
}

/// The file attributes that show whether a file has changed.
private struct FileStamp: Equatable {
    let inode: UInt64
    let byteCount: Int64
    let seconds: Int
    let nanoseconds: Int

    /// nil when there is no file.
    init?(path: String) {
        var facts = stat()
        guard unsafe stat(path, &facts) == 0 else { return nil }
        inode = UInt64(facts.st_ino)
        byteCount = Int64(facts.st_size)
        seconds = facts.st_mtim.tv_sec
        nanoseconds = facts.st_mtim.tv_nsec
    }
}

extension TLSSettings {
    fileprivate var stamps: [FileStamp?] {
        [certificatePath, keyPath, trustPath, revocationPath].map { $0.flatMap { FileStamp(path: $0) } }
    }
}
