// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService

/// The programs that are connected to a cluster, or were refused by it.
enum ClientsSubject {
    static let definition = Subject(
        api: ClientAPI.self, pages: ClientPages.self, menu: [MenuEntry(.clients, after: .cluster)],
        forTeamTokens: [ClientEndpoints.clients.operation])
}

extension PageView.Place {
    static let clients = Self("Clients", ClientPath.ofCluster, for: .administrators)
}

enum ClientPath {
    static let ofCluster = PagePath("cluster", "clients")
    /// Those of the viewer's teams.
    static let own = PagePath("clients")
}

struct ClientAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(ClientEndpoints.clients) { call in
            let filter = ClientFilter(
                team: call.query(.tenant), user: call.query(.clientUser), topic: call.query(.clientTopic),
                isRefused: try call.flag(.refused), isThrottled: try call.flag(.throttled))
            return OK(try await service.clients.list(filter, in: call.query(.environment), for: call.account))
        }
        .offered(on: ClientPath.ofCluster, ClientPath.own, by: "client list")
    }
}
