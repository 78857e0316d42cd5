// SPDX-License-Identifier: Apache-2.0

internal import Primitives
internal import Usage

extension Layout {
    static func examples(with menu: Menu) -> [Layout] {
        [
            Layout(
                assetVersion: "1", title: "Topics", content: "<p>None yet.</p>", head: PageHead.examples[0],
                banner: "This is a test system.",
                outages: ["Two of three brokers are down."],
                clustersHref: PlatformPath.admin, notice: "Saved.",
                setback: Setback(cause: "The name is too long.", culprit: "name"), person: "Ann Lee",
                initials: "AL", people: PersonChoice.examples[0].html, isAccount: true, search: "orders",
                menu: menu.entries(at: .topics, for: Menu.Viewer(isAdministrator: true, waiting: 2)), waitingInAll: 2),
            Layout(
                assetVersion: "1", title: "Sign in", content: "<h1>Sign in</h1>", isEdgeToEdge: true,
                banner: "This is a test system."),
        ]
    }
}

extension Trouble {
    static let examples = [
        Trouble(
            heading: "Not found", explanation: "Check the address for typos, or use the search.", nextHref: "/",
            nextText: "Home")
    ]
}

extension FormView {
    package static let examples = [
        FormView(
            heading: "New topic", intro: "A topic holds records of one kind.", action: TopicPath.new, csrf: "CSRF",
            problem: "This needs a team.",
            groups: [
                Group(
                    title: "Your topic", number: 1, explanation: "Its name begins with that of the team.",
                    fields: [
                        FormField(
                            name: "name", label: "Name", value: "Orders!", isName: true, autocomplete: "off",
                            error: "Has to be in lower case.", remedy: "orders"),
                        .choice("team", "Team", "payments", [("payments", "Payments"), ("reports", "Reports")]),
                        .long("purpose", "What for?", FormValues("purpose=Totals"), isOptional: true),
                        FormField(name: "schema", label: "Schema", input: nil, isLong: true, isCode: true),
                    ], fold: "Details")
            ], isLive: true, summary: "Nothing is created before you send this.", submit: "Create the topic",
            cancelHref: TopicPath.list),
        example,
    ]

    static let example = FormView(
        heading: "Edit", action: TopicPath.edit("payments.orders"), csrf: "CSRF", groups: [Group(fields: [.example])],
        submit: "Save")
}

extension PageHead {
    package static var examples: [PageHead] {
        var head = PageHead(
            heading: "payments.orders", tags: [Tag("personal data", .sensitive)], note: "Team payments",
            beside: MeterBar(0.5).html, choice: Switch.examples[0], controls: PostButton.example.html,
            buttons: [PageLink("Prices", LedgerPath.prices)],
            mainAction: PageLink("Create topic", TopicPath.new, icon: .plus), intro: "Every paid order.",
            below: Callout("It is deprecated.").html,
            tabs: [PageLink("Overview", TopicPath.list, isCurrent: true), PageLink("Costs", UsagePath.costs)])
        head.crumbs = [PageLink("Topics", TopicPath.list)]
        head.siteBanner = "This is a test system."
        head.views = Switch("Views", [PageLink("All", TopicPath.list, isCurrent: true)])
        return [head]
    }
}

extension Stack {
    package static let examples = [Stack([Callout("One."), nil, Callout("Two.")], as: .columns)]
}

extension Refreshing {
    package static let examples = [Refreshing(id: "lag", from: TopicPath.list, Callout("4 hours behind."))]
}

extension Tiles {
    package static let examples = [
        Tiles([
            Fact(fact: "Cost", figure: "5.00 USD", meaning: "a month", detailsHref: UsagePath.costs),
            Fact(fact: "Disk used", figure: "44%", unit: "of 3 TB", drawing: MeterBar(0.44).html),
        ])
    ]
}

extension Callout {
    package static let examples = [
        Callout("The budget is exceeded.", .warning, link: PageLink("Costs", UsagePath.costs))
    ]
}

extension CodeBlock {
    package static let examples = [CodeBlock("myelin topic list")]
}

extension Properties {
    package static let examples = [Properties([("Address", .init("localhost:9092", isCode: true, isCopyable: true))])]
}

extension TableView {
    package static let examples = [
        TableView(
            columns: [.text("Topic"), .text("State"), .figure("Size")],
            rows: [
                [
                    .init("payments.orders"), .init("", tags: [Tag("idle")], button: .example),
                    .init("4 kB", drawing: MeterBar(0.1).html),
                ]
            ],
            sum: ["Sum", "", "4 kB"])
    ].compactMap(\.self)
}

extension ListView {
    package static let examples = [
        ListView(
            ListQuery(TopicPath.list, FormValues("team=payments&sort=-size&from=1"), count: 1),
            columns: [.text("Topic", sortKey: "name"), .figure("Size", sortKey: "size")],
            rows: [[.init("payments.orders"), .init("4 kB")]], total: 3,
            filters: [.text("team", "Team", FormValues("team=payments")), .checkbox("mine", "Mine", isOn: true)],
            empty: "No topic fits."),
        ListView(
            ListQuery(TopicPath.list, FormValues("")), columns: [.text("Topic")], rows: [], empty: "No topic fits."),
    ]
}

// Parts that the examples of several pages share.

extension Panel {
    package static var examples: [Panel] {
        var command = Panel("Command", [CodeBlock("myelin topic list")])
        command.sectionID = "command"
        return [example, command, Panel("Lag", chart: .example, periods: PeriodSwitch.examples[0])]
    }

    static let example = Panel(
        title: "What changed most", text: "The cost of topics.",
        table: TableView(
            ["Topic", "Change"],
            rows: [
                [
                    .init("payments.orders", note: "production", href: TopicPath.page("payments.orders")),
                    .init("+4.00 USD", isWarning: true),
                ]
            ]), link: PageLink("All costs", UsagePath.costs))
}

extension FormField {
    static let example = FormField(
        name: "label", label: "What is it for?", help: "For example ci.")
}

extension ActionView {
    package static let examples = [example]
    static let example = ActionView(
        csrf: "CSRF", does: "Delete the topic", consequence: "These would break:", button: "Delete it",
        href: TopicPath.delete("payments.orders"), isDanger: true, affected: ["reports.daily"], fields: [.example])
}

extension PostButton {
    package static let examples = [example]
    package static let example = PostButton(
        csrf: "CSRF", label: "Keep it", href: RetirementPath.keep("payments.orders"), subject: "payments.orders",
        step: "asked")
}

extension TimeText {
    package static let example = TimeText(
        Timestamp(1_830_211_200_000), now: Timestamp(1_830_222_000_000))
}
