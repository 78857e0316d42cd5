// SPDX-License-Identifier: Apache-2.0

import AdminClient
import AdminProtocol
import MyelinClient
import Primitives
import ToolRecords
import WireProtocol

/// A command on a team's topics, records or groups. One method that takes `some ClusterSession` can serve both ways.
protocol TeamCommand: NodeCommand, PortalCapable {
    func run(_ portal: TeamSession, in context: CommandEnvironment) async throws
}

extension TeamCommand {
    func run(in context: CommandEnvironment) async throws {
        guard let portal = try chosenPortal(in: context) else { return try await askNode(in: context) }
        try await portal.explainingFailures(on: context.console) { try await run(portal, in: context) }
    }
}

/// What the RPC port and the portal both offer. The answers are the RPC port's messages, so one report shows either.
protocol ClusterSession: Sendable {
    /// Names the cluster in a confirmation.
    var place: String { get }
    /// The fields of documents that this session does not learn, and that are shown as null.
    var unknownFields: Set<String> { get }

    /// The failure for one item's error. If the name was not found, it suggests the nearest one.
    func failure(_ error: RPCError, about subject: Subject) async -> Failure
    /// The failure with this session's options added to the commands that it suggests.
    func addingOptions(to failure: Failure) -> Failure

    /// - Parameter prefixes: A hint. The list may have other topics too.
    func listTopics(prefixes: [String], includingInternal: Bool) async throws -> Admin.TopicListResponse
    func summarizeTopics(_ names: [String]) async throws -> [Admin.TopicSummary]
    func describeTopics(_ names: [String]) async throws -> [Admin.TopicDescription]
    func createTopics(_ topics: [Admin.NewTopic], validateOnly: Bool) async throws -> [Admin.TopicOutcome]
    /// The records that a change would destroy, or why it would be refused.
    func loss(by alteration: Admin.TopicAlteration, isDryRun: Bool) async throws -> Result<Admin.Flaw?, RPCError>
    /// - Parameter loss: The name of the loss of records that the user has accepted.
    func alterTopics(
        _ alterations: [Admin.TopicAlteration], accepting loss: String?, validateOnly: Bool
    ) async throws -> [Admin.TopicOutcome]
    func deleteTopics(_ names: [String], validateOnly: Bool, skipsUpload: Bool) async throws -> [Admin.TopicOutcome]

    func listGroups(states: [String], types: [String]) async throws -> Admin.GroupListResponse
    func describeGroups(_ ids: [String]) async throws -> [Admin.GroupDescription]
    /// - Parameter ids: Empty for all groups.
    func groupLag(_ ids: [String], topics: [String]) async throws -> [Admin.GroupLag]
    func resetOffsets(_ request: Admin.GroupOffsetResetRequest) async throws -> Admin.GroupOffsetResetResponse
    func deleteGroups(_ ids: [String], validateOnly: Bool) async throws -> [Admin.GroupOutcome]

    func partitions(of topic: String) async throws -> [PartitionIndex]
    func settings(of topic: String) async throws -> [String: String]
    /// After how many milliseconds a topic deletes its records; nil if their age does not matter.
    func retention(of topic: String) async throws -> Int64?
    /// The types of the fields in a topic's latest records.
    func knownTypes(of topic: String) async throws -> KnownTypes
    func registry(_ options: RegistryOptions, in context: CommandEnvironment) throws -> RegistrySession
    /// Opens a sink for the time of `body`, and waits for every acknowledgement after it.
    ///
    /// - Returns: What was stored, also when something failed.
    func produce(
        to topic: String, with settings: ProducerSettings, _ body: (any RecordSink) async throws -> Void
    ) async throws -> (tally: ProduceTally, failure: (any Error)?)
    /// What records for `topic` wait for, and a command that tells more.
    func obstacle(to topic: String) async -> Failure
}

extension NodeSession: ClusterSession {
    var place: String { address.text }
    var unknownFields: Set<String> { [] }

    func addingOptions(to failure: Failure) -> Failure { failure.repeating(connection) }

    func listTopics(prefixes: [String], includingInternal: Bool) async throws -> Admin.TopicListResponse {
        try await client.topicList(prefixes: prefixes, includingInternal: includingInternal)
    }

