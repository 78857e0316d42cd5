// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import Metering
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

/// Whether the first record of a topic is there.
struct ArrivalView: PageContent {
    static let template = Template("arrival", PackageResources.arrival_mustache)

    let isThere: Bool
    /// The beginning of the record's value.
    let event: String
    /// The address that the script polls, and that of the topic's page.
    let arrivalHref, topicHref: PagePath
}

// The tab Overview.
extension TopicPages {
    private static let latestRecordCount = 8

    @Sendable func showTopic(_ visit: Visit) async throws -> PageAnswer {
        try await overview(of: visit.part("topic"), in: visit.environment, visit)
    }

    /// - Parameter known: The product that has only this topic, if the caller has read it already.
    func overview(of name: String, in environment: String?, product known: ProductDetails? = nil, _ visit: Visit)
        async throws -> PageAnswer
    {
        let account = visit.account
        let view = try await service.topics.topic(name, in: environment, readers: false, for: account)
        let topic = view.topic
        let isLive = view.live != nil
        async let measured = service.topics.activity(of: topic)
        async let chart = trafficPanel(of: [topic], at: known == nil ? href(topic) : visit.path, visit)
        async let completeness = view.showsRecords ? completenessFact(view, for: account) : nil
        async let cost = view.role != nil ? cost(of: topic, for: account) : nil
        async let places = LineagePages(self).placesPanel(of: view, for: account)
        async let storage = TierPages(self).storagePanel(of: view)
        async let savings = UsagePages(self).savingsPanel(of: view, for: account)
        async let records = isLive ? latestRecords(of: view, for: account) : nil
        async let schemas = isLive ? SchemaPages(self).schemaPanel(of: view, for: account) : nil
        async let consumers = GroupPages(self).consumersPanel(of: view, for: account)
        async let clients = isLive ? ClientPages(self).panel(of: topic, visit) : nil
        async let programs = foldedPrograms(for: view, visit)
        let product = try await ProductPages(self).summary(ofProductWith: view, known, visit)

        let activity = await measured
        let latest = await records
        let partitions = TopicTab.partitions.isOffered(in: view, of: service) ? TopicPath.partitions(of: name) : nil
        let facts = await [
            Fact(rateOf: service.topics.recentActivity(of: [topic]) ?? activity),
            Fact(freshnessOf: activity, newestRecordAt: latest?.newestAt),
            view.live?.sizeFact(detailsHref: partitions.map { href($0, in: topic.environment) }),
            view.live?.retentionFact, completeness ?? Fact(readersOf: activity), cost?.fact,
        ]
        var about = AboutCard(topic: view, product: view.asProduct, in: self)
        for fact in product?.facts ?? [] { about.add(fact.fact, .init(fact.figure, note: fact.meaning)) }
        let added = try await frame.additions(to: .topic(topic.name, standsAlone: product == nil), visit)
        var parts: [(any PageContent)?] = [
            isLive ? nil : Callout("The cluster does not answer now: settings and records are missing.", .warning),
            topic.tenant.isEmpty && view.role == .admin ? Panel("It has no owner", [transfer(of: topic, visit)]) : nil,
            await silenceNote(of: view, for: account), product?.alert,
            try await DerivedPages(self).origin(of: view, for: account),
            Tiles(facts.compactMap(\.self)),
        ]
        parts += [Stack.row(await chart, about), product?.moves]
        parts += [Stack.row(latest?.card, await schemas), Stack.row(product?.quality, try await consumers)]
        parts += [try await clients, await storage, Stack.row(await savings, await cost?.panel)]
        parts += [try await RegionPages(self).copiesPanel(of: view, for: account), await places, try await programs]
        let buttons = try await frame.additions(to: .topicHead(view), visit).buttons
        let content = Stack(parts + (product?.additions ?? []) + added.panels)
        return topicPage(.overview, of: view, visit, content, buttons: buttons)
    }

    /// Whether a topic has a record that the account may see.
    func arrival(at topic: String, _ visit: Visit) async throws -> ArrivalView {
        let records = try await service.records.records(of: topic, in: visit.environment, for: visit.account, atMost: 1)
        return ArrivalView(
            isThere: !records.isEmpty, event: String((records.first?.value ?? "").prefix(200)),
            arrivalHref: TopicPath.arrival(at: topic).with("environment", visit.environment),
            topicHref: TopicPath.page(topic).with("environment", visit.environment))
    }

    /// Nil if the viewer may not read the records.
    private func latestRecords(of view: TopicView, for account: Account) async -> (
        card: LatestRecords, newestAt: Timestamp?
    )? {
        let topic = view.topic
        if let storage = view.storage {
            let user = storage.isOfConnect ? "its Kafka Connect workers" : "its query"
            return (LatestRecords(noRecords: "Only \(user) can read them."), nil)
        }
        guard view.showsRecords else { return nil }
        // The leader of an impaired partition may keep the page waiting.
        let isImpaired = (try? service.environment(topic.environment).health.impairment(of: topic.name)) != nil
        let records =
            isImpaired
            ? nil
            : try? await service.records.records(
                of: topic.name, in: topic.environment, for: account, atMost: Self.latestRecordCount)
        let card = LatestRecords(
            table: LatestRecords.table(of: records ?? []),
            noRecords: records == nil ? "They are left out while the cluster has trouble." : "There are none yet.",
            recordsHref: href(TopicTab.records.path(of: topic.name), in: topic.environment))
        // Producers set the timestamps, so one may lie in the future.
        let now = service.clock.now
        return (card, records?.map(\.timestamp).filter { $0 != .none && $0 <= now }.max())
    }

