// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import Metadata
internal import Primitives

/// The partitions of one page. They are chosen from the metadata, so that only their topics' replicas are looked at.
struct PartitionPage {
    /// What a partition's row takes besides the name of its topic, unless it has an error.
    private static let rowByteCount = 140

    let partitions: [(topic: TopicImage, index: Int)]
    let hasMore: Bool

    /// - Parameters:
    ///   - topics: Ascending by name.
    ///   - selected: The indexes of a topic's partitions that belong to the list, ascending.
    init(
        of topics: some Sequence<TopicImage>, after cursor: Admin.PartitionCursor?,
        selected: @escaping (TopicImage) -> [Int] = { Array($0.partitions.indices) }
    ) {
        let rest = topics.lazy.flatMap { topic in
            selected(topic).filter { index in
                cursor.map { (topic.name, index) > ($0.topic, Int($0.partition.rawValue)) } ?? true
            }.map { (topic: topic, index: $0) }
        }
        (partitions, hasMore) = Pager.take(rest) { Self.rowByteCount + $0.topic.name.utf8.count }
    }

    var topicNames: Set<String> { Set(partitions.map(\.topic.name)) }

    var ids: [PartitionID] {
        partitions.map { PartitionID(topic: $0.topic.id, index: PartitionIndex(Int32($0.index))) }
    }

    /// The topics from that of the cursor on, ascending by name.
    static func topics(in image: MetadataImage, from cursor: Admin.PartitionCursor?) -> AnySequence<TopicImage> {
        AnySequence(image.topicNames(from: cursor?.topic).lazy.compactMap { image.topic(named: $0) })
    }
}
