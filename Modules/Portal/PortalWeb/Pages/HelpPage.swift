// SPDX-License-Identifier: Apache-2.0

internal import Hummingbird
internal import Tenancy

extension PagePath {
    package static let help = PagePath("help")
    package static let apiDescription = PagePath("api", "v1", "openapi.json")
}

/// A task on the help page, with how and where to do it.
package typealias Errand = (task: String, hint: String, page: PagePath)

extension PortalPages {
    /// Where to do what, and the portal's words. Visitors who cannot sign in read it too.
    var helpPage: PageRoute {
        .open(.get, .help) { request, context in
            let session = try await frame.identity.signedIn(request)
            let unused = if let session { try await frame.viewer(session.account).unused } else { [Place]() }
            let page = PageView(
                PageHead(heading: "Help", mainAction: PageLink("Documentation", .manual, icon: .docs)), at: .help,
                [
                    Stack([errands, Self.terms], as: .columns), Self.panel(of: unused),
                    Panel(
                        "CLI and API",
                        text:
                            "The myelin tool and the API offer the same operations. Create a token in your account.",
                        link: PageLink("OpenAPI description", .apiDescription),
                        [
                            Callout("AI agents connect to \(context.origin)/mcp, with the same tokens."),
                            CodeBlock("curl -H \"Authorization: Bearer $TOKEN\" \(context.origin)/api/v1/topics"),
                        ]),
                ])
            guard let session else { return try await frame.response(page, for: nil) }
            return try await response(page, to: Visit(request.uri.string, of: .help, session, context))
        }
    }

    private var errands: Panel {
        let first: [Errand] = [
            ("Write a first record", "Name a team, a topic and an application, and run the sample.", HomePath.start),
            ("Find data", "Search products, topics and fields, and ask for access.", SearchPath.page),
        ]
        let later: [Errand] = [
            ("Find a record", "Open its topic, and search the tab Records by key, text or time.", TopicPath.list),
            ("See why a consumer is behind", "Its consumer group shows the lag and the likely cause.", GroupPath.list),
            ("Replay from yesterday", "Stop the consumers, and move the offsets of their group.", GroupPath.list),
            ("Replace a key", "Give the application a second key, and end the first one later.", ApplicationPath.list),
            ("Decide on access", "Other teams’ requests wait for an administrator of your team.", RequestPath.list),
            ("Add a colleague", "Invite them on the page of your team.", TenantPath.list),
            ("See what it costs", "Each team has a forecast, a budget and monthly statements.", UsagePath.costs),
            ("Learn more", "Search the manual for guides, examples and the reference.", .manual),
        ]
        let rows = (first + frame.subjects.flatMap(\.errands) + later).map { [TableView.Cell($0, note: $1, href: $2)] }
        return Panel(title: "Common tasks", table: TableView(["Task"], rows: rows))
    }

    private static func panel(of unused: [Place]) -> Panel? {
        let rows = unused.map { [TableView.Cell($0.link?.label ?? "", note: $0.hit?.text, href: $0.link?.href)] }
        return TableView(["Page"], rows: rows).map {
            Panel(title: "More features", text: "Each joins the menu once somebody has used it.", table: $0)
        }
    }

    private static var terms: Panel {
        let terms = [
            ("Team", "Owns topics and applications, whose names begin with its own. The API calls it a tenant."),
            ("Topic", "A log of records of one kind, such as every paid order."),
            ("Record", "One entry of a topic: a value, with a key, headers and a time."),
            ("Partition", "A part of a topic. Records keep their order within it, and an offset numbers each."),
            ("Application", "What writes or reads records. To Kafka clients it is the user name."),
            ("Key", "The secret with which an application signs in. To Kafka clients it is the password."),
            ("Consumer group", "Consumers that share the partitions of a topic, and remember how far they have read."),
            ("Lag", "How many records a consumer group has yet to read."),
            ("Retention", "How long a topic keeps its records."),
            ("Replicas", "How many brokers store each record."),
            ("Webhook", "An address to which the portal posts a team’s notifications."),
        ]
        return Panel("Glossary", [Properties(terms.map { ($0, TableView.Cell($1)) })])
    }
}
