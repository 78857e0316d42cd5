// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// The settings of topics, groups and brokers.
struct ConfigService: RPCSubject {
    let node: NodeHandle

    func register(in methods: inout GuardedMethods) {
        methods.on(Admin.configList, .nothing) { request, _ in try configList(request) }
        methods.on(Admin.configDescribe) { request, _ in try await configDescribe(request) }
        methods.on(Admin.configAlter) { request, access in try await configAlter(request, access) }
        methods.on(Admin.configExplain) { request, _ in try await configExplain(request) }
    }

    func configList(_ request: Admin.ConfigListRequest) throws -> Admin.ConfigListResponse {
        let table: SettingsTable =
            switch request.type {
            case .topic: .topic
            case .broker: node.identity.settings.table
            case .clientMetrics: .clientMetrics
            case .group: .group
            case .unspecified: throw RPCError.resourceWithoutType
            }
        return .with {
            $0.entries = table.definitions.map { definition in
                var entry = Admin.ConfigEntry(definition)
                entry.value = entry.defaultValue
                entry.origin = .defaultValue
                return entry
            }
        }
    }

    func configDescribe(_ request: Admin.ConfigDescribeRequest) async throws -> Admin.ConfigDescribeResponse {
        try RequestLimits.requireSome(request.resources, "resource")
        let topics = request.resources.filter { $0.type == .topic }.map(\.name)
        try RequestLimits.check(topics: topics, in: await node.image())
        try RequestLimits.check(
            request.resources.filter { $0.type != .topic }.map { "\($0.type.rawValue):\($0.name)" }, "resource")
        try RequestLimits.check(request.names, "setting")
        var response = Admin.ConfigDescribeResponse()
        for resource in request.resources {
            var description = Admin.ConfigDescription()
            description.resource = resource
            do throws(RPCError) {
                if let broker = otherBroker(resource, request.localOnly) {
                    response.resources.append(try await describe(resource, at: broker, request))
                    continue
                }
                description.entries = try await shown(entries(of: resource, named: request.names), of: resource).map {
                    var entry = $0
                    if !request.includesDocumentation { entry.documentation = "" }
                    if !request.includesSynonyms { entry.synonyms = [] }
                    return entry
                }
            } catch {
                description.error = error
            }
            response.resources.append(description)
        }
        return response
    }

    /// The broker to forward to, if the resource is another broker. Only that broker knows all its settings.
    private func otherBroker(_ resource: Admin.ConfigResource, _ localOnly: Bool) -> NodeID? {
        guard !localOnly, resource.type == .broker, let id = Int32(resource.name), NodeID(id) != node.identity.id else {
            return nil
        }
        return NodeID(id)
    }

    private func describe(
        _ resource: Admin.ConfigResource, at broker: NodeID, _ request: Admin.ConfigDescribeRequest
    ) async throws(RPCError) -> Admin.ConfigDescription {
        var part = request
        part.resources = [resource]
        part.localOnly = true
        let response = try await node.peers.ask(broker, in: await node.image(), Admin.configDescribe, part)
        guard let only = response.resources.first else {
            throw RPCError(.internalFault, "broker \(broker) did not describe its settings")
        }
        return only
    }

    func configExplain(_ request: Admin.ConfigExplainRequest) async throws -> Admin.ConfigExplainResponse {
        if let broker = otherBroker(request.resource, request.localOnly) {
            var forwarded = request
            forwarded.localOnly = true
            return try await node.peers.ask(broker, in: await node.image(), Admin.configExplain, forwarded)
        }
        guard let entry = try await entries(of: request.resource, named: [request.name]).first else {
            // The cluster-wide defaults list only settings that were set. Other values depend on the broker.
            throw RPCError(
                .notFound, "\(request.name) is not set as a default of all brokers",
                remedy: "Ask about one broker: 'myelin config explain \(request.name) --broker \(node.identity.id)'.")
        }
        let shown = await shown([entry], of: request.resource)
        return .with { $0.entry = shown[0] }
    }

    /// Converts entries, taking the values of controller settings from the active controller. Without one, those values
    /// are left unknown.
    private func shown(_ entries: [ConfigEntry], of resource: Admin.ConfigResource) async -> [Admin.ConfigEntry] {
        let isOfBroker = resource.type == .broker && !resource.name.isEmpty
        guard isOfBroker, entries.contains(where: { $0.definition.effect == .onControllers }) else {
            return entries.map { Admin.ConfigEntry($0) }
        }
        var decided: DescribeSettings.Outcome = [:]
        do throws(RPCError) { decided = try await node.command(DescribeSettings()) } catch {}
        return entries.map { entry in
            var shown = Admin.ConfigEntry(entry)
            guard entry.definition.effect == .onControllers else { return shown }
            shown.synonyms = (decided[entry.name] ?? []).map { Admin.ConfigSynonym($0) }
            shown.value = shown.synonyms.first?.value
            shown.origin = shown.synonyms.first?.origin ?? .unspecified
            return shown
        }
    }

