// SPDX-License-Identifier: Apache-2.0

import PortalAPI

extension Comparison {
    /// The topics whose masked fields are to change.
    var remaskedTopics: [DeclaredState.Topic] { declared.topics.filter(isRemasked) }

    /// Warns of the masked fields that stay as they are and hide nothing.
    func warnOfUnmatchedMasks(on console: Console) {
        for topic in declared.topics where !isRemasked(topic) {
            topic.warn(ofUnmatchedMasksIn: known.topics[topic.name], on: console)
        }
    }

    private func isRemasked(_ topic: DeclaredState.Topic) -> Bool {
        topic.maskedFields.map { $0 != known.topics[topic.name]?.maskedFields ?? [] } ?? false
    }
}

extension DeclaredState.Topic {
    func warn(ofUnmatchedMasksIn found: TopicDetails?, on console: Console) {
        for field in found?.unmatchedMaskedFields ?? [] {
            console.tell("\(place): masked field '\(field)' of topic '\(name)' matches no field of its latest schemas")
        }
    }
}
