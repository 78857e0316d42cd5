// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry

/// What one client may do in the registry. A subject has no rules of its own: it follows those of its topic.
///
/// - SeeAlso: docs/guides/schemas.md
struct SubjectAccess: Sendable {
    let client: ClientIdentity
    /// nil: every client may do everything.
    let rules: (authorizer: Authorizer, hasTopic: @Sendable (String) -> Bool)?

    /// Every client may read the config and the mode of a context; changing them is a right on the cluster.
    func allows(_ operation: AccessOperation, _ subject: SubjectName) -> Bool {
        guard let authorizer = rules?.authorizer else { return true }
        guard !subject.isContext else {
            // A guest that may write the registry's topic could change them there too.
            return operation == .describe || authorizer.allows(client, .alterConfigs)
                || authorizer.isGuest(client) && allows(.write, topic: InternalTopic.schemas.name)
        }
        return !isClosedToSender(operation) && allows(operation, topic: topic(of: subject))
    }

    private func isClosedToSender(_ operation: AccessOperation) -> Bool {
        operation == .write && rules?.authorizer.image.isMember(client.principal, of: SecurityImage.sendersRole) == true
    }

    func allows(_ operation: AccessOperation, topic: String) -> Bool {
        rules?.authorizer.allows(client, operation, .topic, topic) ?? true
    }

    func require(_ operation: AccessOperation, _ subject: SubjectName) throws(RegistryRefusal) {
        guard allows(operation, subject) else { throw refusal(operation, subject) }
    }

    var rights: SchemaRights {
        guard let (authorizer, hasTopic) = rules else { return .unrestricted }
        return SchemaRights(hasTopic: hasTopic) { user, topic in
            authorizer.allows(client.standing(for: user), .describe, .topic, topic)
        }
    }

    func mayRead(_ version: SchemaVersion, in image: RegistryImage) -> Bool { rights.mayRead(version, in: image) }

    /// The topics of a subject that the client reads only masked. A writer needs the exact text to find a schema's id.
    func maskedTopics(of subject: SubjectName, in image: RegistryImage) -> [String] {
        guard let authorizer = rules?.authorizer else { return [] }
        return ([topic(of: subject)] + image.associations(of: subject).map(\.topic)).filter { topic in
            authorizer.grants(client, .readMasked, .topic, topic)
                && ![AccessOperation.read, .write].contains { authorizer.grants(client, $0, .topic, topic) }
        }
    }

    /// Whom an association that this client makes depends on.
    var sponsor: String? {
        guard let authorizer = rules?.authorizer, client.node == nil else { return nil }
        // The name of a local guest does not tell it from one on another machine.
        return client.isLocal && authorizer.isGuest(client) ? nil : client.principal.name
    }

    /// Refuses references to what the client may not read: they would make it readable.
    func requireReferences(of request: Registration, in image: RegistryImage) throws(RegistryRefusal) {
        for key in request.definition.references.map({ $0.key(in: request.subject.context) })
        where !(image.version(key, includingDeleted: true).map { mayRead($0, in: image) } ?? false) {
            try require(.describe, key.subject)
        }
    }

    func refusal(_ operation: AccessOperation, _ subject: SubjectName) -> RegistryRefusal {
        guard !isClosedToSender(operation) else {
            return .denied(
                "\(client.principal) has the role '\(SecurityImage.sendersRole)', which cannot register schemas.")
        }
        let rule =
            subject.isContext
            ? AccessControlEntry(.allow, .alterConfigs, on: .cluster, to: client.principal)
            : AccessControlEntry(
                .allow, operation, on: ResourcePattern(.topic, topic(of: subject)), to: client.principal)
        let target = subject.isContext ? "context '\(subject.context)'" : "subject '\(subject)'"
        let advice =
            rules?.authorizer.isGuest(client) == true
            ? Authorizer.adviceToGuests : "An administrator can allow it: \(rule.command)"
        return .denied("\(client.principal) is denied operation \(operation.word) on \(target). \(advice)")
    }

    func topic(of subject: SubjectName) -> String { subject.topic { rules?.hasTopic($0) == true } }
}