    private func completenessFact(_ view: TopicView, for account: Account) async -> Fact {
        let topic = view.topic
        var audit: TopicAudit?
        if view.live != nil {
            audit = await unlessSlow {
                try await service.completeness.audit(of: topic.name, in: topic.environment, for: account)
            }
        }
        let verdict = audit?.verdict ?? Fact(unknown: "")
        return Fact(
            fact: "Completeness, 24 h", figure: verdict.figure, meaning: verdict.meaning, isWarning: verdict.isWarning,
            detailsHref: href(CompletenessPath.page(of: topic.name), in: topic.environment))
    }

    private func cost(of topic: OwnedTopic, for account: Account) async -> (fact: Fact, panel: Panel?) {
        let monthly = await unlessSlow {
            try await service.ledger.cost(ofTopic: topic.name, in: topic.environment, during: .current, for: account)
        }
        guard let monthly else { return (Fact(unknown: "Cost"), nil) }
        var panel = Panel(title: "Cost by application")
        if !topic.tenant.isEmpty {
            panel.link = PageLink("Costs of \(topic.tenant)", UsagePath.costs(of: topic.tenant))
        }
        let (cost, money) = (monthly.value, monthly.tariff.currency.words)
        if cost.credit < 0 { panel.text = "Its owner is credited \(money(-cost.credit)) for what other teams read." }
        if await unlessSlow({ try await service.lineage.sharesMonthWithNamesake(topic) }) == true {
            panel.text = "This includes an earlier topic of the same name." + (panel.text.map { " \($0)" } ?? "")
        }
        let rows = cost.users.map { user -> [TableView.Cell] in
            let notes = [
                user.writtenByteCount > 0 ? "wrote \(Wording.decimalBytes(user.writtenByteCount))" : nil,
                user.readByteCount > 0 ? "read \(Wording.decimalBytes(user.readByteCount))" : nil,
                user.payer == TenantFlow.unallocated ? "no team pays" : "\(user.payer) pays",
            ]
            return [
                .init(
                    user.application.isEmpty ? "Storage and other users" : user.application,
                    note: notes.compactMap(\.self).joined(separator: ", ")), .init(money(user.amount)),
            ]
        }
        panel.table = TableView(["Application", "Amount"], rows: rows)
        return (Fact(fact: "Cost", figure: money(cost.sum), meaning: "this month so far"), rows.isEmpty ? nil : panel)
    }
}

extension Stack {
    /// A wide and a narrow part side by side. One part alone takes the whole width.
    static func row(_ wide: (any PageContent)?, _ narrow: (any PageContent)?) -> (any PageContent)? {
        guard let wide, let narrow else { return wide ?? narrow }
        return Stack([wide, narrow], as: .two)
    }
}

extension Fact {
    init(unknown fact: String) { self.init(fact: fact, figure: "–", meaning: "currently unavailable") }

    init(rateOf activity: TopicActivity?) {
        guard let activity else {
            self.init(unknown: "Throughput")
            return
        }
        let average = Throughput(activity.recordsPerHour, perSeconds: 3_600)
        self.init(
            "Throughput", recordsPerSecond: activity.recordsPerSecond,
            average: activity.period.map { ("average of \($0.length)", average) })
    }

    /// - Parameter newestRecordAt: The timestamp of a record that the page has read, which no report may have yet.
    init(freshnessOf activity: TopicActivity?, newestRecordAt: Timestamp? = nil) {
        if let newestRecordAt, newestRecordAt > activity?.writtenAt ?? .none {
            let time = TimeText(newestRecordAt)
            self.init(fact: "Last record", figure: time.ago, meaning: time.exact)
        } else if let activity {
            let exact = activity.writtenAt.map { TimeText($0).exact }
            self.init(
                fact: "Last record", figure: activity.lastWrite ?? "None yet", meaning: exact ?? "counted every minute")
        } else {
            self.init(unknown: "Last record")
        }
    }

    fileprivate init(readersOf activity: TopicActivity?) {
        self =
            activity.map { Fact(fact: "Consumers", figure: "\($0.readerCount)", meaning: "in the last 7 days") }
            ?? Fact(unknown: "Consumers")
    }
}

extension LiveTopic {
    fileprivate func sizeFact(detailsHref: PagePath?) -> Fact {
        Fact(
            fact: "Size", figure: Wording.decimalBytes(max(byteCount, tier?.sizeBytes ?? 0)),
            meaning: "in \(Wording.count(partitionCount, "partition"))", detailsHref: detailsHref)
    }

    fileprivate var retentionFact: Fact {
        let isCompacted = settings["cleanup.policy"]?.contains("compact") ?? false
        let time = retentionMilliseconds.map(RetentionText.text(milliseconds:))
        return Fact(
            fact: isCompacted && time != nil ? "Retention, compacted" : "Retention",
            figure: time ?? (isCompacted ? "Compacted" : "Forever"), meaning: "replication factor \(replicationFactor)")
    }
}
