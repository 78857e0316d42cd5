// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Text

/// What the inputs of an aggregate have for a run that would begin now.
public struct RunStart: Sendable {
    /// The first offsets to read, by `InputPartition.index`. Those that are zero may be missing.
    public var offsets: [Int: Int64] = [:]
    /// By input topic, when the latest erasure was ordered there.
    public var erasedAt: [String: Timestamp] = [:]
    /// The time of the first records to read; nil for the earliest.
    public var time: Timestamp?

    public init() {}
}

/// What the totals of an aggregate may include, and a new run would not.
public struct RestartLoss: Equatable, Sendable {
    /// It changes when the loss grows, so nobody accepts more than they have seen.
    public let name: String
    /// A sentence without its full stop.
    public let problem: String
}

extension DerivedTopic {
    /// Nil if a run from `start` would read all that the present one has read.
    ///
    /// - Parameter inputs: Those of the new run. One may be a new topic under a former name.
    public func loss(byStartingAt start: RunStart, reading inputs: [DerivedSource]) -> RestartLoss? {
        guard definition.aggregate != nil else { return nil }
        var causes: [String] = []
        var total: Int64 = 0
        var occasion = "\(id) \(run)"
        for (place, (former, input)) in zip(definition.inputs, inputs).enumerated() {
            guard former.topicID == input.topicID else {
                causes.append("all records of the earlier topic \(input.topic)")
                continue
            }
            let count = Self.offsetCount(ofInput: place, before: start.offsets, after: firstOffsets ?? [:])
            total = total.clampedPlus(count)
            if count > 0 {
                let fate = start.time == nil ? "that were deleted" : "that are earlier, or were deleted"
                causes.append("up to \(Wording.count(count, "record")) of \(input.topic) \(fate)")
            }
            // The name of a run is the time at which it began.
            if let time = start.erasedAt[input.topic], time.rawValue >= run {
                causes.append("any records that erasures have removed from \(input.topic)")
                occasion += " \(time.rawValue)"
            }
        }
        guard !causes.isEmpty else { return nil }
        return RestartLoss(
            name: (total > 0 ? "records:\(total):" : "records:")
                + fingerprint(of: "\(occasion) \(causes)".utf8).prefix(8),
            problem: "The totals of \(topic) would be computed again without \(causes.joined(separator: ", and "))")
    }

    /// Says what an aggregate's present run has never read.
    public var startWarnings: [String] {
        guard definition.aggregate != nil else { return [] }
        if let start { return ["The totals include only the records from \(TimeText.format(start)) on."] }
        return definition.inputs.enumerated().compactMap { place, input in
            let count = Self.offsetCount(ofInput: place, before: firstOffsets ?? [:], after: [:])
            guard count > 0 else { return nil }
            return "The totals lack up to \(Wording.count(count, "record")) that \(input.topic) had already deleted."
        }
    }

    /// Has the workers read the inputs again.
    mutating func beginRun(at start: RunStart, _ now: Timestamp) {
        run = max(run + 1, now.rawValue)
        begin(at: start)
    }

    /// Notes where the present run begins.
    public mutating func begin(at start: RunStart) {
        self.start = start.time
        let offsets = start.offsets.filter { $0.value > 0 }
        firstOffsets = offsets.isEmpty ? nil : offsets
    }

    private static func offsetCount(ofInput place: Int, before ends: [Int: Int64], after starts: [Int: Int64]) -> Int64
    {
        ends.filter { InputPartition(index: Int32($0.key)).input == place }
            .reduce(0) { $0.clampedPlus(max($1.value - starts[$1.key, default: 0], 0)) }
    }
}

extension DerivedTopics {
    /// Refuses a new run whose totals would lack records, unless an administrator of the team has named that loss.
    func requireAcceptance(
        _ accepted: String?, of loss: RestartLoss?, from time: Timestamp?, in derived: DerivedTopic, by account: Account
    ) throws {
        guard let loss else { return }
        guard loss.name == accepted else {
            // An age would mean a later time, and so a larger loss, at each attempt.
            let from = time.map { "--from \(TimeText.format($0)) " } ?? ""
            throw TenancyRefusal.conflict(
                .needsConfirmation,
                "\(loss.problem). To keep these totals, create another derived topic. To continue, accept the loss by its "
                    + "name: \(from)--accept-loss \(loss.name)")
        }
        guard try rows.role(of: account, in: derived.tenant) == .admin else {
            throw TenancyRefusal.forbidden(needs: "the role 'admin' in tenant '\(derived.tenant)'. \(loss.problem)")
        }
    }
}
