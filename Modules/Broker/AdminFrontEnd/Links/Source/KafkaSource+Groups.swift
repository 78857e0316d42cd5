// SPDX-License-Identifier: Apache-2.0

internal import Groups
internal import KafkaAdminProtocol
internal import KafkaClient
internal import KafkaProtocol
internal import Linking
internal import Primitives

extension KafkaSource {
    /// The groups in one DescribeConfigs.
    private static let settingsGroupCountMax = 500
    /// Kafka's `ConfigResource.Type.GROUP` and `ConfigSource.GROUP_CONFIG`.
    private static let groupResource: Int8 = 32
    private static let groupSource: Int8 = 8
    /// A group that only a permission for all groups covers.
    private static let unusedGroup = "myelin-link-permission-check"

    func groups(mirrorNames: [String: String], readsOffsets: Bool) async throws(RemoteFault) -> SourceGroups {
        try await SourceGroups.read(from: cluster, mirrorNames: mirrorNames, readsOffsets: readsOffsets)
    }

    func listsAllGroups() async throws(RemoteFault) -> Bool {
        // Asking for the topic by its name would be logged as a denial if the link may not describe it.
        let offsets = try await cluster.metadata(topics: nil).topics.first { $0.name == OffsetsTopic.name }
        if let partition = offsets?.partitions.first(where: { $0.leaderID < 0 }) {
            throw RemoteFault(
                .refused(.coordinatorNotAvailable),
                "the source does not list all groups: \(OffsetsTopic.name)-\(partition.partitionIndex) has no leader")
        }
        var description = DescribeClusterRequest()
        description.includeClusterAuthorizedOperations = true
        // The operations are 0 without Describe on the cluster. Unlike the next question, this logs no denial.
        if let answer = try? await cluster.send(description), answer.clusterAuthorizedOperations > 0 { return true }
        var request = DescribeGroupsRequest()
        request.groups = [Self.unusedGroup]
        do throws(RemoteFault) {
            // Any broker checks the permission before it looks whether it is the coordinator.
            return try await cluster.send(request).groups.first?.errorCode
                != ErrorCode.groupAuthorizationFailed.rawValue
        } catch {
            guard error.kind == .unsupported else { throw error }
            throw RemoteFault(.unsupported, "the source does not tell whether it lists all groups: \(error.message)")
        }
    }

    func topics(of group: GroupID, isShare: Bool) async throws(RemoteFault) -> Set<String> {
        if isShare { return try await topics(ofShareGroup: group) }
        var request = OffsetFetchRequest()
        (request.groupID, request.topics) = (group.rawValue, nil)
        let response = try await cluster.send(request, toCoordinatorOf: group.rawValue, versions: 2...7)
        guard response.errorCode != ErrorCode.groupIDNotFound.rawValue else { return [] }
        guard response.errorCode == 0 else {
            throw RemoteFault(code: response.errorCode, "the offsets of group '\(group)'")
        }
        let read = response.topics.filter { $0.partitions.contains { $0.committedOffset >= 0 || $0.errorCode != 0 } }
        return Set(read.map(\.name))
    }

    private func topics(ofShareGroup group: GroupID) async throws(RemoteFault) -> Set<String> {
        let request = DescribeShareGroupOffsetsRequest(allOf: [group])
        let response = try await cluster.send(request, toCoordinatorOf: group.rawValue)
        guard response.firstErrorCode != ErrorCode.groupIDNotFound.rawValue else { return [] }
        guard response.firstErrorCode == 0, let answer = response.groups.first else {
            throw RemoteFault(code: response.firstErrorCode, "the offsets of share group '\(group)'")
        }
        return Set(
            answer.partitions.filter { $0.answer.startOffset >= 0 || $0.answer.errorCode != 0 }.map(\.place.topic))
    }

    func groupSettings(including groups: [GroupID]) async throws(RemoteFault) -> SourceGroupSettings {
        var (found, ids) = (SourceGroupSettings(), Set(groups))
        do throws(RemoteFault) {
            var request = ListConfigResourcesRequest()
            request.resourceTypes = [Self.groupResource]
            let listing = try await cluster.send(request, versions: 1...1)
            guard listing.errorCode == 0 else {
                throw RemoteFault(code: listing.errorCode, "to list the groups that have settings")
            }
            ids.formUnion(listing.configResources.map { GroupID($0.resourceName) })
        } catch {
            guard error.kind == .unsupported || error.kind == .refused(.clusterAuthorizationFailed) else { throw error }
            found.listingFault = error
        }
        for batch in ids.sorted().batches(of: Self.settingsGroupCountMax) {
            var request = DescribeConfigsRequest()
            request.resources = batch.map { id in
                var resource = DescribeConfigsRequest.DescribeConfigsResource()
                (resource.resourceType, resource.resourceName) = (Self.groupResource, id.rawValue)
                resource.configurationKeys = nil
                return resource
            }
            for id in batch {
                found.groups[id] = .failure(RemoteFault(.malformed, "the source omits the settings of group '\(id)'"))
            }
            for result in try await cluster.send(request, versions: 1...4).results {
                var values = SourceGroupSettings.Values()
                for config in result.configs {
                    values[config.name] = config.value.map { ($0, config.configSource == Self.groupSource) }
                }
                found.groups[GroupID(result.resourceName)] =
                    result.errorCode == 0
                    ? .success(values)
                    : .failure(RemoteFault(code: result.errorCode, "the settings of group '\(result.resourceName)'"))
            }
        }
        return found
    }
}
