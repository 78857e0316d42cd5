// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

extension TopicPages {
    /// Example programs for the first of the account's applications that may use the topic; empty if none may.
    func snippets(for view: TopicView, _ visit: Visit) async throws -> [Snippets] {
        let environment = try service.environment(view.topic.environment)
        guard let (user, operations) = try await service.applications.firstUser(of: view.topic, for: visit.account),
            let config = try? await service.applications.clientConfig(of: user, in: environment)
        else { return [] }
        let client = ClientSettings(
            config: config, rpc: environment.rpcAddresses, rpcUsesTLS: environment.rpcUsesTLS)
        var snippets = await ApplicationPages(self).snippets(
            to: operations.filter { $0 == .read || view.mirror == nil }.map { $0 == .read ? .read : .write },
            view, as: client, for: visit.account)
        for index in snippets.indices { snippets[index].isOpen = index == 0 }
        return snippets
    }
}
