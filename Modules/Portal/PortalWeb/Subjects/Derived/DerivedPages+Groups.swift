// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Text

// What the page of an aggregate has beyond that of any derived topic.
extension DerivedPages {
    static let groupsPart = "groups"
    /// A busy group has many of these records, so they may hold fewer groups than the table has room for.
    private static let changeCountMax = 300

    /// Reads the output as the tab *Records* does, so the viewer's masks and grants apply, and the audit log.
    ///
    /// - Returns: Nil if it cannot be read now, or not by this account.
    func changedGroups(of derived: DerivedTopicView, _ visit: Visit) async -> ChangedGroups? {
        await unlessSlow {
            var query = RecordQuery()
            query.count = Self.changeCountMax
            query.isTabular = true
            let found = try await service.records.records(
                of: derived.topic, in: derived.environment, matching: query, for: visit.account, from: visit.host,
                isRefresh: visit.refreshedPart != nil)
            return ChangedGroups(among: found.records, after: Int64(visit.query["seen"]))
        }
    }

    func part(showing groups: ChangedGroups?, of derived: DerivedTopicView) -> Refreshing {
        let query = href(SQLPath.page, in: derived.environment).with("query", SQLPages.sample(of: sqlName(of: derived)))
        var panel = Panel(
            title: "Live rows", table: groups?.table(keyColumns: derived.aggregate?.keyColumns ?? []),
            link: PageLink("Query all rows", query))
        panel.note = "the groups that have changed last"
        if panel.table == nil {
            panel.text = groups == nil ? "The rows cannot be shown at the moment." : "The latest changes have no row."
        }
        let source = href(of: derived).with("seen", groups.map { "\($0.lastOffset)" })
        return Refreshing(id: Self.groupsPart, from: source, everySeconds: 2, panel)
    }

    func count(ofGroupsIn aggregate: DerivedAggregateView) -> Fact {
        let expiry = aggregate.keepMilliseconds.map { "each kept for \(Wording.duration(milliseconds: $0))" }
        return Fact(
            fact: "Groups", figure: aggregate.groups.map(Wording.grouped) ?? "Unknown",
            meaning: aggregate.groups == nil ? "not counted yet" : expiry ?? "including any that HAVING hides")
    }

    /// - Parameter key: That of a group which has a row.
    func commands(toRead derived: DerivedTopicView, key: String?) async throws -> Panel {
        let cluster = try service.environment(derived.environment)
        let place = service.environments.count > 1 ? " --environment \(derived.environment)" : ""
        var parts: [(any PageContent)?] = []
        let port = await unlessSlow { (await cluster.schemas.registryURL(), try await cluster.httpConfig(of: nil)) }
        if case (let base?, let config)? = port {
            let url = "\(base)/topics/\(derived.topic)"
            let columns = derived.aggregate?.keyColumns ?? []
            let path = key ?? (columns.isEmpty ? "all" : columns.map { $0.uppercased() }.joined(separator: "/"))
            parts = [
                Callout("One group, by its key. Set APPLICATION and PASSWORD to a reader’s name and key."),
                CodeBlock(CurlCommand(reading: "\(url)/keys/\(path)", config: config).text),
                Callout("Each change, as it happens:"),
                CodeBlock(CurlCommand(reading: "\(url)/events", config: config, isStream: true).text),
            ]
        }
        let query = TemplateLanguage.command.escapeText(SQLPages.sample(of: sqlName(of: derived)))
        parts += [
            Callout("The latest row of each group:"), CodeBlock("myelin sql\(place) '\(query)'"),
            Callout("Each change, posted to your server:"),
            CodeBlock(
                "myelin subscription create \(derived.topic)-hook\(place) \\\n"
                    + "  --topic \(derived.topic) --url https://example.com/hook"),
        ]
        return Panel("Read it", parts)
    }

    private func sqlName(of derived: DerivedTopicView) -> String { derived.aggregate?.table ?? derived.topic }
}
