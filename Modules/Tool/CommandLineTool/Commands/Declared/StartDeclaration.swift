// SPDX-License-Identifier: Apache-2.0

import Foundation
import PortalAPI

/// Files that a standalone node applies while it starts, as `myelin apply` would.
///
/// Its errors describe themselves, with one cause on each line.
/// - SeeAlso: docs/guides/testing.md
package struct StartDeclaration: Sendable {
    /// The applications of what a node cannot create while it starts.
    package let skippedApplications: [String]
    private let declared: DeclaredState
    private let keys: KeyFolder?

    /// Reads the files, and changes nothing.
    package init(paths: [String], keyFolder: String?, features: [any DeclaredFeature.Type]) throws {
        var failures = Failures()
        let declared = failures.attempt {
            try DeclaredState(DeclaredFiles(in: .ofProcess()).documents(in: paths), features: features)
        }
        let keys = failures.attempt { try keyFolder.map(KeyFolder.init) }
        guard var declared, failures.all.isEmpty else { throw failures }
        skippedApplications = declared.skipAtStart()
        self.declared = declared
        self.keys = keys
    }

    /// False if the files have applications, and give each of them an identity.
    package var needsPasswords: Bool {
        declared.applications.isEmpty || declared.applications.contains { $0.identities.isEmpty }
    }

    /// Makes the changes, and writes the settings of the declared applications.
    ///
    /// - Parameters:
    ///   - hasRegistry: Whether the schema registry has an HTTP port.
    ///   - warn: Gets each change that waits for a person, and the warnings about masks.
    /// - Returns: The number of changes that were made.
    package func apply(at url: String, token: String, hasRegistry: Bool, warn: (String) -> Void) async throws -> Int {
        do {
            let portal = try PortalSession(url, token: token, ca: nil)
            let known = try await portal.known(of: declared, in: nil)
            let feasible = declared.withoutAbsentOwners(in: known)
                .withoutAbsent(applications: skippedApplications, in: known)
            let comparison = Comparison(
                declared: feasible, known: known, now: Date().timestamp, secretsContext: .ofProcess())
            let changes = try await portal.makeAll(portal.changes(of: comparison))
            let bound = Set(declared.applications.filter { !$0.identities.isEmpty }.map(\.name))
            _ = try await portal.found(declared.applications.map(\.name)) {
                try await keys?.provide(
                    for: $0, hasIdentity: bound.contains($0), from: portal, hasRegistry: hasRegistry)
            }
            let waiting = changes.filter { [.ask, .wait].contains($0.action) }
            for change in waiting {
                warn("\(change.place): \(change.subject) waits: \(change.notes.joined(separator: "; "))")
            }
            comparison.unmatchedMasks.forEach(warn)
            comparison.grantsWithoutMasks.forEach(warn)
            if comparison.setsMasks { warn(MaskWarning.text) }
            return changes.count - waiting.count
        } catch {
            var failures = Failures()
            failures.add(error)
            throw failures
        }
    }
}

extension PortalSession {
    /// Makes the changes in order, and independent ones together, so that they share the waits for the disk.
    fileprivate func makeAll(_ changes: [Change]) async throws -> [Change] {
        var made: [Change] = []
        while made.count < changes.count {
            let rest = changes[made.count...]
            let peers = rest.prefix { $0.batch != nil && $0.batch == rest.first?.batch }
            let batch = rest.prefix(max(1, peers.count)).indices
            let results = try await found(batch) { try await make(changes[$0]) }
            made += batch.compactMap { results[$0] }
        }
        return made
    }
}
