// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
internal import Tenancy
internal import Text

package enum ConnectorEndpoints {
    private static let workerPath = "tenants/{tenant}/connect"
    private static let path = "tenants/{tenant}/connectors/{connector}"

    package static let worker = Endpoint<NoContent, WorkerView>(
        .get, workerPath, "The tenant's Kafka Connect worker", .viewer, query: [.environment])
    package static let registerWorker = Endpoint<WorkerRegistration, WorkerView>(
        .put, workerPath, "Register the tenant's Kafka Connect worker", .platformAdmin, query: [.environment])
    package static let unregisterWorker = Endpoint<NoContent, NoContent>(
        .delete, workerPath, "Remove the registration of a worker", .platformAdmin, query: [.environment])
    package static let plugins = Endpoint<NoContent, List<ConnectorPlugin>>(
        .get, "\(workerPath)/plugins", "Ask the worker for its plug-ins", .developer, query: [.environment] + .paging)
    package static let connectors = Endpoint<NoContent, List<ConnectorView>>(
        .get, "tenants/{tenant}/connectors", "The connectors of a tenant", .viewer, query: [.environment] + .paging)
    package static let connector = Endpoint<NoContent, ConnectorView>(
        .get, path, "One connector with its state, and without its secrets", .viewer, query: [.environment])
    package static let putConnector = Endpoint<ConnectorRequest, ConnectorView>(
        .put, path, "Create a connector, or replace its settings", .developer, query: [.environment])
    package static let deleteConnector = Endpoint<NoContent, NoContent>(
        .delete, path, "Delete a connector with its key and access", .admin, query: [.environment, .forceDeletion])
    package static let validate = Endpoint<ConnectorRequest, ConnectorValidation>(
        .dryRun, "\(path)/check", "Have the worker validate settings", .developer, query: [.environment])
    package static let pause = endpoint(for: .pause)
    package static let resume = endpoint(for: .resume)
    package static let stop = endpoint(for: .stop)
    package static let restart = endpoint(for: .restart)
    package static let offsets = Endpoint<NoContent, ConnectorOffsets>(
        .get, "\(path)/offsets", "Ask the worker for a connector's offsets", .developer, query: [.environment])
    package static let resetOffsets = Endpoint<NoContent, ConnectorView>(
        .delete, "\(path)/offsets", "Let a connector start from the beginning", .admin,
        query: [.environment, .acceptedConnectorLoss])

    package static func endpoint(capturing product: DatabaseProduct) -> Endpoint<CaptureRequest, ConnectorView> {
        Endpoint(
            .put, "\(path)/\(product.rawValue)", "Capture tables of \(product.title), with their current state for SQL",
            .developer, query: [.environment])
    }

    package static func endpoint(for action: ConnectorAction) -> Endpoint<NoContent, ConnectorView> {
        let summary =
            switch action {
            case .pause: "Pause a connector"
            case .resume: "Resume a paused or stopped connector"
            case .stop: "Stop a connector, and close its connections"
            case .restart: "Restart a connector and its tasks"
            }
        return Endpoint(
            .post(retry: .atMostOnce), "\(path)/\(action.rawValue)", summary, .developer, query: [.environment])
    }
}

extension Parameter {
    package static let acceptedConnectorLoss = Parameter(
        name: ConnectorLoss.field, meaning: "A source needs unread-changes, because it can skip those")
    package static let forceDeletion = Parameter(
        name: "force", meaning: "Also if the worker fails to delete it. Its key ends, and its secrets stay there",
        schema: ["type": "boolean"])
}

extension ConnectorEndpoints {
    /// All but those that register or remove a worker.
    package static let forTeamTokens: [APIOperation] = [
        worker.operation, plugins.operation, connectors.operation, connector.operation, putConnector.operation,
        endpoint(capturing: .postgresql).operation, endpoint(capturing: .mysql).operation, deleteConnector.operation,
        validate.operation, pause.operation, resume.operation, stop.operation, restart.operation, offsets.operation,
        resetOffsets.operation,
    ]
}
