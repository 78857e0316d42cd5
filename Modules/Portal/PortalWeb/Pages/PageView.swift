// SPDX-License-Identifier: Apache-2.0

/// The main part of a page, and where it belongs.
struct PageView: Sendable {
    /// A part of the portal, as the menu has it.
    enum Place: Sendable, CaseIterable {
        case home, topics, groups, applications, requests, teams, costs, admin, account, none
        case products, useCases, patterns, community, adoption, privacy, sql, connectors, derived

        /// Its first page.
        var link: PageLink? {
            switch self {
            case .home: PageLink("Home", .home)
            case .topics: PageLink("Topics", TopicPath.list)
            case .sql: PageLink("SQL", SQLPath.page)
            case .groups: PageLink("Consumer groups", GroupPath.list)
            case .applications: PageLink("Applications", ApplicationPath.list)
            case .connectors: PageLink("Connectors", ConnectorPath.teams)
            case .derived: PageLink("Derived topics", DerivedPath.list)
            case .requests: PageLink("Requests", RequestPath.list)
            case .teams: PageLink("Teams", TenantPath.list)
            case .costs: PageLink("Costs", UsagePath.costs)
            case .products: PageLink("Products", ProductPath.list)
            case .useCases: PageLink("Use cases", UseCasePath.list)
            case .patterns: PageLink("Patterns", PatternPath.list)
            case .community: PageLink("Community", CommunityPath.page)
            case .adoption: PageLink("Adoption", AdoptionPath.page)
            case .privacy: PageLink("Privacy", PrivacyPath.list)
            case .admin: PageLink("Administration", PlatformPath.admin)
            case .account: PageLink("Account", AccountPath.page)
            case .none: nil
            }
        }
    }

    var title: String
    var place: Place
    var content: any PageContent
    /// What was searched for.
    var search = ""
    /// The name of the open tab, unless that is the first.
    var tab: String?
    /// The breadcrumbs between Home and this page; nil to derive them from the page's address.
    var ancestors: [PageLink]?
    /// Confirms what a form has done.
    var notice: PageNotice?
    var setback: Setback?

    init(_ title: String, at place: Place, _ content: any PageContent) {
        (self.title, self.place, self.content) = (title, place, content)
    }

    init(_ form: FormView, at place: Place) { self.init(form.heading, at: place, form) }
}
