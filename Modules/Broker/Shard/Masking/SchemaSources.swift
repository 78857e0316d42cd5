// SPDX-License-Identifier: Apache-2.0

package import Metadata

/// What the metadata says about where the schema ids in a topic's records come from.
package struct SchemaSources {
    private let image: MetadataImage

    package init(in image: MetadataImage) { self.image = image }

    /// What a reader that masks outside a broker must know of a topic's `SchemaScope`. It costs less than the scope.
    package func doubts(about topic: String) -> (areForeign: Bool, areAwaited: Bool) {
        let names = withOrigins(topic)
        return (names.contains(where: hasForeignIDs), names.contains { awaitedIDs(of: $0) != nil })
    }

    /// The topic, and then all topics whose records it holds.
    func withOrigins(_ topic: String) -> [String] {
        let graph = CopyGraph(of: image)
        var (names, seen, next) = ([topic], Set([topic]), 0)
        while next < names.count {
            names += graph.edges(into: names[next]).map(\.origin).filter { seen.insert($0).inserted }
            next += 1
        }
        return names
    }

    func mirror(named name: String) -> Mirror? { image.topic(named: name).flatMap { image.mirror($0.id) } }

    func hasForeignIDs(_ topic: String) -> Bool {
        LinkedSchemaIDs.isMarkedForeign(topic, in: image)
            || mirror(named: topic)?.hasForeignSchemaIDs(in: image) == true
    }

    /// Nil unless a link still copies the topic's records and their schemas.
    func awaitedIDs(of topic: String) -> LinkedSchemaIDs? {
        guard let mirror = mirror(named: topic), mirror.state == .mirroring else { return nil }
        let ids = LinkedSchemaIDs(of: mirror.link, in: image)
        return ids.areCopied ? ids : nil
    }
}
