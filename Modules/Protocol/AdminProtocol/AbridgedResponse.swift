// SPDX-License-Identifier: Apache-2.0

internal import Primitives
public import WireProtocol

/// The answer to an action that cannot be repeated for each page, such as a failover.
///
/// The action is always done for all topics. An answer that exceeds a message lists some of them, and counts the rest.
/// - SeeAlso: docs/contributing/formats/rpc.md, "Lists"
public protocol AbridgedResponse: Message {
    /// Keeps `count` topics, and counts the others.
    mutating func abridge(to count: Int)
}

extension AbridgedResponse {
    /// The answer itself if it fits into a message, or else one with at most 1,000 topics.
    public func fittingMessage() -> Self {
        var (answer, count) = (self, 1_000)
        while count > 0, Payload(answer).byteCount > RPCLimits().messageBytesMax {
            answer = self
            answer.abridge(to: count)
            count /= 2
        }
        return answer
    }
}

extension Admin.LinkChangeResponse: AbridgedResponse {
    public mutating func abridge(to count: Int) {
        let omitted = topics.cut(after: count)
        omittedCount += Int64(omitted.count)
        omittedPartitionCount += omitted.clampedSum { Int64($0.partitionCount) }
        findings.append(.with { ($0.duty, $0.kind, $0.problem) = ("topics", .note, abridgedNote) })
    }
}

extension Admin.LinkDeleteResponse: AbridgedResponse {
    public mutating func abridge(to count: Int) {
        omittedCount += Int64(releasedTopics.cut(after: count).count)
        warnings.append("The answer is too long to list every topic.")
    }
}

extension Admin.LinkForgetResponse: AbridgedResponse {
    public mutating func abridge(to count: Int) { omittedCount += Int64(copies.cut(after: count).count) }
}

extension Admin.LinkSwitchResponse: AbridgedResponse {
    /// Keeps the topics with the most unmirrored records. A failback can also have a warning for each topic.
    public mutating func abridge(to count: Int) {
        topics.sort { $0.unmirroredCount > $1.unmirroredCount }
        let omitted = topics.cut(after: count)
        topics.sort { $0.name < $1.name }
        omittedCount += Int64(omitted.count)
        omittedUnmirroredCount = omittedUnmirroredCount.clampedPlus(omitted.clampedSum(\.unmirroredCount))
        // Each topic that is left out has a warning too, and is counted there.
        _ = verdict.leftOut.cut(after: count)
        let untold = warnings.cut(after: count)
        warnings.append(abridgedNote + (untold.isEmpty ? "" : ", and omits \(untold.count) warnings"))
    }
}

extension Admin.ClusterRestoreResponse: AbridgedResponse {
    /// The topics give way long before the flaws, because no later command can tell which topics lack records.
    public mutating func abridge(to count: Int) {
        let omitted = topics.cut(after: count)
        omittedCount += Int64(omitted.count)
        omittedByteCount += omitted.clampedSum(\.byteCount)
        for place in verdict.checks.indices {
            let untold = verdict.checks[place].flaws.cut(after: count * 1_000)
            verdict.checks[place].omittedCount += Int64(untold.count)
            if verdict.checks[place].name == "topics" {
                verdict.checks[place].notes.insert(Admin.Flaw("topics:abridged", abridgedNote), at: 0)
            }
        }
    }
}

private let abridgedNote = "the answer is too long to list every topic"

extension Array {
    /// Removes and returns all but the first `count` elements.
    fileprivate mutating func cut(after count: Int) -> [Element] {
        let rest = Array(dropFirst(count))
        removeLast(rest.count)
        return rest
    }
}
