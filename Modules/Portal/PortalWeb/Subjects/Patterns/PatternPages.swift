// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

struct PatternPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] { patternPages + projectPages }

    /// How many applications a pattern's page looks at to name the teams that use it.
    private static let userCountMax = 30

    /// The list of patterns, a pattern's page, and the forms of platform administrators.
    private var patternPages: [PageRoute] {
        [
            .get(PatternPath.list, showPatterns),
            .get(PatternPath.page(":pattern"), showPattern),
            .get(PatternPath.files(ofPattern: ":pattern"), showPatternFiles),
            .get(PatternPath.new) { visit in
                var texts = PatternFolder.example.files
                if let model = visit.values.filled("copy") {
                    texts = try await service.patterns.pattern(model).files.texts
                }
                return try patternForm(PatternFiles(of: "", texts), isNew: true, visit)
            },
            .get(PatternPath.edit(":pattern")) { visit in
                try patternForm(await service.patterns.pattern(visit.part("pattern")).files, isNew: false, visit)
            },
            .post(PatternPath.new) { visit in
                let name = visit.values["name"]
                guard try await !service.patterns.list().contains(where: { $0.name == name }) else {
                    throw TenancyRefusal.alreadyExists("pattern", name: name)
                }
                return try await savePattern(name, visit)
            },
            .post(PatternPath.edit(":pattern")) { try await savePattern($0.part("pattern"), $0) },
            .post(PatternPath.remove(":pattern")) { visit in
                try visit.requireConfirmation(of: visit.part("pattern"))
                try await service.patterns.remove(visit.part("pattern"), by: visit.account)
                return .seeOther(PatternPath.list, .removed)
            },
        ]
    }

    @Sendable private func showPatterns(_ visit: Visit) async throws -> PageAnswer {
        let head = PageHead(
            heading: "Patterns",
            note: "Templates that create topics, schemas, a key and a project that is ready to run",
            mainAction: visit.account.isPlatformAdmin ? PageLink("Create pattern", PatternPath.new, icon: .plus) : nil)
        let cards = PatternCards(cards: try await service.patterns.list().map(PatternCards.Card.init))
        return .page(PageView(head, at: .patterns, [cards]))
    }

    @Sendable private func showPattern(_ visit: Visit) async throws -> PageAnswer {
        let (pattern, files) = try await service.patterns.pattern(visit.part("pattern"))
        let sample = Project.sample(of: pattern)
        let own = try await service.patterns.projects(from: pattern, ofTenantsOf: visit.account)
        let side: [(any PageContent)?] = [
            projectsPanel(own), resourcesPanel(of: sample), try await usersPanel(of: pattern),
            removal(of: pattern, visit),
        ]
        let explanation = Prose(sample.filled(files.texts[PatternFiles.page] ?? ""))
        let added = try await frame.additions(to: .pattern(pattern.name), visit)
        let main = Stack([explanation] + added.panels)
        return .page(PageView(head(of: pattern, visit), at: .patterns, [Stack([main, Stack(side)], as: .two)]))
    }

    @Sendable private func showPatternFiles(_ visit: Visit) async throws -> PageAnswer {
        let (pattern, files) = try await service.patterns.pattern(visit.part("pattern"))
        let paths = files.texts.keys.sorted().filter { $0 != PatternFiles.page }
        let shown = paths.contains(visit.values["file"]) ? visit.values["file"] : PatternFiles.readme
        let rows: [[TableView.Cell]] = paths.map { path in
            let href = path == shown ? nil : PatternPath.files(ofPattern: pattern.name).with("file", path)
            return [
                .init(path, href: href, isCode: true),
                .init(Wording.decimalBytes(Int64(files.texts[path]?.utf8.count ?? 0))),
            ]
        }
        let list = Panel(
            title: "Files", text: "Your download has your own names in place of TEAM and NAME.",
            table: TableView(["File", "Size"], rows: rows))
        let file = Panel(shown, [CodeBlock(Project.sample(of: pattern).filled(files.texts[shown] ?? ""))])
        return .page(PageView(head(of: pattern, visit), at: .patterns, [list, file]))
    }

    private func head(of pattern: Pattern, _ visit: Visit) -> PageHead {
        let change =
            pattern.isBuiltIn
            ? PageLink("Duplicate", PatternPath.new.with("copy", pattern.name))
            : PageLink("Edit", PatternPath.edit(pattern.name))
        let tabs = [
            ("Overview", PatternPath.page(pattern.name)), ("Files", PatternPath.files(ofPattern: pattern.name)),
        ]
        return PageHead(
            heading: pattern.title, tags: pattern.pageTags, buttons: visit.account.isPlatformAdmin ? [change] : [],
            mainAction: PageLink("Use this pattern", PatternPath.use(pattern.name)), intro: pattern.summary,
            tabs: tabs.map { PageLink($0, $1, isCurrent: $1 == visit.path) })
    }

    private func projectsPanel(_ projects: [Project]) -> Panel? {
        let rows: [[TableView.Cell]] = projects.map { project in
            let page = href(ApplicationPath.page(project.user), in: project.environment)
            let sources = project.sources.isEmpty ? nil : project.sources.values.sorted().joined(separator: ", ")
            return [
                .init(project.fullName, note: sources, href: page, tags: environmentTags(project.environment)),
                .init("Download", href: PatternPath.archive(of: project)),
            ]
        }
        return TableView(["Project", "Files"], rows: rows).map { Panel(title: "Your teams’ projects", table: $0) }
    }

    private func resourcesPanel(of sample: Project) -> Panel {
        let topics: [[TableView.Cell]] = sample.pattern.topics.map { topic in
            let kind =
                topic.role != nil ? "topic, or an existing one" : topic.valueSchema == nil ? "topic" : "topic, schema"
            return [
                .init(sample.resource(topic.name), note: sample.filled(topic.description), isCode: true), .init(kind),
            ]
        }
        let applications: [[TableView.Cell]] = sample.pattern.applications.map {
            [.init(sample.resource($0.name), note: $0.program.title, isCode: true), .init("application")]
        }
        return Panel(title: "What it creates", table: TableView(["Name", "Kind"], rows: topics + applications))
    }

    private func usersPanel(of pattern: Pattern) async throws -> Panel {
        let teams = Set(try await service.patterns.projects(from: pattern, atMost: Self.userCountMax).map(\.tenant))
            .sorted()
        let rows: [[TableView.Cell]] = teams.map { [.init($0, href: TenantPath.page($0))] }
        return Panel(
            title: "Used by",
            text: rows.isEmpty ? "No team has used it yet." : "These are among those that use it.",
            table: TableView(["Team"], rows: rows))
    }

    private func removal(of pattern: Pattern, _ visit: Visit) -> ActionView? {
        guard visit.account.isPlatformAdmin, !pattern.isBuiltIn else { return nil }
        return ActionView(
            csrf: visit.session.csrfToken, does: "Delete the pattern",
            consequence:
                "Teams keep the topics and applications that they made from it, but cannot download its files.",
            button: "Delete \(pattern.name)", href: PatternPath.remove(pattern.name), isDanger: true,
            fields: [.confirmation(of: pattern.name)])
    }

    private func patternForm(_ files: PatternFiles, isNew: Bool, _ visit: Visit) throws -> PageAnswer {
        try visit.account.checkIsPlatformAdmin()
        let name = FormField.name("name", "Name", visit.values, help: "For example nightly-export.")
        let listing = FormField(
            name: "files", label: "Files", value: files.listing,
            help: "Each file begins with a line ==> PATH <==, as tail -n +1 * prints them. A team’s names replace "
                + "{{tenant}} and {{name}}.",
            input: nil, isLong: true, rowCount: 28, isCode: true)
        let form = FormView(
            heading: isNew ? "Create pattern" : "Edit \(files.id)",
            intro:
                "pattern.json declares what it creates, and pattern.md is its page. All other files are its project.",
            action: isNew ? PatternPath.new : PatternPath.edit(files.id), csrf: visit.session.csrfToken,
            groups: [.init(fields: isNew ? [name, listing] : [listing])], submit: "Save pattern",
            cancelHref: isNew ? PatternPath.list : PatternPath.page(files.id))
        return .page(PageView(form, at: .patterns))
    }

    private func savePattern(_ name: String, _ visit: Visit) async throws -> PageAnswer {
        let texts = try PatternFiles.texts(inListing: visit.values.exactly("files") ?? "")
        return .seeOther(
            PatternPath.page(try await service.patterns.put(name, texts: texts, by: visit.account).name), .saved)
    }
}

extension Project {
    /// Shows a pattern before a team has chosen a name.
    fileprivate static func sample(of pattern: Pattern) -> Project {
        Project("NAME", of: "TEAM", in: "", from: pattern)
    }
}
