// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
internal import Primitives

/// The client's side of a fetch session (KIP-227). The caller sees full requests and responses, and the source only
/// what has changed.
package struct SourceSession {
    private struct Key: Hashable {
        let name: String
        let id: TopicID
        let index: Int32
    }

    private struct Entry {
        var asked: FetchRequest.FetchPartition
        /// The last answer, without its records.
        var answer: FetchResponse.PartitionData?
        var epoch: Int32
    }

    private var id: Int32 = 0
    /// That of the next request; 0 asks for a new session.
    private var epoch: Int32 = 0
    private var entries: [Key: Entry] = [:]
    /// The partitions of the last request, in its order.
    private var listed: [Key] = []

    package init() {}

    /// Call this after a request without a response. The next one replaces the source's session.
    package mutating func restart() { (epoch, entries, listed) = (0, [:], []) }

    /// Leaves out what the source knows already.
    package mutating func shorten(_ request: inout FetchRequest) {
        let before = exchange(&listed, with: [])
        (request.sessionID, request.sessionEpoch) = (id, epoch)
        request.topics = request.topics.compactMap { topic in
            var changed = topic
            changed.partitions = topic.partitions.filter { asked in
                let key = Key(name: topic.topic, id: topic.topicID, index: asked.partition)
                let known = entries[key]
                entries[key] = Entry(asked: asked, answer: known?.answer, epoch: epoch)
                listed.append(key)
                return known?.asked != asked
            }
            return changed.partitions.isEmpty ? nil : changed
        }
        guard entries.count > listed.count else { return }
        for key in before where entries[key]?.epoch != epoch {
            entries[key] = nil
            var topic = FetchRequest.ForgottenTopic()
            (topic.topic, topic.topicID, topic.partitions) = (key.name, key.id, [key.index])
            request.forgottenTopicsData.append(topic)
        }
    }

    /// The answer for each partition of the last request, in its order, or nil where the source has given none.
    ///
    /// - Returns: Nil if the source has refused the request for another reason than a lost session.
    package mutating func answers(in response: FetchResponse) -> [FetchResponse.PartitionData?]? {
        guard response.errorCode == 0 else {
            defer { restart() }
            let lost: [ErrorCode] = [.fetchSessionIDNotFound, .invalidFetchSessionEpoch, .fetchSessionTopicIDError]
            return epoch > 0 && lost.contains { $0.rawValue == response.errorCode } ? listed.map { _ in nil } : nil
        }
        // A response names a topic either by name or by id.
        var news: [Key: FetchResponse.PartitionData] = [:]
        for topic in response.responses {
            let id = topic.topic.isEmpty ? topic.topicID : .zero
            for data in topic.partitions { news[Key(name: topic.topic, id: id, index: data.partitionIndex)] = data }
        }
        // Kafka answers a throttled client with no partitions, whatever has changed.
        let isThrottled = response.throttleTimeMs > 0 && news.isEmpty
        let answers = listed.map { key -> FetchResponse.PartitionData? in
            let byID = news[Key(name: "", id: key.id, index: key.index)]
            guard let data = byID ?? news[Key(name: key.name, id: .zero, index: key.index)] else {
                return isThrottled ? nil : entries[key]?.answer
            }
            var kept = data
            kept.records = .inline(.empty)
            entries[key]?.answer = data.errorCode == 0 ? kept : nil
            return data
        }
        (id, epoch) = (response.sessionID, epoch == .max ? 1 : epoch + 1)
        // The source has to answer for a partition that is new in the session, or has failed.
        if id == 0 || !isThrottled && answers.contains(where: { $0 == nil }) { restart() }
        return answers
    }
}
