// SPDX-License-Identifier: Apache-2.0

package enum TierEndpoints {
    package static let deletedTopics = Endpoint<NoContent, List<DeletedTopicItem>>(
        .get, "deleted-topics", "Deleted topics that can be restored from the object store", .account,
        query: [.environment, .tenant] + .paging)
    package static let undeleteTopic = Endpoint<NoContent, CreatedTopic>(
        .post(retry: .resumed), "topics/{topic}/undelete", "Restore a deleted topic from the object store", .admin,
        query: [.environment, .deletedID])
}

extension Parameter {
    package static let deletedID = Parameter(
        name: "id", meaning: "Chooses among deleted topics of this name; absent: the one deleted last")
}
