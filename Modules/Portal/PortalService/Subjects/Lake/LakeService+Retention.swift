// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Governance
internal import Iceberg
internal import LakeFiles
internal import Primitives
internal import Tenancy
internal import WireProtocol

extension LakeService {
    /// The checks before a table's retention changes.
    ///
    /// - Parameter decide: The whole request. It is tried first, so that nobody confirms what would then be refused.
    /// - Returns: The proposal, if the readers of a product get notice first.
    func admit(
        retentionDays days: Int?, of table: LakeTable?, isConfirmed: Bool, by account: Account,
        _ decide: @escaping ChangeTerms.Decision<Void>
    ) async throws -> AwaitsNotice? {
        guard let days, let table, days != table.retentionDays ?? 0 else { return nil }
        let head = try await store.read { rows in
            var draft = Draft(rows, at: rows.now)
            try decide(&draft)
            return try rows.find(LakeHead.self, table.uuid)
        }
        if !isConfirmed, table.isShortened(byRetentionDays: days), let head,
            let loss = try await loss(to: LakeRetention(dayCount: days), of: head)
        {
            let exception = table.current == true ? ", except those on which its current state rests" : ""
            throw TenancyRefusal.conflict(
                .needsConfirmation,
                "this retention deletes \(loss) of \(table.fullName)\(exception). A longer one does not bring them back"
                    + Conflict.confirmationAdvice)
        }
        return try await termsService.proposal(
            for: .setTableRetention(topic: table.topic, days: days), in: table.environment, by: account)
    }

    /// Refuses a new retention under which a table would keep personal data for longer than its topic may.
    ///
    /// - Parameter days: 0 for no limit.
    func requireCompliance(
        ofRetentionDays days: Int?, replacing table: LakeTable?, for topic: OwnedTopic, in cluster: ClusterEnvironment
    ) async throws {
        guard let days, topic.classification == .personal, topic.exception == nil,
            LakeTable.retentionDaysRange.contains(days), table == nil || days != table?.retentionDays ?? 0
        else { return }
        let milliseconds = days == 0 ? -1 : Int64(days) * 86_400_000
        let setting = Admin.ConfigSetting.with { ($0.name, $0.value) = ("retention.ms", "\(milliseconds)") }
        let violations = try await cluster.ask { try await $0.testTopic(name: topic.name, settings: [setting]) }
        for violation in violations where violation.subject == setting.name {
            guard let allowed = PolicySubject(setting.name).quantity(of: violation.validValue) else { continue }
            let limit = LakeRetention.dayCount(ofTopicRetention: allowed, cleanupPolicy: "delete")
            // A policy's lower bound protects the topic's consumers, and does not concern a table.
            guard limit > 0, days == 0 || days > limit else { continue }
            throw TenancyRefusal.invalid(
                field: "retentionDays",
                "has to be from 1 to \(limit), because the topic has personal data, and policy '\(violation.policy)' "
                    + "limits its retention", validValue: "\(limit)")
        }
    }

    /// The rows that would go now, in words; nil if there are none.
    private func loss(to retention: LakeRetention, of head: LakeHead) async throws -> String? {
        guard !head.awaitsFormerRows else { return "an unknown number of rows" }
        guard let name = head.metadataFile else { return nil }
        let lake = try requireAccess().files
        guard let table = try? await lake.table(at: lake.url(of: name)) else {
            throw ClusterTrouble.unable(
                environment: head.environment,
                because: "the lake does not tell how many rows the retention would delete")
        }
        let days = retention.expiredDays(at: clock.now)
        let count = table.files.filter { days.contains($0.day) }.reduce(0) { $0 + $1.recordCount }
        return count == 0 ? nil : "\(count) row\(count == 1 ? "" : "s")"
    }
}
