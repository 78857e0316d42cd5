// SPDX-License-Identifier: Apache-2.0

package enum CompletenessEndpoints {
    package static let completeness = Endpoint<NoContent, TopicCompleteness>(
        .get, "topics/{topic}/completeness", "Whether what was written is stored and read, and how fresh it is",
        .viewer, query: [.environment, .periodStart, .periodEnd])
    package static let pipeline = Endpoint<NoContent, PipelineCompleteness>(
        .get, "completeness", "Whether the hops of a pipeline agree", .account,
        query: [.pipeline, .environment, .periodStart, .periodEnd])
    package static let objectives = Endpoint<NoContent, ObjectivesStatus>(
        .get, "topics/{topic}/objectives", "A topic's SLOs and their error budgets", .viewer, query: [.environment])
    package static let setObjectives = Endpoint<NewObjectives, ObjectivesStatus>(
        .put, "topics/{topic}/objectives", "Replace a topic's SLOs; an absent one is removed", .developer,
        query: [.environment])
}

extension Parameter {
    package static let periodStart = Parameter(
        name: "from", meaning: "A date, a time, or an age such as 90m, 24h or 7d; absent: 24 hours before `to`")
    package static let periodEnd = Parameter(name: "to", meaning: "A date, a time or an age; absent: now")
    package static let pipeline = Parameter(
        name: "topics", meaning: "2 to 10 topics in the order of the flow, separated by commas")
}
