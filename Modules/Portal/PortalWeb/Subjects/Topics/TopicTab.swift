// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// A page of a topic. Each has an address of its own, which the subject that fills the page serves.
enum TopicTab: String, Sendable {
    case overview = "Summary"
    case table = "Iceberg table"
    case records = "Records"
    case schema = "Value schema"
    case keySchema = "Key schema"
    case consumers = "Consumer groups"
    case completeness = "Completeness"
    case partitions = "Partitions"
    case copies = "Copies"
    case lineage = "Lineage"
    case access = "Grants"
    case connect = "Connect a client"
    case settings = "Topic"
    case erasure = "Erasure"

    func path(of topic: String) -> PagePath {
        switch self {
        case .overview: TopicPath.page(topic)
        case .table: LakePath.table(of: topic)
        case .records: PagePath("topics", topic, "records")
        case .schema: SchemaPath.page(of: topic, "value")
        case .keySchema: SchemaPath.page(of: topic, "key")
        case .consumers: GroupPath.consumers(of: topic)
        case .completeness: CompletenessPath.page(of: topic)
        case .partitions: TopicPath.partitions(of: topic)
        case .copies: RegionPath.copies(of: topic)
        case .lineage: PagePath("topics", topic, "lineage")
        case .access: TopicPath.access(to: topic)
        case .connect: TopicPath.connect(to: topic)
        case .settings: TopicPath.edit(topic)
        case .erasure: ErasurePath.page(of: topic)
        }
    }

    func isOffered(in view: TopicView, of service: SelfService) -> Bool {
        switch self {
        case .overview: true
        case .table: view.table != nil || view.mayEdit && view.storage == nil && service.lake.access != nil
        case .records, .consumers, .completeness: view.showsRecords
        case .schema, .keySchema: view.showsSchemas
        case .partitions: view.role != nil || view.showsRecords
        case .copies: service.regions.concernsLinks(view)
        case .lineage: view.showsRecords || !view.ownAccess.isEmpty
        case .access: view.storage == nil
        case .connect: view.storage == nil && (view.role != nil || view.ownAccess.contains { $0.state == .ready })
        case .settings, .erasure: view.role != nil
        }
    }
}
