// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterControl
internal import Metadata
internal import Primitives
internal import Settings
internal import Shard
internal import WireProtocol

/// Counts the records that a change of settings would destroy. The tool and the portal ask for this before such a
/// change, and make it only if somebody has accepted the loss.
///
/// The count is an upper bound, because it counts offsets, and cannot know which keys compaction would keep.
/// - SeeAlso: docs/contributing/decisions/0082-nothing-deleted-unasked.md
struct RecordLossPlan {
    /// Records that a change removes this soon count too, because nobody could notice the mistake in time.
    private static let horizonMilliseconds: Int64 = 900_000
    /// So many questions fit into one message.
    private static let questionCountMax = 5_000
    private static let namedTopicCountMax = 5

    /// A topic that keeps less after the change.
    private struct Lowering {
        let topic: TopicImage
        let old, new: KeepingTerms
        /// Each changed setting as `name=value`.
        let causes: [String]
    }

    let node: NodeHandle

    /// - Parameter command: The change of one resource, without `validateOnly`.
    /// - Returns: nil if no record would be destroyed.
    func loss(by command: AlterConfigs) async throws(RPCError) -> Admin.Flaw? {
        guard let target = command.resources.first?.target, target.kind == .topic || target.kind == .broker else {
            return nil
        }
        let lowerings = try await lowerings(by: command, of: target)
        guard !lowerings.isEmpty else { return nil }
        let view = await node.view(of: Set(lowerings.map(\.topic.name)))
        let answers = await answers(to: lowerings.flatMap { questions(about: $0, in: view) })
        var (count, concerned, doubt): (Int64, [Lowering], RPCError?) = (0, [], nil)
        for lowering in lowerings {
            var lostCount: Int64 = 0
            do throws(RPCError) {
                for id in lowering.topic.partitionIDs {
                    lostCount = lostCount.clampedPlus(try lostRecordCount(of: id, by: lowering, in: view, answers))
                }
                guard lostCount > 0 else { continue }
            } catch { doubt = error }
            count = count.clampedPlus(lostCount)
            concerned.append(lowering)
        }
        guard !concerned.isEmpty else { return nil }
        return Self.flaw(count, of: concerned, target: target, doubt: doubt)
    }

    private func lowerings(by command: AlterConfigs, of target: ConfigTarget) async throws(RPCError) -> [Lowering] {
        let (image, decision) = await node.decide(command)
        if case .failure(let refusal)? = decision.outcome.first { throw RPCError(refusal, in: image) }
        var changed = image
        do throws(ReplayError) {
            for record in decision.records { try changed.replay(record) }
        } catch { preconditionFailure("decided records that do not follow: \(error)") }
        let broker = target.kind == .broker ? Int32(target.name).map { NodeID($0) } : nil
        func configs(_ image: MetadataImage) -> EffectiveConfigs {
            EffectiveConfigs(settings: node.identity.settings, image: image, node: broker ?? node.identity.id)
        }
        let (before, after) = (configs(image), configs(changed))
        let names = target.kind == .topic ? [target.name] : Array(image.topicNames(from: nil))
        return names.compactMap { name in
            let (old, new) = (KeepingTerms(of: name, in: before), KeepingTerms(of: name, in: after))
            guard old.keepsMore(than: new), let topic = image.topic(named: name) else { return nil }
            let causes = KeepingTerms.settingNames.compactMap { setting -> String? in
                let value = after.topicEntry(setting, of: name)?.value
                return value == before.topicEntry(setting, of: name)?.value ? nil : "\(setting)=\(value ?? "")"
            }
            return Lowering(topic: topic, old: old, new: new, causes: causes)
        }
    }

    // MARK: Counting

    /// Asks for the first record that is still younger than `age` at the horizon. nil if no lookup is needed.
    private func question(age: Int64, of id: PartitionID, in view: NodeView) -> PartitionQuestion? {
        let time = view.wallClock.advanced(byMilliseconds: Self.horizonMilliseconds).advanced(byMilliseconds: -age)
        guard age > 0, time.rawValue > 0 else { return nil }
        return PartitionQuestion(topic: view.name(of: id.topic), partition: id.index, timestamp: time)
    }

    private func questions(about lowering: Lowering, in view: NodeView) -> [PartitionQuestion] {
        let ages = lowering.old.ages(endedBy: lowering.new).flatMap { [$0.lowerBound, $0.upperBound] }
        return lowering.topic.partitionIDs.flatMap { id -> [PartitionQuestion] in
            guard let state = view.state(of: id), state.logStartOffset < state.highWatermark else { return [] }
            return ages.compactMap { question(age: $0, of: id, in: view) }
        }
    }

    private typealias Answers = [PartitionQuestion: Result<PartitionAnswer, RPCError>]

    private func answers(to questions: [PartitionQuestion]) async -> Answers {
        var answers = Answers()
        for start in stride(from: 0, to: questions.count, by: Self.questionCountMax) {
            let part = Array(questions.dropFirst(start).prefix(Self.questionCountMax))
            answers.merge(zip(part, await LookupService(node: node).look(up: part))) { $1 }
        }
        return answers
    }

    private func lostRecordCount(
        of id: PartitionID, by lowering: Lowering, in view: NodeView, _ answers: Answers
    ) throws(RPCError) -> Int64 {
        guard let state = view.state(of: id) else { throw .leaderless(lowering.topic.name, id.index) }
        let (start, end) = (state.logStartOffset, state.highWatermark)
        guard start < end else { return 0 }
        let (old, new, stored) = (lowering.old, lowering.new, view.image.tierPointer(of: id))
        let byteCount = state.byteCount.clampedPlus(stored?.byteCount ?? 0)
        if new.retentionByteCount < min(old.retentionByteCount, byteCount) { return end.distance(from: start) }

        func firstOffset(youngerThan age: Int64) throws(RPCError) -> Offset {
            guard let question = question(age: age, of: id, in: view), let answer = answers[question] else {
                return age > 0 ? start : end
            }
            return try answer.get().offset ?? end
        }
        var lost: [(from: Offset, to: Offset)] = []
        for ages in old.ages(endedBy: new) {
            lost.append((try firstOffset(youngerThan: ages.upperBound), try firstOffset(youngerThan: ages.lowerBound)))
        }
        if old.isTiered, !new.isTiered, let stored { lost.append((stored.start, stored.end)) }
        lost.removeAll { $0.from >= $0.to }
        guard let first = lost.map(\.from).min(), let last = lost.map(\.to).max() else { return 0 }
        return last.distance(from: first)
    }

    /// The name has the settings and not the count, which changes from second to second on a busy topic.
    private static func flaw(
        _ count: Int64, of concerned: [Lowering], target: ConfigTarget, doubt: RPCError?
    ) -> Admin.Flaw {
        let causes = Set(concerned.flatMap(\.causes)).sorted()
        let names = concerned.prefix(namedTopicCountMax).map { "'\($0.topic.name)'" }.joined(separator: ", ")
        let more = concerned.count > namedTopicCountMax ? " and \(concerned.count - namedTopicCountMax) more" : ""
        let topics = "\(concerned.count == 1 ? "topic" : "topics") \(names)\(more)"
        let amount =
            doubt.map { "records of \(topics), which cannot be counted now: \($0.message)" }
            ?? "up to \(count) \(count == 1 ? "record" : "records") of \(topics)"
        return Admin.Flaw(
            "records:\(target.kind == .topic ? target.name : "all-topics"):\(causes.joined(separator: "+"))",
            "\(causes.joined(separator: " with ")) permanently deletes \(amount)")
    }
}
