// SPDX-License-Identifier: Apache-2.0

internal import Metering
package import Tenancy
internal import Usage

/// A topic that may hold another's data, because an application was seen reading the one and writing the other.
package struct InferredTopic: Sendable {
    package let topic: OwnedTopic
    package let application: String
    /// What the application has read: the topic that the search began with, or an earlier inferred one.
    package let origin: String
    /// Whether the application's grants for `origin` are masked, and have replaced no full one.
    package let isReadMasked: Bool

    package init(topic: OwnedTopic, application: String, origin: String, isReadMasked: Bool) {
        (self.topic, self.application, self.origin, self.isReadMasked) = (topic, application, origin, isReadMasked)
    }
}

extension LineageService {
    /// The existing topics downstream of one, nearest first. The caller checks that the account may know them.
    ///
    /// - Parameter showsConsumer: Chooses among the applications that read the topic itself.
    /// - Returns: With `isTruncated` if the lineage was too large to follow to its end.
    package func inferredTopics(
        of name: String, in environment: String, for account: Account,
        showsConsumer: @escaping @Sendable (String) -> Bool = { _ in true }
    ) async throws -> (topics: [InferredTopic], isTruncated: Bool) {
        let viewer = try await store.read { try LineageViewer(account, in: $0) }
        let graph = try await graph(
            around: name, in: try self.environment(environment), upstream: 0, downstream: .max / 2, for: viewer,
            showsConsumer: showsConsumer)
        let edges = graph.firstLinks(besides: name).map(\.edge)
        let topics = try await store.read { rows in
            func row(_ name: String) throws -> OwnedTopic? {
                try rows.find(OwnedTopic.self, OwnedTopic.id(environment, name))
            }
            var (found, inputs) = ([InferredTopic](), [String: String]())
            for edge in edges {
                if edge.direction == .read {
                    inputs[edge.principal] = edge.topic
                } else if let topic = try row(edge.topic), let origin = inputs[edge.principal] {
                    let grants = try row(origin).map { try rows.grants.reading($0, by: edge.principal) } ?? []
                    found.append(
                        InferredTopic(
                            topic: topic, application: edge.principal, origin: origin,
                            isReadMasked: !grants.isEmpty && grants.allSatisfy { $0.isMasked && $0.wasFull != true }))
                }
            }
            return found
        }
        return (topics, graph.isTruncated)
    }
}
