// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

struct TierPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(TierPath.deletedTopics, showDeletedTopics),
            .post(TierPath.undelete(":topic")) { visit in
                let topic = try await service.tier.undeleteTopic(
                    try visit.part("topic"), id: visit.values.filled("id"), in: visit.environment, by: visit.account)
                return .seeOther(href(topic), .restored)
            },
        ]
    }

    @Sendable private func showDeletedTopics(_ visit: Visit) async throws -> PageAnswer {
        let account = visit.account
        let administered = Set(
            try await service.home.overview(for: account).memberships.filter { $0.role == .admin }.map(\.tenant))
        var (topics, parts): ([DeletedTopicItem], [(any PageContent)?]) = ([], [])
        for environment in service.environments {
            let place = environment.name
            guard environment.health.answers else {
                parts.append(Callout("The cluster \(place) does not answer, so its topics are missing.", .warning))
                continue
            }
            if !environment.tier.hasStore {
                parts.append(Callout("The environment \(place) has no object store: a deletion there is final."))
            }
            topics += try await service.tier.deletedTopics(in: place, for: account)
        }
        let rows = topics.map { topic -> [TableView.Cell] in
            let restore = PostButton(
                csrf: visit.session.csrfToken, label: "Restore",
                href: href(TierPath.undelete(topic.name), in: topic.environment).with("id", topic.id),
                subject: topic.name)
            let mayRestore = account.isPlatformAdmin || administered.contains(topic.tenant)
            return [
                .init(topic.name, tags: environmentTags(topic.environment)),
                .init(
                    TimeText(topic.deletedAt.timestamp).ago,
                    note: topic.deletedBy.isEmpty ? "outside the portal" : "by \(topic.deletedBy)"),
                .init(TimeText(topic.restorableUntil.timestamp).exact), .init(Wording.decimalBytes(topic.sizeBytes)),
                mayRestore ? .init("", button: restore) : .init("Ask an administrator of \(topic.tenant)"),
            ]
        }
        let columns: [TableView.Column] = [
            .text("Topic"), .text("Deleted"), .text("Kept until"), .figure("Size"), .text("Action"),
        ]
        let text =
            rows.isEmpty
            ? "Your teams have none. A topic that uses the object store appears here when it is deleted."
            : "A topic comes back with its settings, schemas and masks, and the records that had reached the object "
                + "store. Other teams have to ask for access again, and consumer groups lose their offsets."
        parts.append(
            Panel(title: "Still in the object store", text: text, table: TableView(columns: columns, rows: rows)))
        let head = PageHead(
            heading: "Deleted topics",
            intro: "They cost nothing, and a team’s administrators can restore them for a while.")
        return .page(PageView(head, at: .topics, [Stack(parts)]))
    }

    /// Where a topic's records are, and what keeping them for ever costs. Nil if there is nothing to say of either.
    func storagePanel(of view: TopicView) async -> Panel? {
        guard let live = view.live, let environment = try? service.environment(view.topic.environment) else {
            return nil
        }
        let name = view.topic.name
        async let estimate = unlessSlow { try await service.tier.storageCost(of: view) }
        var panel = Panel(title: "Tiered storage")
        if let tier = live.tier {
            let upload = await unlessSlow { try await environment.tier.uploadState(of: name) }
            panel.table = live.places(with: tier, upload)
        }
        if let cost = await estimate ?? nil, cost.basis != .assumed || cost.observed != nil {
            panel.text = cost.summary
            if live.tier == nil, environment.tier.hasStore, view.mayEdit, view.mirror == nil {
                panel.link = PageLink("Enable tiered storage", href(TopicPath.edit(name), in: environment.name))
            }
        }
        return panel.table == nil && panel.text == nil ? nil : panel
    }
}

extension LiveTopic {
    fileprivate func places(with tier: TierView, _ upload: UploadState?) -> TableView? {
        let time = tier.localRetentionMilliseconds.map { "the last \(RetentionText.text(milliseconds: $0)), " } ?? ""
        let waiting: TableView.Cell =
            if !KeepForEver.isUploading(settings) {
                .init("Not in the store", note: "uploads are switched off")
            } else if upload?.isTroubled == true {
                .init(
                    "Not in the store yet", note: "uploads are held up; the disks keep these records", isWarning: true)
            } else {
                .init("Not in the store yet", note: "the newest records")
            }
        return TableView(
            ["Where", "Size"],
            rows: [
                [.init("In the object store", note: "one copy"), .init(Wording.decimalBytes(tier.sizeBytes))],
                [
                    .init(
                        "On the brokers’ disks", note: "\(time)in \(Wording.count(Int64(replicationFactor), "replica"))"
                    ),
                    .init(Wording.decimalBytes(byteCount)),
                ], [waiting, .init(upload.map { Wording.decimalBytes($0.pendingByteCount) } ?? "not known")],
            ])
    }
}

extension StorageCost {
    var summary: String { summary(size: Wording.decimalBytes, money: currency.words) }
}

extension FormField {
    /// The fields that follow the retention in the forms of a topic.
    static func keepingFields(_ values: FormValues) -> [FormField] {
        [
            .checkbox(
                "keepForEver", "Keep forever, in tiered storage", isOn: values.filled("keepForEver") != nil,
                help: "The brokers’ disks then hold only the last day. Older records are slower to reach."),
            .text(
                "expectedBytesPerDay", "Expected data per day", values,
                help: "Such as 5 GB. Used only to estimate the cost of keeping records forever."),
        ]
    }
}

extension FormValues {
    /// Nil unless the box is ticked.
    var keepsForEver: Bool? { filled("keepForEver").map { _ in true } }

    /// Reads `5 GB`, `1.5 TiB` or `200 MB/day`. A number alone counts GB.
    func expectedBytesPerDay() throws -> Int64? {
        guard let typed = filled("expectedBytesPerDay") else { return nil }
        let text = String(typed.lowercased().prefix { $0 != "/" }.filter { !$0.isWhitespace })
        let unit = String(text.drop { !$0.isLetter })
        guard let hundredths = Words.number(String(text.dropLast(unit.count)), digitCount: 2, unit: " "),
            let size = SizeText.parse("1\(unit.isEmpty ? "gb" : unit)"),
            !typed.contains("/") || ["/d", "/day"].contains(where: typed.lowercased().filter { $0 != " " }.hasSuffix),
            Int128(hundredths) * Int128(size) / 100 <= TopicGrowth.bytesPerDayMax
        else {
            throw TenancyRefusal.invalid(
                field: "expectedBytesPerDay", "has to be a size such as 5 GB, up to 100 TB", validValue: "")
        }
        return Int64(clamping: Int128(hundredths) * Int128(size) / 100)
    }
}
