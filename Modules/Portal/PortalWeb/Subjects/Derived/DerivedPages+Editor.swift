// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy

// The form of a new or an existing query, with its preview.
extension DerivedPages {
    private static let previewRowCount = 10
    /// A longer query would make the address of a link too long for proxies.
    private static let linkedByteCountMax = 2_000

    /// A link only fills the form, because a preview reads records under the name of the person who asks for it.
    var editorPages: [PageRoute] {
        [
            .get(DerivedPath.new) { try await page(of: editor(for: nil, $0)) },
            .post(DerivedPath.new) { try await answer(editor(for: nil, $0), $0) },
            .get(DerivedPath.step("edit")) { try await page(of: editor(for: derived($0), $0)) },
            .post(DerivedPath.step("edit")) { try await answer(editor(for: derived($0), $0), $0) },
        ]
    }

    private struct Editor {
        /// Nil for a new derived topic.
        let earlier: DerivedTopicView?
        /// Nil if the person is a developer of no team, and has named none.
        let team: String?
        let environment: String
        var form: FormView
        var advice: Callout?
        var preview: DerivedPreview?
    }

    private func answer(_ editor: Editor, _ visit: Visit) async throws -> PageAnswer {
        guard let team = editor.team else { return page(of: editor) }
        var editor = editor
        do {
            guard visit.isPreview else { return try await save(editor, in: team, visit) }
            let trial = DerivedTrial(
                query: visit.values["query"], key: visit.values.filled("key"), limit: Self.previewRowCount,
                anonymous: visit.values.filled("anonymous") != nil)
            editor.preview = try await service.derived.preview(
                trial, of: team, in: editor.environment, by: visit.account, from: visit.host)
        } catch let denial as TableDenied {
            let link = PageLink("Ask for access", href(TopicPath.access(to: denial.topic.name), in: editor.environment))
            editor.advice = Callout("The team \(team) may not read \(denial.topic.name) yet.", .warning, link: link)
        } catch let refusal as TenancyRefusal {
            RequestTrail.note { $0.refusal = refusal }
            switch refusal {
            case .conflict(.needsState, let reason):
                let query = visit.values["query"]
                let script = href(FlinkPath.translation(of: team), in: editor.environment)
                    .with("name", editor.earlier?.name ?? visit.values.filled("name"))
                    .with("query", query.utf8.count <= Self.linkedByteCountMax ? query : nil)
                let link = reason.contains("myelin flink script") ? PageLink("Get a Flink script", script) : nil
                editor.advice = Callout(Words.sentence(reason), .warning, link: link)
            case .conflict(.needsConfirmation, _) where editor.earlier?.aggregate != nil:
                editor.form.groups[0].fields.append(DerivedPanels.lossField)
                editor.form.note(refusal)
            case .invalid("query", let rule, _): editor.form.note("the query \(rule)", at: "query")
            default: editor.form.note(refusal)
            }
        } catch  where visit.isPreview {
            guard let problem = Problem(error) else { throw error }
            editor.form.problem = Words.sentence(problem.details.detail)
        }
        return page(of: editor, key: visit.values.filled("key"))
    }

    private func save(_ editor: Editor, in team: String, _ visit: Visit) async throws -> PageAnswer {
        let values = visit.values
        let edit = DerivedEdit(
            query: values["query"], key: values.filled("key"),
            keep: values.filled("keep") ?? DerivedAggregateView.forever,
            anonymous: values.filled("anonymous") != nil, acceptLoss: values.filled("acceptLoss"))
        guard let earlier = editor.earlier else {
            let wish = NewDerivedTopic(name: values["name"], edit)
            let created = try await service.derived.create(wish, of: team, in: editor.environment, by: visit.account)
            return .seeOther(href(of: created))
        }
        let edited = try await service.derived.edit(
            earlier.name, edit, of: team, in: editor.environment, by: visit.account)
        return .seeOther(href(of: edited), .saved)
    }

