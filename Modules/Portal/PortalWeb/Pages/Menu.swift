// SPDX-License-Identifier: Apache-2.0

/// A place that a subject adds to the menu, beside one of the core's.
package struct MenuEntry: Sendable {
    fileprivate let place: Place
    fileprivate let neighbour: Place
    fileprivate let isAfter: Bool
    fileprivate let icon: Icon?

    /// - Parameter icon: With it, the place is a section of its own. Without, it is a tab of its neighbour's section.
    package init(_ place: PageView.Place, after neighbour: PageView.Place, icon: Icon? = nil) {
        (self.place, self.neighbour, isAfter, self.icon) = (place, neighbour, true, icon)
    }

    package init(_ place: PageView.Place, before neighbour: PageView.Place) {
        (self.place, self.neighbour, isAfter, icon) = (place, neighbour, false, nil)
    }
}

/// The sections of the portal. Each is an entry of the side menu, and its places are its tabs.
struct Menu: Sendable {
    struct Viewer: Sendable {
        var isAdministrator = false
        var handlesPrivacy = false
    }

    private struct Section: Sendable {
        let label: String
        let icon: Icon
        var places: [Place]

        init(_ label: String, _ icon: Icon, _ places: [Place]) {
            (self.label, self.icon, self.places) = (label, icon, places)
        }

        func links(for viewer: Viewer) -> [PageLink] { places.filter { $0.isShown(to: viewer) }.compactMap(\.link) }
    }

    /// The last group stands at the foot of the menu.
    private var groups: [[Section]] = [
        [Section("Home", .home, [.home])],
        [
            Section("Topics", .topic, [.topics, .derived]),
            Section("Products", .product, [.products]),
            Section("Schemas", .schema, [.schemas]),
            Section("SQL", .sql, [.sql]),
        ],
        [
            Section("Applications", .app, [.applications, .groups]),
            Section("Cluster", .cluster, [.cluster, .risks]),
        ],
        [
            Section(
                "Governance", .governance,
                [.requests, .teams, .privacy, .quotas, .accounts, .policies, .accessRules, .audit]),
            Section("Insights", .insights, [.costs, .prices, .costCentres]),
        ],
        [
            Section("Community", .community, [.patterns]),
            Section("Help", .help, [.help]),
        ],
    ]

    init(of subjects: [Subject]) {
        for entry in subjects.flatMap(\.menu) { add(entry) }
    }

    /// Includes the account's place, which the layout shows below the menu.
    var places: [Place] { groups.joined().flatMap(\.places) + [.account] }

    /// Each entry leads to the first tab that the viewer may open. A section without such a tab is left out.
    ///
    /// - Parameter waiting: The count of requests to decide.
    func entries(at current: Place, waiting: Int, for viewer: Viewer) -> [Layout.Group] {
        groups.map { sections in
            let entries = sections.compactMap { section -> Layout.Entry? in
                guard let first = section.links(for: viewer).first else { return nil }
                return Layout.Entry(
                    label: section.label, icon: section.icon, href: first.href,
                    isCurrent: section.places.contains(current),
                    waiting: section.places.contains(.requests) && waiting > 0 ? waiting : nil)
            }
            return Layout.Group(entries: entries)
        }
    }

    /// Gives the first page of a place the name and the tabs of its section. The page's own tabs move below them.
    func addSection(of place: Place, to head: inout PageHead, in environment: String?, for viewer: Viewer) {
        guard let section = groups.joined().first(where: { $0.places.contains(place) }) else { return }
        let links = section.links(for: viewer)
        guard links.count > 1 else { return }
        let tabs = links.map {
            PageLink($0.label, $0.href.with("environment", environment), isCurrent: $0.href == place.link?.href)
        }
        head.crumbs = head.heading == section.label ? [] : [PageLink(section.label, tabs[0].href)]
        head.views = head.tabs.isEmpty ? nil : Switch("Views", head.tabs)
        head.tabs = tabs
    }

    private mutating func add(_ entry: MenuEntry) {
        for group in groups.indices {
            for section in groups[group].indices {
                guard let index = groups[group][section].places.firstIndex(of: entry.neighbour) else { continue }
                if let icon = entry.icon, let link = entry.place.link {
                    groups[group].insert(Section(link.label, icon, [entry.place]), at: section + 1)
                } else {
                    groups[group][section].places.insert(entry.place, at: entry.isAfter ? index + 1 : index)
                }
                return
            }
        }
        preconditionFailure("the neighbour of \(entry.place) is not in the menu")
    }
}
