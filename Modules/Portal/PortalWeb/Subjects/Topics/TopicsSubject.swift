// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// The catalogue, and the topics that tenants own.
enum TopicsSubject {
    static let definition = Subject(
        api: TopicAPI.self, pages: TopicPages.self,
        contents: [TopicAlerts.self, AboutCard.self, LatestRecords.self, TopicPrograms.self, ArrivalView.self],
        styles: [PackageResources.topics_css],
        jobs: [
            .reconciliation, .columnWatch, .storageTopics, .topicActivity, .topicFields, .maskedTopicFields,
            DerivedWatch.job,
        ],
        provisionedRows: [OwnedTopic.self],
        indexedMembers: ["classification", "state", "takenFrom", "tenant"],
        searchedMembers: [
            OwnedTopic.kind: ["name", "tenant", "description"], TopicFields.kind: ["names", "parts", "documentation"],
        ])
}

package enum TopicPath {
    package static let list = PagePath("topics")
    package static let new = PagePath("topics", "new")
    package static func page(_ topic: String) -> PagePath { PagePath("topics", topic) }
    package static func arrival(at topic: String) -> PagePath { PagePath("topics", topic, "arrival") }
    package static func partitions(of topic: String) -> PagePath { PagePath("topics", topic, "partitions") }
    package static func connect(to topic: String) -> PagePath { PagePath("topics", topic, "connect") }
    package static func edit(_ topic: String) -> PagePath { PagePath("topics", topic, "edit") }
    package static func delete(_ topic: String) -> PagePath { PagePath("topics", topic, "delete") }
    package static func owner(of topic: String) -> PagePath { PagePath("topics", topic, "owner") }
    package static func workers(of topic: String) -> PagePath { PagePath("topics", topic, "workers") }
    package static func open(_ topic: String) -> PagePath { PagePath("topics", topic, "open") }
    package static func promotion(of topic: String) -> PagePath { PagePath("topics", topic, "promotion") }
    package static func access(to topic: String) -> PagePath { PagePath("topics", topic, "access") }
}
