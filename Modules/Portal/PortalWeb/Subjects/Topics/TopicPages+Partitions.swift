// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

// The tab Partitions.
extension TopicPages {
    @Sendable func showPartitions(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let topic = view.topic
        let partitions: [PartitionsBody.Partition]
        do {
            partitions = try await service.topics.partitions(of: topic.name, in: topic.environment, for: visit.account)
                .partitions
        } catch let error where !(error is TenancyRefusal) {
            guard let problem = Problem(error) else { throw error }
            return topicPage(.partitions, of: view, visit, Callout(Words.sentence(problem.details.detail), .warning))
        }
        let records = view.showsRecords ? href(TopicTab.records.path(of: topic.name), in: topic.environment) : nil
        let table = PartitionTable(
            partitions, showsBrokers: visit.account.isPlatformAdmin, recordsHref: records,
            tieredByteCount: view.live?.tier?.sizeBytes)
        return topicPage(.partitions, of: view, visit, Stack([Tiles(table.facts), table.list(ListQuery(visit))]))
    }
}
