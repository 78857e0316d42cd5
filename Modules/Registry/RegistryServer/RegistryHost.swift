// SPDX-License-Identifier: Apache-2.0

public import ClusterSecurity
public import Primitives
public import SchemaRegistry
public import Transport

/// What the registry needs of the broker in whose process it runs.
public protocol RegistryHost: Sendable {
    var clusterID: String { get }

    /// The id of a topic in the broker's metadata; nil where it has none of that name.
    func topicID(named name: String) async -> TopicID?

    /// The access rules as they are now, and which topics exist; nil: every client may do everything.
    func accessRules() async throws -> (authorizer: Authorizer, hasTopic: @Sendable (String) -> Bool)?

    /// The masked fields of each topic, as they are now.
    func maskedFields() async throws -> @Sendable (_ topic: String) -> [String]

    /// What the key registry needs of the broker's metadata.
    ///
    /// - Returns: `origins` gives the topics whose unchanged records a topic holds, through any number of copies.
    ///   It also follows the derived topics for which its second argument holds.
    func keyFacts() async throws -> (
        storage: KeyStorage, origins: @Sendable (String, (String) -> Bool) -> [String]
    )

    /// Whether another cluster's topic takes the writes in place of this one.
    func isMirror(_ topic: String) async throws -> Bool

    /// The link by which a topic has got its present right to write in a failover.
    ///
    /// - Parameter topic: nil for any topic.
    func failoverLink(of topic: String?) async throws -> String?

    /// The client of a request, by its password, token or certificate; nil where the proof is wrong.
    ///
    /// - Throws: If the proof cannot be checked now. The error's description is for the client.
    func authenticate(_ request: HTTPRequest) async throws -> ClientIdentity?

    /// Writes to the audit. For a change it returns when the record is stored.
    func audit(
        _ action: String, by client: ClientIdentity, on resources: [String], _ outcome: AuditEvent.Outcome,
        detail: String
    ) async

    /// Why the broker refuses changes that it could not audit; nil if it can.
    func auditObstacle() async throws -> String?
}
