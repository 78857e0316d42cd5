// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy

struct TopicPage: PageContent {
    static let template = Template("topic", PackageResources.topic_mustache)

    struct Reader: Sendable {
        let group, behind: String
        let isLate: Bool
    }

    struct Grant: Sendable {
        let application, operation: String
        let requestHref: PagePath
        let until: String?
    }

    struct Record: Sendable {
        let at: TimeText
        let key: String?
        let text: String
    }

    struct Setting: Sendable {
        let setting, set: String
    }

    let topic, about, owner: String
    let ownerHref: PagePath?
    let contact: String?
    let tags: [String]
    var editHref: PagePath?
    var accessHref: PagePath?
    /// Why the cluster does not match the topic's row yet.
    var trouble: String?
    var retirement: RetirementBanner?
    var facts: [Fact] = []
    var usage = TopicUse()
    var schemas = SchemaPanel()
    /// Whether the account is a member of the owner, and so may see the topic's readers.
    let isOurs: Bool
    var readers: [Reader] = []
    var grants: [Grant] = []
    var snippets: [Snippets] = []
    var records: [Record] = []
    /// Why there are no records to see.
    var noRecords = ""
    var settings: [Setting] = []
    var actions: [ActionView] = []
}

/// Whether the first event of a topic is there.
struct ArrivalView: PageContent {
    static let template = Template("arrival", PackageResources.arrival_mustache)

    let isThere: Bool
    /// The beginning of the record's value.
    let event: String
    /// The address that the script polls, and that of the topic's page.
    let arrivalHref, topicHref: PagePath
}

extension PortalPages {
    /// The time lag from which a group is highlighted as late.
    private static let lateMilliseconds: Int64 = 300_000

    @Sendable func showTopic(_ visit: Visit) async throws -> PageAnswer {
        let name = try visit.part("topic")
        let view = try await service.topic(name, in: visit.environment, for: visit.account)
        let topic = view.topic
        async let schemas = schemaPanel(of: view, for: visit.account)
        async let usage = use(of: view, for: visit.account)
        let retirement =
            view.role == nil ? nil : try? await service.retirement(of: name, in: visit.environment, for: visit.account)
        async let actions = actions(
            on: view, isRetiring: retirement.map { Retirement.Step.watched.contains($0.step) } ?? false, visit)
        var page = TopicPage(
            topic: topic.name, about: topic.description, owner: topic.tenant,
            ownerHref: view.role == nil ? nil : .team(topic.tenant),
            contact: view.owner.flatMap { $0.contact.isEmpty ? nil : $0.contact }, tags: tags(topic),
            isOurs: view.role != nil)
        if view.mayEdit, !topic.tenant.isEmpty {
            page.editHref = href(.editTopic(topic.name), in: topic.environment)
        }
        if view.role == nil, !topic.tenant.isEmpty {
            page.accessHref = href(.access(to: topic.name), in: topic.environment)
        }
        page.retirement = retirement.flatMap { banner(for: $0, of: view, visit) }
        page.trouble = topic.trouble.map {
            "The cluster does not have it like this yet: \($0.reason). It is tried again."
        }
        if let live = view.live {
            page.facts = live.facts
            page.readers = live.readers.map { $0.shown(lateMilliseconds: Self.lateMilliseconds) }
            page.settings = live.settings.sorted { $0.key < $1.key }.map { .init(setting: $0.key, set: $0.value) }
        } else {
            page.trouble = page.trouble ?? "The cluster does not answer now: figures and records are missing."
        }
        page.grants = view.access.map { $0.shown }
        if view.showsRecords {
            let records = try? await service.records(
                of: name, in: visit.environment, for: visit.account, atMost: 10)
            page.records = (records ?? []).map {
                .init(at: TimeText($0.timestamp), key: $0.key, text: $0.value ?? "deleted")
            }
            page.noRecords = records == nil ? "They cannot be read now." : "There are none yet."
        } else {
            page.noRecords = "You see them once a program of yours may read the topic."
        }
        page.snippets = try await snippets(for: view, visit)
        (page.schemas, page.usage, page.actions) = await (schemas, usage, actions)
        return .page(PageView(topic.name, at: .topics, page))
    }

    private func actions(on view: TopicView, isRetiring: Bool, _ visit: Visit) async -> [ActionView] {
        let (topic, csrf) = (view.topic, visit.session.csrfToken)
        guard view.role == .admin else { return [] }
        let transfer = ActionView(
            csrf: csrf, does: topic.tenant.isEmpty ? "Say who owns it" : "Give it to another team",
            consequence: "Its administrators then decide who may use it. Its name stays as it is.",
            button: "Save", href: href(.owner(of: topic.name), in: topic.environment),
            fields: [.name("team", "Name of the team", FormValues(""), help: "For example payments.")])
        guard !topic.tenant.isEmpty else { return [transfer] }
        let retire = ActionView(
            csrf: csrf, does: "Retire the topic in steps", consequence: Self.retirementSteps,
            button: "Retire \(topic.name)", href: href(.retire(topic.name), in: topic.environment))
        return (visit.account.isPlatformAdmin ? [transfer] : []) + (isRetiring ? [] : [retire]) + [
            await deletion(of: topic, visit)
        ]
    }

    /// Whether a topic has a record that the account may see.
    func arrival(at topic: String, _ visit: Visit) async throws -> ArrivalView {
        let records = try await service.records(of: topic, in: visit.environment, for: visit.account, atMost: 1)
        return ArrivalView(
            isThere: !records.isEmpty, event: String((records.first?.value ?? "").prefix(200)),
            arrivalHref: .arrival(at: topic).with("environment", visit.environment),
            topicHref: .topic(topic).with("environment", visit.environment))
    }
}

extension LiveTopic {
    fileprivate var facts: [Fact] {
        let isCompacted = settings["cleanup.policy"]?.contains("compact") ?? false
        let kept: Fact =
            if let retentionMilliseconds {
                .init(
                    fact: "Kept", figure: Words.duration(milliseconds: retentionMilliseconds),
                    meaning: "then events are deleted")
            } else if isCompacted {
                .init(fact: "Kept", figure: "The latest", meaning: "event of each key, for ever")
            } else {
                .init(fact: "Kept", figure: "For ever", meaning: "nothing is deleted")
            }
        return [
            kept, .init(fact: "Holds", figure: Words.size(byteCount), meaning: "of events now"),
            .init(
                fact: "Partitions", figure: "\(partitionCount)",
                meaning: partitionCount == 1
                    ? "one reader does all the work" : "as many readers can share the work"),
            .init(
                fact: "Stored", figure: replicationFactor == 1 ? "Once" : "\(replicationFactor) times",
                meaning: replicationFactor == 1 ? "on one broker" : "on as many brokers"),
        ]
    }
}

extension TopicReader {
    fileprivate func shown(lateMilliseconds: Int64) -> TopicPage.Reader {
        let behind =
            if recordLag == 0 {
                "up to date"
            } else if let timeLagMilliseconds, timeLagMilliseconds >= 1_000 {
                "\(Words.duration(milliseconds: timeLagMilliseconds)) behind"
            } else if let recordLag {
                "\(Words.count(recordLag, "event")) behind"
            } else {
                "has not begun"
            }
        return .init(group: group, behind: behind, isLate: timeLagMilliseconds ?? 0 >= lateMilliseconds)
    }
}

extension TopicAccess {
    fileprivate var shown: TopicPage.Grant {
        .init(
            application: application, operation: operation.rawValue, requestHref: .request(request),
            until: expiresAt.map(Words.date))
    }
}
