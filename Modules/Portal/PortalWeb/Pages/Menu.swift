// SPDX-License-Identifier: Apache-2.0

package import Tenancy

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
        var seesAllCosts = false
        /// The places that the viewer may open, and that the company has not used.
        var unused: [Place] = []
        /// The count of requests to decide.
        var waiting = 0
    }

    private struct Section: Sendable {
        let label: String
        let icon: Icon
        var places: [Place]

        init(_ label: String, _ icon: Icon, _ places: [Place]) {
            (self.label, self.icon, self.places) = (label, icon, places)
        }

        /// An unused place has a tab while the viewer is on it.
        func links(at current: Place, for viewer: Viewer) -> [PageLink] {
            places.filter { $0.isOpen(to: viewer) && ($0 == current || !viewer.unused.contains($0)) }.compactMap(\.link)
        }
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
                [.teams, .requests, .privacy, .quotas, .accounts, .policies, .accessRules, .audit]),
            Section("Insights", .insights, [.costs, .prices, .costCentres, .trialBalance]),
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

    /// Each entry leads to the first of its tabs, or to the requests that wait. A section without a tab is left out.
    func entries(at current: Place, for viewer: Viewer) -> [Layout.Group] {
        groups.map { sections in
            let entries = sections.compactMap { section -> Layout.Entry? in
                guard let first = section.links(at: current, for: viewer).first else { return nil }
                let isWaiting = section.places.contains(.requests) && viewer.waiting > 0
                // The entry must not bear the name of a tab that is left out.
                let lacksNamesake = viewer.unused.contains { $0.link?.label == section.label }
                return Layout.Entry(
                    label: lacksNamesake ? first.label : section.label, icon: section.icon,
                    href: isWaiting ? RequestPath.list : first.href, isCurrent: section.places.contains(current),
                    waiting: isWaiting ? viewer.waiting : nil)
            }
            return Layout.Group(entries: entries)
        }
    }

    /// Gives the first page of a place the name and the tabs of its section. The page's own tabs move below them.
    func addSection(of place: Place, to head: inout PageHead, in environment: String?, for viewer: Viewer) {
        guard let section = groups.joined().first(where: { $0.places.contains(place) }) else { return }
        let links = section.links(at: place, for: viewer)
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

extension Menu.Viewer {
    init(_ account: Account) {
        self.init(
            isAdministrator: account.isPlatformAdmin, handlesPrivacy: account.handlesPrivacy,
            seesAllCosts: account.seesAllCosts)
    }
}

extension Subject {
    /// The places of the menu that the search finds for an account, whether they are in use or not.
    package static func searchedPages(of subjects: [Subject]) -> @Sendable (Account) -> [SearchHit] {
        let places = Menu(of: subjects).places
        return { account in places.filter { $0.isOpen(to: Menu.Viewer(account)) }.compactMap(\.hit) }
    }
}
