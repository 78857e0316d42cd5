// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
package import PortalWeb

extension Feature {
    /// The Kafka Connect workers of tenants, and their connectors.
    package static let connect = Feature(
        rules: ConnectRules(), services: ConnectServices.self,
        subjects: [
            Subject(
                api: ConnectorAPI.self, pages: ConnectorPages.self,
                jobs: [ConnectorStarts.job, AwaitedTables.job] + ConnectorWatches.jobs,
                indexedMembers: ["environment", "hold", "state", "tenant", "url"], after: SinksSubject.definition,
                menu: [MenuEntry(.connectors, after: .applications, icon: .connector)], confirmations: [.sentToWorker],
                forTeamTokens: ConnectorEndpoints.forTeamTokens)
        ])
}
