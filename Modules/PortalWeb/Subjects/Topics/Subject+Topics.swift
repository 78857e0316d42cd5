// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

extension Subject {
    /// The catalogue, and the topics that tenants own.
    static let topics = Subject(
        routes: \.topicRoutes,
        pages: \.topicPages,
        contents: [TopicsView.self, TopicFrame.self, TopicPage.self, ArrivalView.self],
        jobs: [.reconciliation],
        provisionedRows: [OwnedTopic.self],
        indexedMembers: ["state", "takenFrom", "tenant"],
        searchedMembers: [OwnedTopic.kind: ["name", "tenant", "description"]])
}

extension PagePath {
    static let topics = PagePath("topics")
    static let newTopic = PagePath("topics", "new")
    static func topic(_ topic: String) -> PagePath { PagePath("topics", topic) }
    static func arrival(at topic: String) -> PagePath { PagePath("topics", topic, "arrival") }
    static func editTopic(_ topic: String) -> PagePath { PagePath("topics", topic, "edit") }
    static func deleteTopic(_ topic: String) -> PagePath { PagePath("topics", topic, "delete") }
    static func owner(of topic: String) -> PagePath { PagePath("topics", topic, "owner") }
    static func access(to topic: String) -> PagePath { PagePath("topics", topic, "access") }
}
