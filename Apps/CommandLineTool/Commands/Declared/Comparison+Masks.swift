// SPDX-License-Identifier: Apache-2.0

import PortalAPI

extension Comparison {
    var setsMasks: Bool { declared.topics.contains { isRemasked($0) && $0.maskedFields != [] } }

    /// A warning for each masked field that stays as it is and hides nothing.
    var unmatchedMasks: [String] {
        declared.topics.filter { !isRemasked($0) }.flatMap { $0.unmatchedMasks(in: known.topics[$0.name]) }
    }

    /// The same for changed masks. Call it after the changes, because the portal compares only stored ones.
    func newUnmatchedMasks(at portal: PortalSession) async throws -> [String] {
        let topics = declared.topics.filter(isRemasked)
        let found = try await portal.found(topics.map(\.name)) { try await portal.topic($0, in: known.environment) }
        return topics.flatMap { $0.unmatchedMasks(in: found[$0.name]) }
    }

    /// A warning for each masked grant on a topic for which the files declare no masked field and no schema.
    var grantsWithoutMasks: [String] {
        let bare = declared.topics.filter {
            ($0.maskedFields ?? known.topics[$0.name]?.maskedFields ?? []).isEmpty && $0.schemas.isEmpty
        }
        let names = Set(bare.map(\.name))
        return declared.access.filter { $0.isMasked == true && names.contains($0.topic) }.map {
            "\($0.place): the masked grant may hide nothing, because topic '\($0.topic)' has no maskedFields"
        }
    }

    private func isRemasked(_ topic: DeclaredState.Topic) -> Bool {
        topic.maskedFields.map { $0 != known.topics[topic.name]?.maskedFields ?? [] } ?? false
    }
}

extension DeclaredState.Topic {
    fileprivate func unmatchedMasks(in found: TopicDetails?) -> [String] {
        (found?.unmatchedMaskedFields ?? []).map { field in
            "\(place): masked field '\(field)' of topic '\(name)' matches no field of its latest schemas"
        }
    }
}
