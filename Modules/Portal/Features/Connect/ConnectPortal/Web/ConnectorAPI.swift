// SPDX-License-Identifier: Apache-2.0

internal import ConnectModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Tenancy

struct ConnectorAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] { listedRoutes + ConnectorAction.allCases.map(route(for:)) }

    @RouteList private var listedRoutes: [Route] {
        Route(ConnectorEndpoints.worker) { call in
            let tenant = try call.path("tenant")
            guard
                let entry = try await service.connectors.worker(
                    of: tenant, in: call.query(.environment), for: call.account)
            else { throw TenancyRefusal.notFound("worker", name: tenant) }
            return OK(WorkerView(entry))
        }
        .offered(on: ConnectorPath.worker(of: ":team"), by: "worker show")
        Route(ConnectorEndpoints.registerWorker) { call, asked in
            let entry = try await service.connectors.register(
                asked, for: call.path("tenant"), in: call.query(.environment), by: call.account)
            return OK(WorkerView(entry))
        }
        .offered(on: ConnectorPath.worker(of: ":team"), by: "worker register")
        Route(ConnectorEndpoints.unregisterWorker) { call in
            try await service.connectors.unregisterWorker(
                of: call.path("tenant"), in: call.query(.environment), by: call.account)
            return Done()
        }
        .offered(on: ConnectorPath.removeWorker(of: ":team"), by: "worker remove")
        Route(ConnectorEndpoints.plugins) { call in
            let plugins = try await service.connectors.plugins(
                of: call.path("tenant"), in: call.query(.environment), for: call.account)
            return OK(List(try call.page(of: plugins)) { $0 })
        }
        .offered(on: ConnectorPath.new(in: ":team"), by: "connector plugins")
        Route(ConnectorEndpoints.connectors) { call in
            let entries = try await service.connectors.list(
                of: call.path("tenant"), in: call.query(.environment), for: call.account)
            return OK(List(try call.page(of: entries), ConnectorView.init))
        }
        .offered(on: ConnectorPath.list(of: ":team"), by: "connector list")
        Route(ConnectorEndpoints.connector) { call in
            let entry = try await service.connectors.entry(
                call.path("connector"), of: call.path("tenant"), in: call.query(.environment), for: call.account)
            return OK(ConnectorView(entry))
        }
        .offered(on: ConnectorPath.page(":connector", of: ":team"), by: "connector show")
        Route(ConnectorEndpoints.putConnector) { call, request in
            let entry = try await service.connectors.put(
                request, as: call.path("connector"), of: call.path("tenant"), in: call.query(.environment),
                by: call.account)
            return OK(ConnectorView(entry))
        }
        .offered(on: ConnectorPath.new(in: ":team"), ConnectorPath.step("settings"), by: "connector put")
        route(capturing: .postgresql)
        route(capturing: .mysql)
        Route(ConnectorEndpoints.deleteConnector) { call in
            try await service.connectors.delete(
                call.path("connector"), of: call.path("tenant"), in: call.query(.environment),
                isForced: call.flag(.forceDeletion), by: call.account)
            return Done()
        }
        .offered(on: ConnectorPath.step("delete"), by: "connector delete")
        Route(ConnectorEndpoints.validate) { call, request in
            let validation = try await service.connectors.validate(
                request, as: call.path("connector"), of: call.path("tenant"), in: call.query(.environment),
                by: call.account)
            return OK(validation)
        }
        .offered(on: ConnectorPath.new(in: ":team"), by: "connector validate")
        Route(ConnectorEndpoints.offsets) { call in
            let offsets = try await service.connectors.offsets(
                of: call.path("connector"), of: call.path("tenant"), in: call.query(.environment), for: call.account)
            return OK(offsets)
        }
        .offered(on: ConnectorPath.step("offsets"), by: "connector offsets")
        Route(ConnectorEndpoints.resetOffsets) { call in
            let entry = try await service.connectors.resetOffsets(
                of: call.path("connector"), of: call.path("tenant"), in: call.query(.environment),
                accepting: [call.query(.acceptedConnectorLoss) ?? ""], by: call.account)
            return OK(ConnectorView(entry))
        }
        .offered(on: ConnectorPath.step("reset"), by: "connector reset")
    }

    private func route(for action: ConnectorAction) -> Route {
        Route(ConnectorEndpoints.endpoint(for: action)) { call in
            let entry = try await service.connectors.perform(
                action, on: call.path("connector"), of: call.path("tenant"), in: call.query(.environment),
                by: call.account)
            return OK(ConnectorView(entry))
        }
        .offered(on: ConnectorPath.step(action.rawValue), by: "connector \(action.rawValue)")
    }

    private func route(capturing product: DatabaseProduct) -> Route {
        Route(ConnectorEndpoints.endpoint(capturing: product)) { call, request in
            let entry = try await service.captures.put(
                request, from: product, as: call.path("connector"), of: call.path("tenant"),
                in: call.query(.environment), by: call.account)
            return OK(ConnectorView(entry))
        }
        .offered(
            on: ConnectorPath.capture(from: product, in: ":team"), ConnectorPath.step("database"),
            gap: "The tool takes Debezium's own settings, and switches tables on with 'table create'.")
    }
}
