// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Tenancy

extension SelfService {
    /// Gives the portal's own cluster the protection that the data of an earlier release lacks, without waiting for the
    /// jobs that would do so. On a standby that is the link's task.
    package func protectTeams() async throws {
        let (environment, provisioner) = (environments[0], context.provisioner)
        do {
            try await store.catchUp()
            // The cluster refuses a rule that is bound to a topic which it has deleted since.
            let adopted = try await store.read { try $0.access.reservations(of: [], topics: nil, in: environment.name) }
            try await provisioner.refresh(adopted.map(\.entry.pattern.name), in: environment)
            try await provisioner.reserve(teams: nil, topics: nil, in: environment)
            let lineages = try await store.read {
                try $0.all(DerivedLineage.self, where: "environment", is: environment.name)
            }
            for lineage in lineages { try await derivedProtection.maskClearSubjects(of: lineage, in: environment) }
        } catch is StandingBy {}
    }
}
