// SPDX-License-Identifier: Apache-2.0

import PortalAPI
import SchemaRegistry
import Tenancy

extension Comparison {
    var setsMasks: Bool { declared.topics.contains { isRemasked($0) && $0.maskedFields != [] } }

    /// A warning for each masked field that stays as it is and hides nothing.
    var unmatchedMasks: [String] {
        declared.topics.filter { !isRemasked($0) }.flatMap { $0.unmatchedMasks(in: known.topics[$0.name]) }
    }

    /// Those of a topic's masks that name fields of the schemas which the files add to it; nil if there are none.
    func masksOfNextSchema(in topic: DeclaredState.Topic) -> [String]? {
        let added = topic.schemas.filter {
            if case .registered = known.schemas[$0.subject] { false } else { true }
        }
        guard let masks = topic.maskedFields, !added.isEmpty else { return nil }
        // The portal checks these masks at the next approval, if their schema cannot be read here.
        let unmatched = added.fields.map(FieldMask(masks).unmatched) ?? []
        return masks.filter { !unmatched.contains($0) }
    }

    /// The portal accepts any mask on a new topic, because it has not seen the schemas yet.
    func checkMasks(ofNew topic: DeclaredState.Topic) throws {
        guard let fields = topic.schemas.fields,
            topic.schemas.filter({ $0.subject.part == .value }).fields?.isEmpty == false,
            case let unmatched = FieldMask(topic.maskedFields ?? []).unmatched(among: fields), !unmatched.isEmpty
        else { return }
        throw impossible(topic.place, "topic '\(topic.name)': \(FieldMask.mismatch(of: unmatched, among: fields))")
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

extension [DeclaredState.Schema] {
    /// For each field, the names that lead to it; nil if a schema has references or too many fields.
    fileprivate var fields: [[String]]? {
        let paths = compactMap { $0.parsed.flatMap { SchemaOutline(of: $0).paths } }
        return paths.count == count ? paths.flatMap(\.self) : nil
    }
}

extension DeclaredState.Topic {
    fileprivate func unmatchedMasks(in found: TopicDetails?) -> [String] {
        (found?.unmatchedMaskedFields ?? []).map { field in
            "\(place): masked field '\(field)' of topic '\(name)' matches no field of its latest schemas"
        }
    }
}
