// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity

extension AccessRefusal: CustomStringConvertible {
    public var description: String {
        switch self {
        case .invalidResourceName(let byteCountMax): "the name of a resource has 1 to \(byteCountMax) bytes"
        case .notTheCluster(let name):
            "'\(name)' is not the cluster: its name is \(ResourcePattern.clusterName), and its pattern literal"
        case .operationNotOfKind(let operation, let kind):
            "\(operation) is nothing that is done to a \(kind); there are "
                + kind.operations.map { "\($0)" }.joined(separator: ", ")
        case .notAnAddress(let text): "'\(text)' is not a numeric address such as 192.0.2.7 or 2001:db8::7, nor *"
        case .invalidName(let name): "'\(name)' cannot be the name of a user or role"
        case .tooManyEntries(let countMax): "there are \(countMax) already, the most there can be"
        case .tooManyChanges(let countMax): "one request can change \(countMax) rules: send several"
        case .tooManyUsers(let countMax): "\(countMax) users can log in already, the most there can be"
        case .invalidIterations(let count):
            "\(count) iterations: there can be \(ScramCredential.iterationsMin) to \(ScramCredential.iterationsMax)"
        case .notScram(let mechanism): "\(mechanism.rawValue) has no stored credentials"
        case .malformedCredential: "salt or keys have a length that the mechanism does not give them"
        case .unknownCredential(let user): "user '\(user)' has no credential of this mechanism"
        case .duplicateUser(let user): "the credential of user '\(user)' is changed more than once"
        case .levelTooLow(let level, let needed):
            "the cluster has \(Features.metadata.name) level \(level), access control needs \(needed): run "
                + "'myelin cluster upgrade --finalize' when every node runs the new version"
        }
    }
}
