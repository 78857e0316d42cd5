// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// The catalogue, and the topics that tenants own.
enum TopicsSubject {
    static let definition = Subject(
        api: TopicAPI.self, pages: TopicPages.self,
        contents: [TopicIntro.self, TopicGlimpse.self, TopicPrograms.self, ArrivalView.self],
        styles: [PackageResources.topics_css],
        jobs: [.reconciliation, .columnWatch, .storageTopics, .topicActivity, .topicFields, DerivedWatch.job],
        provisionedRows: [OwnedTopic.self],
        indexedMembers: ["classification", "state", "takenFrom", "tenant"],
        searchedMembers: [
            OwnedTopic.kind: ["name", "tenant", "description"], TopicFields.kind: ["names", "parts", "documentation"],
        ])
}

enum TopicPath {
    static let list = PagePath("topics")
    static let new = PagePath("topics", "new")
    static func page(_ topic: String) -> PagePath { PagePath("topics", topic) }
    static func arrival(at topic: String) -> PagePath { PagePath("topics", topic, "arrival") }
    static func edit(_ topic: String) -> PagePath { PagePath("topics", topic, "edit") }
    static func delete(_ topic: String) -> PagePath { PagePath("topics", topic, "delete") }
    static func owner(of topic: String) -> PagePath { PagePath("topics", topic, "owner") }
    static func workers(of topic: String) -> PagePath { PagePath("topics", topic, "workers") }
    static func open(_ topic: String) -> PagePath { PagePath("topics", topic, "open") }
    static func promotion(of topic: String) -> PagePath { PagePath("topics", topic, "promotion") }
    static func access(to topic: String) -> PagePath { PagePath("topics", topic, "access") }
}
