// SPDX-License-Identifier: Apache-2.0

internal import Metadata
internal import Primitives

extension AlterPolicyRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .invalidName(let name):
            "'\(name)' is not a valid policy name: use at most \(TopicName.byteCountMax) letters, digits, '.', '_' and '-'"
        case .invalidTopics(let policy, let topics):
            "policy '\(policy)': '\(topics)' is not a valid topic pattern; write '*', 'payments.*' or a topic name"
        case .noRule(let policy): "policy '\(policy)' has no rule; write one like partitions=1..12"
        case .duplicateRule(let policy, let subject): "policy '\(policy)' has more than one rule about \(subject)"
        case .setting(let policy, let error): "policy '\(policy)': \(error)"
        case .duplicate(let name): "policy '\(name)' is changed more than once"
        case .unknown(let name): "there is no policy '\(name)'"
        case .tooMany(let countMax): "there can be at most \(countMax) policies: combine the rules for the same topics"
        }
    }
}
