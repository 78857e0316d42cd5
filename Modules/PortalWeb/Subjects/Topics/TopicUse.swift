// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Metering
internal import PortalService
internal import Tenancy
internal import Usage

/// The parts of a topic's page that come from its usage. A part is nil if the account may not see it.
struct TopicUse: Sendable {
    struct Trust: Sendable {
        let verdict: String
        let auditHref: PagePath
        let isIncomplete: Bool
    }

    var trust: Trust?
    var lineage: Panel?
    var cost: Panel?
}

extension PortalPages {
    /// How long a page waits for a part that it can be shown without.
    private static let patience = Duration.seconds(2)
    /// The most applications and topics that the delete action names.
    private static let affectedCountMax = 10

    /// Nil if `load` fails or takes too long.
    func unlessSlow<Value: Sendable>(_ load: @escaping @Sendable () async throws -> Value) async -> Value? {
        await withTaskGroup(of: Value?.self) { group in
            group.addTask { try? await load() }
            group.addTask {
                try? await Task.sleep(for: Self.patience)
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
    }

    func use(of view: TopicView, for account: Account) async -> TopicUse {
        async let trust = view.showsRecords ? trust(in: view.topic, for: account) : nil
        async let cost = view.role != nil ? costPanel(of: view.topic, for: account) : nil
        return await TopicUse(trust: trust, lineage: lineagePanel(of: view, for: account), cost: cost)
    }

    private func trust(in topic: OwnedTopic, for account: Account) async -> TopicUse.Trust {
        let audit = await unlessSlow {
            try await service.completeness(of: topic.name, in: topic.environment, for: account)
        }
        return TopicUse.Trust(
            verdict: audit?.summary ?? "Whether every event has arrived cannot be told now.",
            auditHref: href(.completeness(of: topic.name), in: topic.environment),
            isIncomplete: audit?.completeness.verdict == .incomplete)
    }

    private func costPanel(of topic: OwnedTopic, for account: Account) async -> Panel {
        var panel = Panel(title: "What it costs, and whom it serves", text: "This cannot be told now.")
        if !topic.tenant.isEmpty { panel.link = PageLink("Costs of \(topic.tenant)", .costs(of: topic.tenant)) }
        let monthly = await unlessSlow {
            try await service.cost(ofTopic: topic.name, in: topic.environment, during: .current, for: account)
        }
        guard let monthly else { return panel }
        let (cost, money) = (monthly.value, monthly.tariff.currency.words)
        let credit = cost.credit < 0 ? " Its owner is credited \(money(-cost.credit)) for what other teams read." : ""
        panel.text = "\(money(cost.sum)) this month so far.\(credit)"
        let rows = cost.users.map { user -> [TableView.Cell] in
            let notes = [
                user.writtenByteCount > 0 ? "wrote \(Words.size(user.writtenByteCount))" : nil,
                user.readByteCount > 0 ? "read \(Words.size(user.readByteCount))" : nil,
                user.payer == TenantFlow.unallocated ? "no team pays" : "\(user.payer) pays",
            ]
            return [
                .init(
                    user.application.isEmpty ? "Storage and other users" : user.application,
                    note: notes.compactMap(\.self).joined(separator: ", ")), .init(money(user.amount)),
            ]
        }
        panel.table = TableView(["Application", "Amount"], rows: rows)
        return panel
    }

    /// The action that deletes a topic, with what would break.
    func deletion(of topic: OwnedTopic, _ visit: Visit) async -> ActionView {
        let impact = await unlessSlow {
            try await service.impact(of: topic.name, in: topic.environment, for: visit.account)
        }
        let affected = impact?.sentences(about: topic.name) ?? []
        let outlook =
            impact == nil
            ? "Who would break cannot be told now."
            : affected.isEmpty ? "No program was seen using it." : "These would break:"
        let omittedCount = affected.count - Self.affectedCountMax
        return ActionView(
            csrf: visit.session.csrfToken, does: "Delete the topic",
            consequence:
                "All its events and schemas are gone for everybody, and nobody can bring them back. \(outlook)",
            button: "Delete \(topic.name)", href: href(.deleteTopic(topic.name), in: topic.environment),
            isDanger: true,
            affected: affected.prefix(Self.affectedCountMax) + (omittedCount > 0 ? ["and \(omittedCount) more"] : []))
    }
}

extension TopicImpact {
    fileprivate func sentences(about topic: String) -> [String] {
        func sentence(_ seen: SeenLink, _ verb: String) -> String {
            let contact = tenants.first { $0.name == seen.userTenant && !$0.contact.isEmpty }?.contact
            let object = seen.edge.topic == topic ? "it" : seen.edge.topic
            return "\(seen.userName), which \(verb) \(object) \(TimeText(seen.edge.lastSeen).ago)"
                + (contact.map { " (ask in \($0))" } ?? "")
        }
        return consumers.map { sentence($0, "read") } + producers.map { sentence($0, "wrote") }
            + topics.map { "the topic \($0.edge.topic), which \($0.userName) writes" }
    }
}
