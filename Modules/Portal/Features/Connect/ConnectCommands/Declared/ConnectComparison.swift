// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import ConnectModel
import PortalAPI
import Settings
import Tenancy

/// Compares workers and connectors. Their secrets cannot be read back, and so are sent with every other change.
struct ConnectComparison {
    let declared: DeclaredConnect
    let core: Comparison

    private var known: KnownState { core.known }

    func change(of worker: DeclaredConnect.Worker) throws -> Change? {
        let found = core.known(DeclaredConnect.self, of: worker.tenant)?.worker
        var fields: [Change.Field] = []
        func merged(_ name: String, _ old: String?, _ new: String?) -> String? {
            fields.changed(name, old, new) { $0 } ?? old
        }
        var body = worker.registration
        _ = merged("url", found?.url, body.url)
        body.user = merged("user", found?.user, body.user)
        let needsPassword = !fields.isEmpty && body.user?.isEmpty == false
        body.application = merged("application", found?.application, body.application)
        body.region = merged("region", found?.region, body.region)
        body.bootstrapServers = merged("bootstrapServers", found?.bootstrapServers, body.bootstrapServers)
        body.registryUrl = merged("registryUrl", found?.registryUrl, body.registryUrl)
        if let ca = body.ca, ca != found?.ca ?? "" {
            fields.append(Change.Field("ca", from: nil, to: ca.isEmpty ? nil : "set"))
        }
        body.ca = body.ca ?? found?.ca
        if worker.password != nil, core.resendsSecrets || !fields.isEmpty { fields.append(.secret("password")) }
        guard !fields.isEmpty else { return nil }
        try core.check(.viewer, in: worker.tenant, at: worker.place)
        guard known.account.isPlatformAdmin else {
            throw core.impossible(worker.place, "only a platform administrator can register a worker")
        }
        guard worker.password != nil || !needsPassword else {
            throw core.impossible(
                worker.place, "a new address or user needs its password", advice: "Add 'password: {env: NAME}'.")
        }
        body.password = try worker.password.flatMap { try core.secret("password", from: $0, at: worker.place) }
        return Change(
            action: found == nil ? .create : .change, subject: "worker of \(worker.tenant)", fields: fields,
            call: PortalCall(
                ConnectorEndpoints.registerWorker, worker.tenant, query: ["environment": known.environment], body: body),
            place: worker.place)
    }

    func change(of connector: DeclaredConnect.Connector) throws -> Change? {
        let name = connector.name
        let found = core.known(DeclaredConnect.self, of: name.tenant)?.connectors.first { $0.name == name.name }
        try connector.refuseInConfig(found?.secrets ?? [])
        var fields = connector.differences(from: found)
        let isAbsent = found == nil || found?.state == .missing
        let sendsSecret = connector.secrets.keys.contains { core.resendsSecrets || found?.config?[$0] == nil }
        guard isAbsent || sendsSecret || !fields.isEmpty else { return nil }
        try check(connector, isAbsent: isAbsent)
        var config = connector.config
        for (setting, source) in connector.secrets.sorted(by: { $0.key < $1.key }) {
            config[setting] = try core.secret(setting, from: source, at: connector.place)
            fields.append(.secret(setting))
        }
        let body = ConnectorRequest(
            config: config, format: connector.format, keyFormat: connector.keyFormat, masked: connector.isMasked,
            purpose: connector.purpose, accept: connector.acceptedLosses)
        var change = Change(
            action: isAbsent ? .create : .change, subject: "connector \(name)", fields: fields,
            call: PortalCall(
                ConnectorEndpoints.putConnector, name.tenant, name.name, query: ["environment": known.environment],
                body: body), place: connector.place)
        change.prerequisites = [String].split(config["topics"] ?? "").filter { known.topics[$0] == nil }.map {
            "topic \($0)"
        }
        return change
    }

    /// Refuses what the portal would refuse without asking the worker.
    private func check(_ connector: DeclaredConnect.Connector, isAbsent: Bool) throws {
        let tenant = connector.name.tenant
        try core.check(.developer, in: tenant, at: connector.place)
        guard
            core.known(DeclaredConnect.self, of: tenant)?.worker != nil
                || declared.workers.contains(where: { $0.tenant == tenant })
        else {
            throw core.impossible(
                connector.place, "tenant '\(tenant)' has no Kafka Connect worker",
                advice: "Ask a platform administrator for one.")
        }
        let config = connector.config.filter { !$1.isEmpty && connector.secrets[$0] == nil }
        let row = Connector(
            connector.name.name, of: tenant, in: known.environment,
            className: config[ConnectorPolicy.classSetting] ?? "", direction: config["topics"] == nil ? .source : .sink)
        var problems = ConnectorPolicy.problems(in: config, of: row)
        for (setting, value) in config where isAbsent && value.contains(ConnectorSecrets.hidden) {
            problems[setting] = "has to be given under 'secrets', because the worker does not have it"
        }
        guard let (setting, problem) = problems.min(by: <) else { return }
        throw core.impossible(connector.place, "connector \(connector.name): '\(setting)' \(problem)")
    }
}

extension DeclaredConnect.Connector {
    fileprivate func differences(from found: ConnectorView?) -> [Change.Field] {
        let old = found?.config ?? [:]
        var fields: [Change.Field] = []
        for setting in Set(config.keys).union(old.keys).sorted() where secrets[setting] == nil && setting != "name" {
            let isKept = config[setting] == nil && found?.secrets?.contains(setting) == true
            guard !isKept, config[setting, default: ""] != old[setting, default: ""] else { continue }
            // Only the worker knows whether its plug-in takes a new setting for a password.
            let isPublic = old[setting] != nil || [ConnectorPolicy.classSetting, "topics"].contains(setting)
            fields.append(Change.Field(setting, from: old[setting], to: isPublic ? config[setting] : "set"))
        }
        _ = fields.changed("format", found?.format, format, text: \.rawValue)
        _ = fields.changed("keyFormat", found?.keyFormat, keyFormat, text: \.rawValue)
        if found?.needsKey == true { fields.append(Change.Field("key", from: nil, to: "new")) }
        if let loss = found?.openLoss, acceptedLosses.contains(loss) {
            fields.append(Change.Field(ConnectorLoss.field, from: nil, to: loss))
        }
        return fields
    }
}

extension Change.Field {
    fileprivate static func secret(_ name: String) -> Self { Self(name, from: nil, to: ConnectorSecrets.hidden) }
}
