// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives

extension Link {
    /// The topics of Myelin's own services that the link mirrors, under their own names.
    var internalTopics: [String] {
        parts.contains(.portal) ? [InternalTopic.portal.name, InternalTopic.portalUsage.name] : []
    }

    /// The name that a topic of the source has here.
    func mirrorName(of topic: String) -> String {
        InternalTopic(rawValue: topic) == nil ? prefix + topic : topic
    }

    /// Whether the link mirrors a topic of the source.
    ///
    /// A name that begins with `_` belongs to a broker or a tool by convention, so only that very name or a pattern
    /// that begins alike selects it. A failback has to write to `TOPIC.unmirrored`, so only that very name selects it.
    func mirrors(_ topic: String) -> Bool {
        guard InternalTopic(rawValue: topic) == nil else { return internalTopics.contains(topic) }
        guard !topic.hasSuffix(Mirror.unmirroredName(of: "")) || topics.contains(topic) else { return false }
        guard topic.hasPrefix("_") else { return selects(topic) }
        var explicit = self
        explicit.topics.removeAll { !$0.hasPrefix("_") }
        return explicit.selects(topic)
    }
}
