// SPDX-License-Identifier: Apache-2.0

import AdminProtocol
import ArgumentParser
import PortalAPI
package import Primitives
import Text
import WireProtocol

/// `key=value` on the command line.
package struct Assignment: ExpressibleByArgument, Sendable, Equatable {
    package let key: String
    package let value: String

    package init?(argument: String) {
        guard let equals = argument.firstIndex(of: "="), equals > argument.startIndex else { return nil }
        key = String(argument[..<equals])
        value = String(argument[argument.index(after: equals)...])
    }
}

/// `0`, `0,3`, `2-5` or a mixture: which partitions.
package struct PartitionSet: ExpressibleByArgument, Sendable, Equatable {
    /// The most partitions in a set, so that a typo cannot exhaust the memory.
    private static let countMax = 1_000_000

    /// Ascending, each once.
    package let partitions: [PartitionIndex]

    package init?(argument: String) {
        guard let numbers = TypedPartitions.read(argument, countMax: Self.countMax) else { return nil }
        partitions = numbers.map { PartitionIndex($0) }
    }
}

/// `topic` or `topic:0,2-5`.
struct TopicSelection: ExpressibleByArgument, Sendable {
    static var defaultCompletionKind: CompletionKind { .topics }

    let message: Admin.TopicPartitions

    init?(argument: String) {
        let parts = argument.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
        guard let topic = parts.first, !topic.isEmpty else { return nil }
        var partitions: [PartitionIndex] = []
        if parts.count == 2 {
            guard let set = PartitionSet(argument: String(parts[1])) else { return nil }
            partitions = set.partitions
        }
        message = .with { ($0.topic, $0.partitions) = (String(topic), partitions) }
    }

    /// `orders:0` for `orders-0`, as the tool itself calls a partition; nil for names without a number at their end.
    var asPartition: String? {
        guard message.partitions.isEmpty, let hyphen = message.topic.lastIndex(of: "-") else { return nil }
        let number = message.topic[message.topic.index(after: hyphen)...]
        guard !number.isEmpty, number.allSatisfy(\.isNumber) else { return nil }
        return "\(message.topic[..<hyphen]):\(number)"
    }
}

/// A size on the command line, in bytes.
package struct SizeArgument: ExpressibleByArgument, Sendable {
    package let byteCount: Int

    package init(_ byteCount: Int) { self.byteCount = byteCount }

    package init?(argument: String) {
        guard let value = SizeText.parse(argument) else { return nil }
        byteCount = Int(value)
    }

    package var defaultValueDescription: String { Wording.bytes(Int64(byteCount)) }
}