    private func page(of editor: Editor, key: String? = nil) -> PageAnswer {
        let head =
            editor.earlier == nil
            ? PageHead(
                heading: "Create derived topic", tags: environmentTags(editor.environment),
                intro: "The query runs on each record of its input, from the earliest on, and fills a new topic.")
            : PageHead(
                heading: "Change the query", tags: environmentTags(editor.environment),
                intro: editor.earlier?.aggregate == nil
                    ? "The change applies from the next record on. The records in the output stay as they are."
                    : "The change applies to all groups. If they have to keep other values, the input is read again.")
        let columns = editor.preview.map { DerivedPanels.columns($0.columns, key: key, lookups: $0.lookups) }
        let warnings = editor.preview.map { Stack($0.warnings.map { Callout($0, .warning) }) }
        let parts: [(any PageContent)?] = [
            editor.advice, warnings, Stack([editor.form, Stack([columns])], as: .columns),
            editor.preview.map(DerivedPanels.rows), editor.preview.flatMap(DerivedPanels.failures),
        ]
        var page = PageView(head, at: .derived, parts)
        page.ancestors = [listLink(in: editor.environment)]
        if let earlier = editor.earlier { page.ancestors?.append(PageLink(earlier.topic, href(of: earlier))) }
        return .page(page)
    }

    private func editor(for earlier: DerivedTopicView?, _ visit: Visit) async throws -> Editor {
        let environment = try service.environment(visit.environment).name
        let values = visit.values
        // The place of an error counts from the start of the trimmed text, which is what runs.
        let query = values.exactly("query") == nil ? earlier?.query ?? "" : values["query"]
        let aggregate = earlier?.aggregate
        let isAnonymous =
            values.exactly("query") == nil ? aggregate?.anonymous == true : values.filled("anonymous") != nil
        var fields = [
            FormField(
                name: "query", label: "Query", value: query,
                help: "One SELECT over one topic. It may filter, reshape, unnest, group, and join _current tables. "
                    + "A comment such as “-- total: The price with tax” describes a column in the schema.",
                input: nil, isLong: true, rowCount: 6, isCode: true),
            FormField(
                name: "key", label: "Key column", value: values.exactly("key") ?? earlier?.key ?? "",
                help: "Without it, each row keeps the key and the partition of its input record.", isOptional: true,
                isName: true, autocomplete: "off"),
        ]
        if aggregate != nil { fields.removeLast() }
        if earlier == nil || aggregate != nil {
            fields += [
                FormField(
                    name: "keep", label: "Keep groups for", value: values.exactly("keep") ?? aggregate?.keep ?? "",
                    help: "With GROUP BY a time: for example 30d. Without it, groups never expire.", isOptional: true),
                .checkbox(
                    "anonymous", "The totals are about no person", isOn: isAnonymous,
                    help: "For groups of personal data. Erasures then leave the totals as they are."),
            ]
        }
        fields[0].sqlHref = href(SQLPath.page, in: environment)
        var form = FormView(
            heading: "", action: href(visit.path, in: environment), csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)], submit: earlier == nil ? "Create derived topic" : "Save",
            cancelHref: earlier.map(href(of:)), isPart: true, hasPreviewButton: true)
        if let earlier { return Editor(earlier: earlier, team: earlier.tenant, environment: environment, form: form) }

        let memberships = try await service.home.overview(for: visit.account).memberships
        let teams = memberships.filter { $0.role >= .developer }.map(\.tenant)
        let team = values.filled("team") ?? teams.first { values["query"].contains("\($0).") } ?? teams.first
        let help = "It owns the topic, and the query reads with its grants."
        form.groups[0].fields += [
            teams.isEmpty
                ? .name("team", "Team", values, help: help)
                : .choice("team", "Team", team ?? "", help: help, teams.map { ($0, $0) }),
            .name("name", "Name of the topic", values, help: "For example large-orders. It gets the team’s prefix."),
        ]
        let noTeam = Callout(
            "A derived topic belongs to a team, in which you need the role developer.", .warning,
            link: PageLink("Join or create one", TenantPath.list))
        return Editor(
            earlier: nil, team: team, environment: environment, form: form, advice: team == nil ? noTeam : nil)
    }
}
