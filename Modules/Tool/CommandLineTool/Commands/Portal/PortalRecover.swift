// SPDX-License-Identifier: Apache-2.0

import AdminClient
import ArgumentParser
import Foundation
import MyelinClient
import PortalAPI
import Primitives
import RecordBatch
import Tenancy
import Text

/// The way back in when no administrator can sign in. It writes the row of a password link into the portal's topic.
struct PortalRecover: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover", abstract: "Prints a password link when no administrator of the portal can sign in.",
        discussion: """
            It asks the cluster that has the portal's data, not the portal, and needs permission to read and write the \
            topic _portal, as a super user has. The link works once, for a day.

            EXAMPLES:
              myelin portal recover ann@example.com
              myelin portal recover bob@example.com --appoint --certificate admin.pem --portal https://portal.example.com
            """)

    @Argument(help: "Email address of the account.")
    var email: String

    @Flag(help: "The link also makes the account a platform administrator, and enables it if it is disabled.")
    var appoint = false

    @OptionGroup var portalOptions: PortalOptions
    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let portal = try portalOptions.session(common.connection, in: context).url
        let code = randomCode()
        var link = OneTimeLink(code: code, for: email, .password, at: currentTime())
        link.appoints = appoint ? true : nil
        try await node.withClient { client in
            guard try await hasRow("\(Account.kind)/\(link.account)", client) else {
                throw Failure("the portal of this cluster has no account '\(link.account)'")
            }
            try await client.store(link)
        }
        let shown = NewLink(url: "\(portal)/password?code=\(code)", code: code, expires: Moment(link.expiresAt))
        try context.show(shown.sentence, as: common.output)
    }

    /// Whether the newest record of a key has a value.
    private func hasRow(_ key: String, _ client: MyelinClient) async throws -> Bool {
        let partitions = [InternalTopic.portal.firstPartition]
        let consumer = Consumer(client, settings: ConsumerSettings())
        await consumer.assign(
            try await client.offsets(of: partitions, at: .earliest),
            upTo: try await client.offsets(of: partitions, at: .latest))
        var hasValue = false
        while await !consumer.hasReachedEnd {
            for found in try await consumer.poll() where found.keyText == key { hasValue = found.record.value != nil }
        }
        try await consumer.close()
        return hasValue
    }
}

/// Lets an operator claim a portal without its log. It writes the row of a setup code into the portal's topic.
struct PortalSetupCode: ParsableCommand, NodeCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup-code", abstract: "Prints a code with which the portal's first administrator registers.",
        discussion: """
            It asks the cluster that has the portal's data, not the portal, and needs permission to create and write \
            the topic _portal, as a super user has. Every portal accepts the code for an hour, until one account has \
            become the administrator.

            EXAMPLES:
              myelin portal setup-code
            """)

    @OptionGroup var common: CommonOptions

    func run(_ node: NodeSession, in context: CommandEnvironment) async throws {
        let code = randomCode()
        let row = SetupCode(code, at: currentTime())
        if try await node.client.id(of: .portal) == nil { try await node.client.createStateTopic(.portal) }
        try await node.withClient { try await $0.store(row) }
        try context.show(
            Sentence(code, ["code": .string(code), "expires": .string(Moment(row.validUntil).text)]), as: common.output)
    }
}

private func currentTime() -> Timestamp { Timestamp(Int64(Date().timeIntervalSince1970 * 1_000)) }

private func randomCode() -> String { (0..<20).map { _ in UInt8.random(in: .min ... .max) }.hexadecimal }

extension MyelinClient {
    /// Writes a row into the portal's topic, as a portal would.
    fileprivate func store<R: Row>(_ row: R) async throws {
        let topic = InternalTopic.portal
        let record = ProducerRecord(
            topic: topic.name, partition: topic.firstPartition.partition, key: SharedBytes("\(R.kind)/\(row.id)"),
            value: SharedBytes(String(decoding: try row.json(), as: UTF8.self)))
        let producer = Producer(self)
        _ = try await producer.produce(record)
        await producer.close()
    }
}
