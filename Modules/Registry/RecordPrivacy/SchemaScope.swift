// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import SchemaRegistry

/// Where the schema ids of a topic's records are looked up.
package struct SchemaScope: Hashable, Sendable {
    package var topic: String
    package var context: ContextName
    /// For a topic that holds copies, such as dead letters: the scopes of the topics that its records come from.
    package var origins: [SchemaScope]

    package init(topic: String, context: ContextName = .default, origins: [SchemaScope] = []) {
        (self.topic, self.context, self.origins) = (topic, context, origins)
    }

    /// - Parameter setting: The topic's `confluent.schema.validation.context.name`.
    package init(topic: String, contextSetting setting: String, origins: [SchemaScope] = []) {
        self.init(topic: topic, context: setting == "default" ? .default : ContextName(setting), origins: origins)
    }
}