    func summarizeTopics(_ names: [String]) async throws -> [Admin.TopicSummary] {
        try await client.topics(names, includingInternal: true)
    }

    func describeTopics(_ names: [String]) async throws -> [Admin.TopicDescription] {
        try await client.describeTopics(names)
    }

    func createTopics(_ topics: [Admin.NewTopic], validateOnly: Bool) async throws -> [Admin.TopicOutcome] {
        try await client.createTopics(topics, validateOnly: validateOnly)
    }

    func loss(by alteration: Admin.TopicAlteration, isDryRun: Bool) async throws -> Result<Admin.Flaw?, RPCError> {
        try await loss(ofAltering: .topic(alteration.name), alteration.configs, isDryRun: isDryRun)
    }

    func loss(
        ofAltering resource: Admin.ConfigResource, _ alterations: [Admin.ConfigAlteration], isDryRun: Bool
    ) async throws -> Result<Admin.Flaw?, RPCError> {
        guard alterations.contains(where: \.mayDestroyRecords) else { return .success(nil) }
        let outcome = try await client.losses(ofAltering: [resource], alterations, precedesChange: !isDryRun).first
        return outcome?.error.map(Result.failure) ?? .success(outcome?.loss)
    }

    func alterTopics(
        _ alterations: [Admin.TopicAlteration], accepting loss: String?, validateOnly: Bool
    ) async throws -> [Admin.TopicOutcome] {
        try await client.alterTopics(alterations, validateOnly: validateOnly)
    }

    /// Asks again for the topics that are still being uploaded. The deadline outlasts the wait for a store's lease.
    func deleteTopics(_ names: [String], validateOnly: Bool, skipsUpload: Bool) async throws -> [Admin.TopicOutcome] {
        let deadline = ContinuousClock.now + .seconds(30)
        var outcomes = try await client.deleteTopics(names, validateOnly: validateOnly, skipsUpload: skipsUpload)
        while ContinuousClock.now < deadline {
            let pending = outcomes.indices.filter {
                outcomes[$0].error?.reason == Admin.TopicDeleteRequest.uploadPendingReason
                    && outcomes[$0].error?.isRetryable == true
            }
            guard !pending.isEmpty else { break }
            try await Task.sleep(for: .milliseconds(500))
            let later = try await client.deleteTopics(pending.map { outcomes[$0].name })
            for (place, outcome) in zip(pending, later) { outcomes[place] = outcome }
        }
        return outcomes
    }

    func listGroups(states: [String], types: [String]) async throws -> Admin.GroupListResponse {
        try await client.groupList(states: states, types: types)
    }

    func describeGroups(_ ids: [String]) async throws -> [Admin.GroupDescription] {
        try await client.describeGroups(ids)
    }

    func groupLag(_ ids: [String], topics: [String]) async throws -> [Admin.GroupLag] {
        try await client.groupLag(ids, topics: topics)
    }

    func resetOffsets(_ request: Admin.GroupOffsetResetRequest) async throws -> Admin.GroupOffsetResetResponse {
        try await client.call(Admin.groupOffsetReset, request)
    }

    func deleteGroups(_ ids: [String], validateOnly: Bool) async throws -> [Admin.GroupOutcome] {
        try await client.deleteGroups(ids, validateOnly: validateOnly)
    }

    func partitions(of topic: String) async throws -> [PartitionIndex] {
        try await describe(topic).partitions.map(\.partition)
    }

    func settings(of topic: String) async throws -> [String: String] {
        Dictionary(try await describe(topic).configs.map { ($0.name, $0.value ?? "") }) { $1 }
    }

    func retention(of topic: String) async throws -> Int64? {
        let settings = try await settings(of: topic)
        guard settings["cleanup.policy"]?.contains("delete") == true else { return nil }
        return settings["retention.ms"].flatMap { Int64($0) }.flatMap { $0 < 0 ? nil : $0 }
    }

    func registry(_ options: RegistryOptions, in context: CommandEnvironment) throws -> RegistrySession {
        try options.session(self, in: context)
    }

    func produce(
        to topic: String, with settings: ProducerSettings, _ body: (any RecordSink) async throws -> Void
    ) async throws -> (tally: ProduceTally, failure: (any Error)?) {
        try await attemptSending(with: settings) { try await body($0) }
    }
}
