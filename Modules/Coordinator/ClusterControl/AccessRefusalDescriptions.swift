// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
internal import Primitives

extension AccessRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .invalidResourceName(let byteCountMax): "a resource name must have 1 to \(byteCountMax) bytes"
        case .notTheCluster(let name):
            "'\(name)' is not the cluster: its name is \(ResourcePattern.clusterName), and its pattern literal"
        case .operationNotOfKind(let operation, let kind):
            "\(operation) is not an operation on a \(kind); the operations are "
                + kind.ruleOperations.map { "\($0)" }.joined(separator: ", ")
        case .notAnAddress(let text): "'\(text)' is not a numeric address such as 192.0.2.7 or 2001:db8::7, nor *"
        case .invalidName(let name): "'\(name)' is not a valid name for a user or role"
        case .tooManyEntries(let countMax): "the limit of \(countMax) is already reached"
        case .tooManyChanges(let countMax): "one request can change at most \(countMax) rules: send several"
        case .tooManyUsers(let countMax): "\(countMax) users already have credentials, which is the limit"
        case .invalidIterations(let count):
            "\(count) iterations: the number must be from \(ScramCredential.iterationsMin) to \(ScramCredential.iterationsMax)"
        case .notScram(let mechanism): "\(mechanism.rawValue) has no stored credentials"
        case .malformedCredential:
            "the salt must have 1 to \(AlterScramCredentials.Change.saltByteCounts.upperBound) bytes, and the keys the "
                + "length of the mechanism's hash"
        case .notOneTopic: "only a literal rule for a topic can be bound to a topic id"
        case .cannotExpire: "only a rule that allows one user something on one topic can have an end"
        case .otherTopic(let name, let id): "there is no topic '\(name)' with the id \(id)"
        case .invalidLabel(let byteCountMax): "the label of a password can have at most \(byteCountMax) bytes"
        case .unknownLabel(let label, let user): "user '\(user)' has no password with the label '\(label)'"
        case .tooManyCredentials(let user): "user '\(user)' has two passwords already: end one of them first"
        case .tooManyFilters: "the filters of the request go through too many rules: send several requests"
        case .otherSalt(let user): "the password of user '\(user)' was replaced meanwhile: try again"
        case .roleTakesNoGroups(let role): "the portal keeps the members of role '\(role)', so it takes no groups"
        case .unknownCredential(let user): "user '\(user)' has no credential of this mechanism"
        case .duplicateUser(let user): "the credential of user '\(user)' is changed more than once"
        }
    }
}
