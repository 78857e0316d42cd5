// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import RegistryClient
internal import SchemaRegistry
internal import Tenancy
internal import Text

// The existing topics that a project starts from.
extension PatternService {
    /// The project with the topics that the names stand for.
    func start(_ project: Project, from names: [String: String], by account: Account) async throws -> Project {
        let started = try await store.read { try $0.patterns.start(project, from: names, by: account) }
        let environment = try self.environment(project.environment)
        // A request must be for the topic that has the name at present.
        for name in started.sources.values { try await provisioner.lookAgain(at: name, in: environment) }
        return started
    }

    /// A step for each of a project's existing topics.
    ///
    /// - Throws: `TenancyRefusal` if its programs could not work with one, or the cluster could not mask it.
    func sourceSteps(of project: Project, with access: [ProjectAccess], in environment: ClusterEnvironment) async throws
        -> [ProjectStep]
    {
        var steps: [ProjectStep] = []
        for declared in project.pattern.topics {
            guard let role = declared.role, let name = project.sources[role.name] else { continue }
            try await requireSchemas(of: name, for: role, hasKeySchema: declared.keySchema != nil, in: environment)
            if let other = role.partitionsAs.flatMap({ project.sources[$0] }) {
                let own = try await environment.topics.describe(name, readers: false).partitionCount
                let needed = try await environment.topics.describe(other, readers: false).partitionCount
                guard own == needed else {
                    throw role.refusal("needs as many partitions as '\(other)', which has \(needed), but has \(own)")
                }
            }
            steps.append(ProjectStep(.topic, name, isNew: false, note: "the \(role.name)"))
        }
        for asked in access where asked.isNew { try await grantService.requireEnforcement(of: asked.request) }
        return steps
    }

    /// The refusals name no field, because the account may not see the schemas before the approval.
    private func requireSchemas(
        of topic: String, for role: Pattern.Role, hasKeySchema: Bool, in environment: ClusterEnvironment
    ) async throws {
        guard !role.formats.isEmpty else { return }
        let registry = environment.schemas.registry
        try await environment.schemas.askRegistry(within: .projectSchemas) {
            let subject = RecordPart.value.subject(of: topic)
            let needed = "needs a schema in \(role.formats.joined(separator: " or ")) for this pattern"
            guard let number = try await registry.versionNumbers(of: subject).last else {
                throw role.refusal("\(needed), and '\(topic)' has none")
            }
            let definition = try await registry.version(VersionKey(subject, number)).definition
            let format = definition.format.rawValue.lowercased()
            guard role.formats.contains(format) else {
                throw role.refusal(
                    "\(needed), and '\(topic)' has one in \(format): its programs cannot read or write that")
            }
            if definition.format == .avro, (try? JSONValue(parsing: definition.text, depthMax: 256))?["fields"] == nil {
                throw role.refusal("needs a schema that is a record with fields, and that of '\(topic)' is not")
            }
            guard role.access == .write, !hasKeySchema else { return }
            guard try await registry.versionNumbers(of: RecordPart.key.subject(of: topic)).isEmpty else {
                throw role.refusal("has a schema for its keys, and this pattern writes keys as plain text")
            }
        }
    }

    /// The latest schema of each of a project's existing topics that the account may see, by its path in the download.
    func sourceSchemas(of project: Project, in environment: ClusterEnvironment, for account: Account) async throws
        -> [String: String]
    {
        let registry = VisibleRegistry(environment: environment, store: store, account: account)
        return try await environment.schemas.askRegistry(within: .projectSchemas) {
            var texts: [String: String] = [:]
            for (role, topic) in project.sources {
                do {
                    guard let latest = try await registry.latest(.value, of: topic) else {
                        continue
                    }
                    if case .avro(let avro) = try await registry.parseOwn(latest) {
                        texts["\(role).avsc"] = SchemaDefinition(.avro, avro.selfContainedText).readableText + "\n"
                    } else {
                        let ending = latest.definition.format == .json ? "schema.json" : "proto"
                        texts["\(role).\(ending)"] = latest.definition.readableText + "\n"
                    }
                } catch TenancyRefusal.forbidden {
                    // The request still waits. The programs ask the registry, so they need no new download.
                    continue
                }
            }
            return texts
        }
    }
}

extension ProjectStep {
    init(_ access: ProjectAccess) {
        let (request, asked) = (access.request, access.request.access)
        let right =
            asked?.operation == .write ? "to write" : asked?.isMasked == true ? "to read masked" : "to read in full"
        let decider = request.decider.isEmpty ? "the platform" : "team \(request.decider)"
        self.init(
            .access, asked?.target ?? "", isNew: access.isNew,
            note: "\(right); \(request.state == .open ? "\(decider) decides" : "granted")")
    }
}
