// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import Tenancy

// The flaws of tables, and masks that would delete values which only a table has.
extension LakeService {
    package func acceptLoss(_ name: String, of topic: String, in environment: String?, by account: Account) async throws
    {
        let environment = try self.environment(environment).name
        let loss = try await store.change { try $0.lake.acceptLoss(name, of: topic, in: environment, by: account) }
        RequestTrail.note { $0.fields += loss?.sortedColumns.map { "\($0.path) in \($0.rowCount) rows" } ?? [name] }
    }

    package func withdraw(learnedMasks masks: [String], of topic: String, in environment: String?, by account: Account)
        async throws
    {
        let environment = try self.environment(environment).name
        try await store.change { try $0.lake.withdraw(learnedMasks: masks, of: topic, in: environment, by: account) }
    }

    /// What new masks would do to the topic's table, and to those with its dead letters. Only a worker can count it.
    package func warnings(aboutMasks masks: [String], of topic: OwnedTopic) async throws -> [String] {
        let heads = try await store.read { rows in
            let present = try rows.find(OwnedTopic.self, topic.id)?.maskedFields ?? []
            return Set(masks).isSubset(of: present) ? [] : try rows.lake.heads(in: topic.environment)
        }
        return heads.filter { $0.topic == topic.name || $0.custody.origins?.contains(topic.name) == true }
            .filter { $0.state != .dropped && $0.recordCount > 0 }
            .map {
                "A new mask also deletes values from the table of \($0.topic): every field of that name, and the keys "
                    + "and values that may hold it. If that concerns rows which the topic no longer has, the table is "
                    + "withheld until an administrator accepts the loss, or the mask is withdrawn."
            }
    }
}

extension TableLossView {
    init(_ loss: MaskLoss) {
        self.init(
            name: loss.name, rows: loss.rowCount,
            columns: loss.sortedColumns.map { Column(name: $0.path, rows: $0.rowCount) },
            learnedMasks: loss.learnedMasks)
    }
}

extension TableFlawView {
    init(_ flaw: TableFlaw, isAccepted: Bool) {
        self.init(
            name: flaw.name, problem: flaw.problem.asSentence, remedy: flaw.remedy,
            concernsHistory: flaw.concernsHistory, isAccepted: isAccepted)
    }
}
