// SPDX-License-Identifier: Apache-2.0

package import WireProtocol

/// What a shard tells the front end that serves its clients. The shard calls it on its own loop.
package protocol ShardFrontEnd: AnyObject {
    /// Another broker passes on what a client has asked about partitions that this one leads.
    func serve(_ request: Replicas.AskLeaderRequest, reply: @escaping (Replicas.AskLeaderResponse) -> Void)
    /// The shard has a new metadata image.
    func metadataChanged(_ changes: ClientRuleChanges)
    /// Drops all pending callbacks after the loop has ended.
    func abandon()
}

/// Which of the rules for clients differ in a new metadata image.
package struct ClientRuleChanges: Sendable {
    static let all = ClientRuleChanges(hasQuotas: true, hasSecurity: true, hasMetricsSubscriptions: true)

    package let hasQuotas: Bool
    /// Access rules, roles or credentials.
    package let hasSecurity: Bool
    package let hasMetricsSubscriptions: Bool
}
