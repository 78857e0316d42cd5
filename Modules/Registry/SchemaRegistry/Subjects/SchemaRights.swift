// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// Decides which schemas one client may read, for the registry's answers and for the refusals of validation.
public struct SchemaRights: Sendable {
    /// Whether a user may describe a topic; nil stands for the client itself.
    public typealias TopicRule = @Sendable (_ user: String?, _ topic: String) -> Bool

    public static let unrestricted = SchemaRights(hasTopic: { _ in false }, mayDescribe: { _, _ in true })

    private let hasTopic: @Sendable (String) -> Bool
    private let mayDescribe: TopicRule

    public init(hasTopic: @escaping @Sendable (String) -> Bool, mayDescribe: @escaping TopicRule) {
        (self.hasTopic, self.mayDescribe) = (hasTopic, mayDescribe)
    }

    /// A client that may read a schema may read what that one refers to, since it is of no use without.
    public func mayRead(_ version: SchemaVersion, in image: RegistryImage) -> Bool {
        var (pending, seen) = ([version], Set([version.key]))
        while let next = pending.popLast() {
            if mayRead(next.subject, in: image) { return true }
            pending += image.referrers(of: next.key).filter { seen.insert($0.key).inserted }
        }
        return false
    }

    /// An association opens its subject to the topic's clients, but for no longer than to its sponsor.
    package func mayRead(_ subject: SubjectName, in image: RegistryImage) -> Bool {
        let home = subject.topic(where: hasTopic)
        return mayDescribe(nil, home)
            || image.associations(of: subject).contains { association in
                mayDescribe(nil, association.topic) && association.sponsor.map { mayDescribe($0, home) } ?? true
            }
    }
}