    func configAlter(_ request: Admin.ConfigAlterRequest, _ access: ClientAccess) async throws
        -> Admin.ConfigAlterResponse
    {
        try RequestLimits.requireSome(request.resources, "resource")
        for resource in request.resources {
            guard resource.resource.type != .unspecified else { throw RPCError.resourceWithoutType }
            for change in resource.alterations { try change.check() }
        }
        let bounds: GroupBounds = await node.ask { shard, reply in reply(GroupBounds(shard.configs.settings)) }
        var command = AlterConfigs(request.alterations, validateOnly: request.validateOnly, groupBounds: bounds)
        command.mayWeaken = access.mayWeakenProtection
        let outcomes = try await node.command(command)
        let image = await node.image()
        var response = Admin.ConfigAlterResponse()
        for (place, decided) in outcomes.enumerated() {
            var outcome = Admin.ConfigOutcome.with { $0.resource = request.resources[place].resource }
            do throws(RPCError) {
                if case .failure(let refusal) = decided { throw RPCError(refusal, in: image) }
                if request.countsLosses, request.validateOnly {
                    var alone = command
                    (alone.resources, alone.validateOnly) = ([command.resources[place]], false)
                    outcome.loss = try await RecordLossPlan(node: node).loss(by: alone)
                }
            } catch { outcome.error = error }
            response.resources.append(outcome)
        }
        return response
    }

    /// The settings of a resource, all or those named.
    private func entries(
        of resource: Admin.ConfigResource, named names: [String]
    ) async throws(RPCError) -> [ConfigEntry] {
        guard resource.type != .unspecified else { throw .resourceWithoutType }
        let target = ConfigTarget(resource)
        let table: SettingsTable =
            switch target.kind {
            case .topic: .topic
            case .clientMetrics: .clientMetrics
            case .group: .group
            case .broker, .brokerLogger, .unknown: node.identity.settings.table
            }
        for name in names where target.kind != .broker || KafkaSettings.dynamicDefinition(of: name) == nil {
            do throws(SettingError) { _ = try table.definition(of: name) } catch { throw RPCError(error) }
        }
        let wanted = names.isEmpty ? nil : Set(names)
        let (result, image): (Result<[ConfigEntry], DescribeConfigRefusal>, MetadataImage) = await node.ask {
            shard, reply in
            let result = Result { () throws(DescribeConfigRefusal) in try target.entries(named: wanted, on: shard) }
            reply((result, shard.image))
        }
        return try result.mapError { RPCError($0, in: image) }.get()
    }
}

// MARK: Conversions

extension ConfigTarget {
    init(_ resource: Admin.ConfigResource) {
        switch resource.type {
        case .topic: self.init(.topic, name: resource.name)
        case .broker: self.init(.broker, name: resource.name)
        case .clientMetrics: self.init(.clientMetrics, name: resource.name)
        case .group: self.init(.group, name: resource.name)
        case .unspecified: self.init(.unknown(0), name: resource.name)
        }
    }
}

extension RPCError {
    fileprivate static var resourceWithoutType: RPCError {
        RPCError(.invalidRequest, "the resource has no type", remedy: "Name a topic, a group or a broker.")
    }
}

extension Admin.ConfigAlterRequest {
    var alterations: [(target: ConfigTarget, changes: [AlterConfigs.Change])] {
        resources.map { (ConfigTarget($0.resource), $0.alterations.map { AlterConfigs.Change($0) }) }
    }
}

extension AlterConfigs.Change {
    /// An alteration without an operation is authorized and audited as a `set`, and then refused by its `check`.
    init(_ alteration: Admin.ConfigAlteration) {
        let operation: AlterConfigs.Operation =
            switch alteration.operation {
            case .set, .unspecified: .set
            case .delete: .delete
            case .append: .append
            case .subtract: .subtract
            }
        self.init(operation, name: alteration.name, value: operation == .delete ? nil : alteration.value)
    }
}

extension Admin.ConfigAlteration {
    func check() throws(RPCError) {
        guard operation == .unspecified else { return }
        throw RPCError(
            .invalidRequest, "the request has no operation for \(name)", remedy: "Use set, delete, append or subtract.")
    }
}

extension Admin.ConfigEntry {
    /// The definition of a setting, without a value.
    init(_ definition: SettingDefinition) {
        self.init()
        name = definition.name
        defaultValue = definition.isSensitive ? nil : definition.defaultValue
        isSensitive = definition.isSensitive
        isReadOnly = definition.scope == .readOnly && SettingsTable.topic[definition.name] == nil
        type = definition.kind.rawValue.uppercased()
        documentation = definition.documentation
        validValues = definition.validValues
    }

    /// All that is known about a setting of a resource.
    init(_ entry: ConfigEntry) {
        self.init(entry.definition)
        value = entry.value
        origin = Admin.ConfigOrigin(entry.origin)
        synonyms = entry.synonyms.map { Admin.ConfigSynonym($0) }
    }
}

extension Admin.ConfigSynonym {
    fileprivate init(_ synonym: ConfigSynonym) {
        self.init()
        (name, value, origin) = (synonym.name, synonym.value, Admin.ConfigOrigin(synonym.origin))
    }
}

extension Admin.ConfigOrigin {
    fileprivate init(_ origin: SettingOrigin) {
        self =
            switch origin {
            case .topic: .topic
            case .dynamicBroker: .broker
            case .dynamicDefault: .brokerDefault
            case .subscription: .clientMetrics
            case .group: .group
            case .flag: .commandLine
            case .environment: .environment
            case .file: .file
            case .builtIn: .defaultValue
            }
    }
}

extension SettingDefinition {
    fileprivate var validValues: [String] {
        switch allowed {
        case .oneOf(let values), .oneOfInAnyCase(let values), .someOf(let values), .oneOrMoreOf(let values): values
        default: kind == .boolean ? ["false", "true"] : []
        }
    }
}
