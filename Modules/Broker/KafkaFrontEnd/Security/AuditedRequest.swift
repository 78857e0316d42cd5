// SPDX-License-Identifier: Apache-2.0

package import KafkaProtocol
package import Metadata
internal import Primitives

/// One change that an admin request asks for, as the audit describes it.
package struct AuditedPart: Equatable, Sendable {
    /// The kind and name of the resource, such as `topic:orders`.
    package var resource: String
    /// The change to the resource. It never contains a secret.
    var detail = ""

    package init(_ resource: String, _ detail: String = "") {
        self.resource = resource
        self.detail = detail
    }
}

/// A request that changes the cluster.
package protocol AuditedRequest: ProtocolRequest {
    /// Whether the request only validates and changes nothing.
    var validateOnly: Bool { get }
    /// Whether clients may send this every few seconds. It is then tallied like logins, and the response does not wait.
    var isRoutine: Bool { get }
    /// The parts of the request, in the order in which the response answers them.
    func auditedParts(in image: MetadataImage) -> [AuditedPart]
}

extension AuditedRequest {
    package var validateOnly: Bool { false }
    package var isRoutine: Bool { false }
}

/// A response that answers each part of its request.
package protocol AuditedResponse: ProtocolResponse {
    var partCodes: [Int16] { get }
}

extension APIKey {
    /// Whether its request is an `AuditedRequest`.
    var isAudited: Bool {
        switch self {
        case .offsetCommit, .createTopics, .deleteTopics, .deleteRecords, .writeTxnMarkers, .createAcls, .deleteAcls,
            .alterConfigs,
            .alterReplicaLogDirs, .createPartitions, .deleteGroups, .electLeaders, .incrementalAlterConfigs,
            .alterPartitionReassignments, .offsetDelete, .alterClientQuotas, .alterUserScramCredentials,
            .updateFeatures, .unregisterBroker, .addRaftVoter, .removeRaftVoter, .alterShareGroupOffsets,
            .deleteShareGroupOffsets:
            true
        default: false
        }
    }

    /// Whether an operator may need it to make `__audit` writable again, so that a full audit must not refuse it.
    var isRepair: Bool {
        switch self {
        case .deleteTopics, .deleteRecords, .alterConfigs, .incrementalAlterConfigs, .electLeaders,
            .alterPartitionReassignments, .unregisterBroker, .addRaftVoter, .removeRaftVoter:
            true
        default: false
        }
    }
}

extension OffsetCommitRequest: AuditedRequest {
    package var isRoutine: Bool { true }

    /// Commits by group members are not audited. The others come from admin tools, or from consumers that assign their
    /// own partitions.
    package func auditedParts(in image: MetadataImage) -> [AuditedPart] {
        guard memberID.isEmpty, generationIDOrMemberEpoch < 0 else { return [] }
        let names = topics.map { $0.name.isEmpty ? image.topic($0.topicID)?.name ?? "" : $0.name }
        return [AuditedPart("group:\(groupID)", "offsets of " + names.joined(separator: ", "))]
    }
}
