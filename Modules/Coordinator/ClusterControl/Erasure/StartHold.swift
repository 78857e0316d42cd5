// SPDX-License-Identifier: Apache-2.0

package import Metadata
package import Primitives
internal import Settings

/// What a broker does not serve after its start, until it knows that the cluster has forgotten no order of erasure, as
/// one from a backup has. Producers never wait.
package enum StartHold {
    /// The topics that an order can reach; none if there is neither a store nor a link's source to ask.
    package static func topics(in image: MetadataImage) -> Set<TopicID> {
        let canAsk = image.hasTiers || image.storeOwnership != nil || image.links().contains { $0.state == .active }
        guard canAsk else { return [] }
        let topics = image.topicsByName()
        let personal = topics.filter { image.protection(of: $0.name).subject != .unnamed }
        guard !personal.isEmpty else { return [] }
        let letters = topics.filter {
            image.configValue(TopicSetting.takesDeadLetters.name, of: .topic($0.name))?.lowercased() == "true"
        }
        return Self.topics(personal.map(\.name), withCopiesIn: image).union(letters.map(\.id))
    }

    package static func topics(_ names: [String], withCopiesIn image: MetadataImage) -> Set<TopicID> {
        let graph = CopyGraph(of: image)
        let copies = graph.edges(below: names + names.flatMap(graph.formerNames)).map(\.copy)
        return Set((names + copies).compactMap { image.topic(named: $0)?.id })
    }
}
