// SPDX-License-Identifier: Apache-2.0

internal import Metering
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

// The sections of an application's page.
extension ApplicationPages {
    func connectionPanel(of application: ClientApplication, for account: Account) async throws -> Panel {
        let config: [String: String]
        do {
            config = try await service.applications.connection(of: application)
        } catch {
            guard let problem = Problem(error) else { throw error }
            return Panel("Client configuration", [Callout(Words.sentence(problem.details.detail), .warning)])
        }
        if let panel = await SenderPages(self).sendingPanel(of: application, config, for: account) { return panel }
        let settings = KeyView.settings(in: config).map {
            ($0.setting, TableView.Cell($0.set, isCode: true, isCopyable: true))
        }
        let advice = ClientLogin(in: config)?.advice.first
        let trust = config["ssl.ca.pem"]
        let trustAdvice = trust.map { _ in Callout("Save the cluster’s certificate as \(KeyView.trustFile):") }
        return Panel(
            "Client configuration",
            text: advice ?? "Its sasl.password is the key, which the portal shows only when it issues one.",
            [Properties(settings), trustAdvice, trust.map { CodeBlock($0) }])
    }

    func keysFact(of application: ClientApplication, beside identities: [IdentityView]) async -> Fact {
        let (keys, boundCount) = (application.keys, identities.count { $0.number != nil })
        guard keys.isEmpty else {
            let issues = keys.map { "key \($0.number) issued \(TimeText($0.issuedAt).ago)" }
            return Fact(fact: "Keys", figure: "\(keys.count)", meaning: issues.joined(separator: ", "))
        }
        guard boundCount == 0 else {
            return Fact(fact: "Identities", figure: "\(boundCount)", meaning: "it logs in without a key")
        }
        let isOpen = await unlessSlow { [service] in try await service.identities.admitsUnboundName(of: application) }
        let lack = identities.isEmpty ? "it has no key" : "it waits for an approval"
        let consequence = isOpen.map {
            $0 ? ", but a token, certificate or principal with its name can log in" : ", and cannot log in"
        }
        return Fact(
            fact: identities.isEmpty ? "Keys" : "Identities", figure: "None", meaning: lack + (consequence ?? ""),
            isWarning: true)
    }

    func groupsPanel(of application: ClientApplication, _ visit: Visit) async throws -> Panel? {
        guard application.sender == nil else { return nil }
        guard service.environments.contains(where: { $0.name == application.environment }) else { return nil }
        let groups = try await service.groups.lists(ofApplications: [application], for: visit.account)[application.id]
        return Panel(
            "Consumer groups", GroupPages(self).groupsTable(groups ?? []), empty: "It has committed no offsets.")
    }

    func accessPanel(of application: ClientApplication) async throws -> Panel {
        if let panel = try await SenderPages(self).accessPanel(of: application) { return panel }
        let (team, full) = (application.tenant, TableView.Cell("write and read"))
        var rows: [[TableView.Cell]] = [[.init("All that begins with \(team)."), full]]
        rows += application.claims.filter { $0.name != "\(team)." }.map {
            [.init("\($0.things) that begin with \($0.name)"), full]
        }
        rows += try await service.applications.transferredTopics(of: application).map {
            [.init($0.name, href: href($0)), $0.tenant == team ? full : .init("only as \($0.tenant) grants it")]
        }
        rows += try await service.applications.grants(of: application).map {
            let until = $0.expiresAt.map { "until \(Words.date($0))" }
            return [
                .init(
                    $0.topic, note: $0.product.map { "through the product \($0)" },
                    href: href(TopicPath.page($0.topic), in: $0.environment)),
                .init($0.operation.rawValue, note: until, tags: $0.readingTags),
            ]
        }
        return Panel(
            title: "Permissions", table: TableView(["Resources", "Access"], rows: rows),
            link: PageLink("Find a topic to ask for access", TopicPath.list))
    }
}

extension ApplicationActivity {
    private func lastUse(beside clients: ClientList) -> Fact {
        let name = "Last use"
        if let lastUsedAt {
            return Fact(fact: name, figure: TimeText(lastUsedAt).ago, meaning: TimeText(lastUsedAt).exact)
        }
        // The usage is late by up to a minute.
        if clients.clients.contains(where: { $0.writtenBytesPerSecond + $0.readBytesPerSecond > 0 }) {
            return Fact(fact: name, figure: "just now", meaning: "the figures follow within a minute")
        }
        guard let client = clients.lastRefused, let refusal = client.refusal else {
            return Fact(fact: name, figure: "None yet", meaning: "no write, read or commit")
        }
        return Fact(
            fact: name, figure: client.isLoginFailed ? "Login failed" : "Refused",
            meaning: "\(TimeText(refusal.at.timestamp).ago), and nothing has succeeded yet", isWarning: true)
    }

    func facts(beside clients: ClientList) -> [Fact] {
        let period = "in \(days.count) days"
        return [
            lastUse(beside: clients),
            Fact(
                fact: "Written", figure: Wording.decimalBytes(total.written.byteCount),
                meaning: "\(Wording.count(total.written.recordCount, "record")) \(period)"),
            Fact(
                fact: "Read", figure: Wording.decimalBytes(total.read.byteCount),
                meaning: "\(Wording.count(total.read.recordCount, "record")) \(period)"),
        ]
    }

    func trafficPanel(with periods: PeriodSwitch) -> Panel {
        var panel = Panel(title: "Traffic by day", text: "It has neither written nor read in \(periods.chosen.words).")
        if total.written.byteCount > 0 || total.read.byteCount > 0 {
            let series = [
                Chart.Series("Written", whole: daily.map(\.written.byteCount)),
                Chart.Series("Read", whole: daily.map(\.read.byteCount)),
            ]
            panel = Panel(panel.title, chart: Chart(.stackedBars, over: .days(days), series, unit: .bytes))
        }
        panel.periods = periods
        return panel
    }
}

extension ClientApplication {
    var title: String { sender == nil ? program.title : "HTTP sender" }
}

extension NameClaim {
    fileprivate var things: String {
        switch resource {
        case .topic: "Topics"
        case .group: "Consumer groups"
        case .transactionalID: "Transactional ids"
        }
    }
}
