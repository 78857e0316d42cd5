// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import ClusterSecurity
internal import Groups
internal import KafkaProtocol
internal import Metadata
internal import Primitives
internal import Shard
internal import ShareGroups
internal import WireProtocol

/// Gives the link of another cluster what DescribeShareGroupOffsets leaves out: finished ranges and delivery counts.
struct ShareExportService {
    let node: NodeHandle

    func export(_ request: Admin.ShareExportRequest, to access: ClientAccess) async -> Admin.ShareExportResponse {
        var response = Admin.ShareExportResponse()
        for id in request.groupIDs {
            var group = Admin.ExportedShares()
            if access.allows(AccessNeed(.describe, .group, id)) {
                group = await shares(of: GroupID(id))
                access.keepDescribable(&group.shares, .topic, \.topic)
            } else {
                group.errorCode = ErrorCode.groupAuthorizationFailed.rawValue
            }
            response.groups.append(group)
        }
        return response
    }

    private func shares(of group: GroupID) async -> Admin.ExportedShares {
        await node.ask { shard, reply in
            ShareOffsets(shard: shard).states(of: group) { found in
                var answer = Admin.ExportedShares()
                if case .failure(let code) = found { answer.errorCode = code.rawValue }
                for (id, state) in ((try? found.get()) ?? [:]).sorted(by: { $0.key < $1.key }) {
                    guard let topic = shard.image.topic(id.topic) else { continue }
                    answer.shares.append(
                        .with { ($0.topic, $0.partition, $0.state) = (topic.name, id.index, state.encoded()) })
                }
                reply(answer)
            }
        }
    }
}
