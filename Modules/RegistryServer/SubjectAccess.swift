// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Primitives
internal import SchemaRegistry

/// What one client may do in the registry. A subject has no rules of its own: it follows those of its topic.
///
/// - SeeAlso: docs/registry/README.md
struct SubjectAccess: Sendable {
    let client: ClientIdentity
    /// nil: every client may do everything.
    let rules: (authorizer: Authorizer, hasTopic: @Sendable (String) -> Bool)?

    /// Every client may read the config and the mode of a context; changing them is a right on the cluster.
    func allows(_ operation: AccessOperation, _ subject: SubjectName) -> Bool {
        guard let authorizer = rules?.authorizer else { return true }
        guard !subject.isContext else { return operation == .describe || authorizer.allows(client, .alterConfigs) }
        return allows(operation, topic: topic(of: subject))
    }

    func allows(_ operation: AccessOperation, topic: String) -> Bool {
        rules?.authorizer.allows(client, operation, .topic, topic) ?? true
    }

    func require(_ operation: AccessOperation, _ subject: SubjectName) throws(RegistryRefusal) {
        guard allows(operation, subject) else { throw refusal(operation, subject) }
    }

    /// A client that may read a schema may read what that one refers to, since it is of no use without. So may a client
    /// of a topic that the subject is associated with.
    func mayRead(_ version: SchemaVersion, in image: RegistryImage) -> Bool {
        var (pending, seen) = ([version], Set([version.key]))
        while let next = pending.popLast() {
            if allows(.describe, next.subject) { return true }
            if image.associations(of: next.subject).contains(where: { allows(.describe, topic: $0.topic) }) {
                return true
            }
            pending += image.referrers(of: next.key).filter { seen.insert($0.key).inserted }
        }
        return false
    }

    /// Refuses references to what the client may not read: they would make it readable.
    func requireReferences(of request: Registration, in image: RegistryImage) throws(RegistryRefusal) {
        for key in request.definition.references.map({ $0.key(in: request.subject.context) })
        where !(image.version(key, includingDeleted: true).map { mayRead($0, in: image) } ?? false) {
            try require(.describe, key.subject)
        }
    }

    func refusal(_ operation: AccessOperation, _ subject: SubjectName) -> RegistryRefusal {
        let rule =
            subject.isContext
            ? AccessControlEntry(.allow, .alterConfigs, on: .cluster, to: client.principal)
            : AccessControlEntry(
                .allow, operation, on: ResourcePattern(.topic, topic(of: subject)), to: client.principal)
        let target = subject.isContext ? "context '\(subject.context)'" : "subject '\(subject)'"
        return .denied(
            "\(client.principal) is denied operation \(operation.word) on \(target). "
                + "An administrator can allow it: \(rule.command)")
    }

    private func topic(of subject: SubjectName) -> String { subject.topic { rules?.hasTopic($0) == true } }
}
