// SPDX-License-Identifier: Apache-2.0

internal import Settings
package import Tenancy

extension UncheckedArchive: Provisionable {
    /// Gives an archive without an origin that origin, and the protection that its topic had.
    package func apply(to environment: ClusterEnvironment) async throws {
        guard let own = try await environment.protection.ownSettings(of: retirement.archive),
            own[CopyOrigin.settingName] == nil
        else { return }
        let archive = TopicArchive(of: retirement, in: environment)
        var wanted = Protection(settings: own).joined(with: retirement.entry?.protection ?? Protection())
        if retirement.archivedRecordCount != nil {
            wanted = wanted.joined(with: Protection(settings: try await archive.manifest().settings))
        }
        let settings = wanted.settings.merging([CopyOrigin.settingName: archive.edge.description]) { $1 }
        if let reason = try await environment.protection.add([(retirement.archive, settings)])[retirement.archive] {
            throw ProtectionRefusal(topic: retirement.archive, reason: reason, topicCount: 1)
        }
    }
}
