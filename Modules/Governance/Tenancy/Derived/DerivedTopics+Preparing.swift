// SPDX-License-Identifier: Apache-2.0

internal import Primitives

extension DerivedTopics<Draft> {
    /// Records that the cluster has all that a definition needs, unless an edit has replaced it meanwhile.
    public mutating func confirm(_ prepared: DerivedTopic, schemaID: Int32?) throws {
        guard var derived = try stillPreparing(prepared) else { return }
        for name in derived.writtenTopics where derived.writtenIDs[name] == nil {
            guard let id = try topic(name, withID: nil, in: derived.environment)?.topicID else {
                throw TenancyRefusal.notFound("topic", name: name)
            }
            derived.writtenIDs[name] = id
        }
        if derived.definition.aggregate != nil,
            var output = try topic(derived.topic, withID: derived.writtenIDs[derived.topic], in: derived.environment)
        {
            output.groupColumns = derived.definition.columns
            put(output)
        }
        derived.phase = .ready
        derived.trouble = nil
        derived.schemaID = schemaID
        put(derived)
        if let application = try find(ClientApplication.self, derived.id), application.keys.isEmpty {
            _ = try draft.applications.note(.issued(application.replacementKey), of: application)
        }
    }

    /// Records why it could not be prepared, and schedules a retry.
    public mutating func postpone(_ tried: DerivedTopic, because reason: String) throws {
        guard var derived = try stillPreparing(tried) else { return }
        derived.trouble = ProvisioningTrouble(reason, after: derived.trouble, at: now)
        put(derived)
    }

    /// Lets derived topics follow a topic to the mirror that has taken its place. The mirror's cluster may lack their
    /// keys and rules, so they are prepared again.
    mutating func carry(_ known: OwnedTopic, to mirror: TopicID) throws {
        func carried(_ source: DerivedSource) -> DerivedSource {
            var source = source
            if source.topicID == known.topicID { source.topicID = mirror }
            return source
        }
        let writers = [try writer(of: known.name, in: known.environment)].compactMap(\.self)
        for var derived in try readers(of: known.name, in: known.environment) + writers {
            derived.definition.changeSources(carried)
            derived.writtenIDs = derived.writtenIDs.mapValues { $0 == known.topicID ? mirror : $0 }
            derived.revision += 1
            derived.prepareAgain()
            put(derived)
        }
    }

    private func stillPreparing(_ seen: DerivedTopic) throws -> DerivedTopic? {
        guard let derived = try find(DerivedTopic.self, seen.id), derived.phase == .preparing,
            derived.createdAt == seen.createdAt, derived.definition == seen.definition,
            derived.writtenIDs == seen.writtenIDs
        else { return nil }
        return derived
    }
}

extension DerivedTopic {
    mutating func prepareAgain() {
        phase = .preparing
        trouble = nil
        schemaID = nil
        maskedFields = nil
    }
}
