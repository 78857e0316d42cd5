// SPDX-License-Identifier: Apache-2.0

internal import Tenancy
internal import Text

package enum TopicEndpoints {
    package static let topics = Endpoint<NoContent, List<TopicItem>>(
        .get, "topics", "The catalogue of topics", .account,
        query: [.search, .tenant, .mine, .classification, .onlyEnvironment, .topicOrder, .counts] + .paging)
    package static let createTopic = Endpoint<NewTopic, CreatedTopic>(
        .post(retry: .resumed), "tenants/{tenant}/topics", "Create a topic, or ask for one outside the guardrails",
        .developer)
    package static let checkTopic = Endpoint<NewTopic, TopicCheck>(
        .dryRun, "tenants/{tenant}/topics/check", "What stands against a topic; nothing is created", .developer)
    package static let topic = Endpoint<NoContent, TopicDetails>(
        .get, "topics/{topic}", "One topic, as people and its cluster know it", .account, query: [.environment])
    package static let partitions = Endpoint<NoContent, PartitionsBody>(
        .get, "topics/{topic}/partitions", "A topic's partitions with their replicas and offsets", .viewer,
        query: [.environment])
    package static let traffic = Endpoint<NoContent, List<TrafficSample>>(
        .get, "topics/{topic}/traffic", "The records written in each minute of the last three hours", .account,
        query: [.environment])
    package static let editTopic = Endpoint<TopicChange, TopicItem>(
        .patch(retry: .resumed), "topics/{topic}", "Change a topic", .developer,
        query: [.environment, .acceptedLoss], isVersioned: true)
    package static let checkEdit = Endpoint<TopicChange, TopicCheck>(
        .dryRun, "topics/{topic}/check", "What stands against a change of a topic; nothing is changed", .developer,
        query: [.environment])
    package static let promote = Endpoint<PromotionWish, PromotionView>(
        .post(retry: .atMostOnce), "topics/{topic}/promotion", "Bring a topic and its schemas to another environment",
        .developer, query: [.environment])
    package static let checkPromotion = Endpoint<PromotionWish, PromotionView>(
        .dryRun, "topics/{topic}/promotion/check", "What a promotion would do; nothing is changed", .developer,
        query: [.environment])
    package static let adoptTopic = Endpoint<Adoption, TopicItem>(
        .put, "topics/{topic}/owner", "Say whose a topic is that the cluster has", .platformAdmin, query: [.environment]
    )
    package static let assignWorkers = Endpoint<TopicWorkers, NoContent>(
        .put, "topics/{topic}/workers", "Withhold a storage topic of Kafka Connect from all but its workers", .admin,
        query: [.environment])
    package static let openTopic = Endpoint<NoContent, NoContent>(
        .delete, "topics/{topic}/workers", "Open a topic that is withheld as a storage topic", .platformAdmin,
        query: [.environment])
    package static let deleteTopic = Endpoint<NoContent, NoContent>(
        .delete, "topics/{topic}", "Delete a topic with its records", .admin, query: [.environment], isVersioned: true)
}

extension Parameter {
    package static let mine = Parameter(
        name: "mine", meaning: "Only what my tenants own", schema: ["type": "boolean"])
    package static let acceptedLoss = Parameter(
        name: "accept", meaning: "Needed if the change destroys records: the name of that loss, as the check gives it")
    package static let counts = Parameter(
        name: "counts", meaning: "Asks the cluster for the partitions, records and size of my tenants' topics",
        schema: ["type": "boolean"])
    package static let classification = Parameter(
        "classification", OwnedTopic.Classification.self, meaning: "Only topics of this classification")
    package static let onlyEnvironment = Parameter(
        name: "environment", meaning: "Only topics of this cluster; absent: of all")
    package static let topicOrder = Parameter(
        "sort", TopicOrder.self, meaning: "By name, or with the highest rate, size or time of the last write first")
}
