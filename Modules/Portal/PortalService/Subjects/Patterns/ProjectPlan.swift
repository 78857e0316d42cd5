// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
package import PortalAPI
internal import SchemaRegistry
package import Tenancy
internal import WireProtocol

/// What the use of a pattern would do.
package struct ProjectPlan: Sendable {
    package let project: Project
    package var steps: [ProjectStep] = []
    /// All topics of the project, as the cluster's policies allow them.
    package var topics: [TopicPlan]
    /// Those that have yet to be registered.
    var schemas: [ProjectSchema] = []
    /// How it asks for other tenants' topics.
    var wish = ProjectWish(isMasked: nil, purpose: "")
}

/// What the use of a pattern has led to.
package struct ProjectOutcome: Sendable {
    /// The keys that it has issued.
    package var keys: [ReadySettings] = []
    /// The project's requests for access that wait for a decision.
    package var waiting: [ApprovalRequest] = []
}

/// A schema of one of a project's topics.
struct ProjectSchema: Sendable {
    let topic, path: String
    let part: RecordPart
    let definition: SchemaDefinition
}

extension Project {
    /// The ending of a file's name gives the format.
    func schemas(in files: PatternFiles) -> [ProjectSchema] {
        var schemas: [ProjectSchema] = []
        for topic in ownTopics {
            for (part, path) in [(RecordPart.key, topic.keySchema), (.value, topic.valueSchema)] {
                guard let path, let text = files.texts[path] else { continue }
                let format: SchemaFormat =
                    path.hasSuffix(".proto") ? .protobuf : path.hasSuffix(".json") ? .json : .avro
                let definition = SchemaDefinition(format, typed: filled(text), references: [])
                schemas.append(
                    ProjectSchema(topic: resource(topic.name), path: path, part: part, definition: definition))
            }
        }
        return schemas
    }
}

extension ClusterEnvironment {
    /// Gives a topic the values that the policies suggest in place of those that they refuse.
    ///
    /// - Returns: The topic, and a phrase for each value that was changed.
    /// - Throws: `TenancyRefusal` if it still breaks a policy.
    package func fitted(_ asked: OwnedTopic) async throws -> (topic: OwnedTopic, changes: [String]) {
        let broken = try await topics.violations(of: asked)
        guard !broken.isEmpty else { return (asked, []) }
        var (topic, changes) = (asked, [String]())
        for violation in broken where !violation.validValue.isEmpty {
            switch violation.field {
            // The project's programs depend on the first two, and the portal does not set the third.
            case "name", "cleanup.policy", "replication.factor": continue
            // A policy's suggestion must not give the topic less protection than the pattern asks for.
            case "classification", "maskedFields": continue
            case let name where OwnedTopic.protectionSettings.contains(name) && topic.settings[name] != nil: continue
            case "partitions": topic.partitionCount = Int32(violation.validValue) ?? topic.partitionCount
            default: topic.settings[violation.field] = violation.validValue
            }
            changes.append("\(violation.field) \(violation.validValue), as a policy demands")
        }
        if let violation = try await topics.violations(of: topic).first {
            throw TenancyRefusal.invalid(field: violation.field, violation.message, validValue: "")
        }
        return (topic, changes)
    }

    /// Refuses topics that fit their tenant's quota one by one, but not together.
    func requireRoom(for topics: [OwnedTopic]) async throws {
        guard topics.count > 1 else { return }
        let new = topics.map { topic in
            Admin.NewTopic.with { ($0.name, $0.partitionCount) = (topic.name, topic.partitionCount) }
        }
        for outcome in try await admin.createTopics(new, validateOnly: true, ignoresPolicies: true) {
            do throws(RPCError) {
                _ = try outcome.checked()
            } catch {
                throw TenancyRefusal.invalid(field: "partitions", error.message, validValue: "")
            }
        }
    }
}
