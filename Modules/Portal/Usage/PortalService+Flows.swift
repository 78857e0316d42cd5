// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import Tenancy
internal import Usage
internal import UsageStore

extension PortalService {
    /// The flows of a tenant's topics and of its applications, in all environments. The caller checks access.
    func flows(ofTenant tenant: String, in days: ClosedRange<Day>) async throws -> [TenantFlow] {
        let prefix = "\(tenant)."
        let adopted = try await store.read { try $0.all(OwnedTopic.self, where: "tenant", is: tenant) }
            .filter { !$0.name.hasPrefix(prefix) }
        var all: [TenantFlow] = []
        for environment in environments {
            let names = Set(adopted.filter { $0.environment == environment.name }.map(\.name))
            let flows = try await environment.usage.read { usage in
                let own = try ([.topics(prefix: prefix)] + names.sorted().map(UsageRows.Selection.topic))
                    .flatMap { try usage.flows(of: $0, in: days) }
                let foreign = try usage.flows(of: .principals(prefix: prefix), in: days)
                return own + foreign.filter { !$0.topic.hasPrefix(prefix) && !names.contains($0.topic) }
            }
            all += try await attributed(flows, in: environment).filter { $0.owner == tenant || $0.user == tenant }
        }
        return all
    }

    /// The selected flows of one environment. The caller checks access.
    func flows(
        of selection: UsageRows.Selection, in days: ClosedRange<Day>, of environment: ClusterEnvironment
    ) async throws -> [TenantFlow] {
        try await attributed(
            try await environment.usage.read { try $0.flows(of: selection, in: days) }, in: environment)
    }

    private func attributed(_ flows: [Flow], in environment: ClusterEnvironment) async throws -> [TenantFlow] {
        try await store.read { try $0.attributed(flows, in: environment.name) }
    }
}
