// SPDX-License-Identifier: Apache-2.0

extension PageView {
    /// A part of the portal. It is a tab of one section of the menu.
    package struct Place: Equatable, Sendable {
        /// The people to whom the menu shows a place. Its pages check the permission themselves.
        package enum Viewers: Sendable {
            case everybody
            /// Privacy officers and platform administrators.
            case privacyOfficers
            case administrators
        }

        package static let home = Place("Home", .home)
        package static let topics = Place("Topics", TopicPath.list)
        package static let derived = Place("Derived topics", DerivedPath.list)
        package static let products = Place("Products", ProductPath.list)
        package static let schemas = Place("Schemas", PagePath("schemas"))
        package static let sql = Place("SQL", SQLPath.page)
        package static let applications = Place("Applications", ApplicationPath.list)
        package static let groups = Place("Consumer groups", GroupPath.list)
        package static let cluster = Place("Overview", ClusterPath.overview, for: .administrators)
        package static let risks = Place("Risks", PlatformPath.risks, for: .administrators)
        package static let requests = Place("Requests", RequestPath.list)
        package static let teams = Place("Teams", TenantPath.list)
        package static let privacy = Place("Privacy", PrivacyPath.list, for: .privacyOfficers)
        package static let quotas = Place("Quotas", PlatformPath.quotas, for: .administrators)
        package static let accounts = Place("Accounts", AccountPath.list, for: .administrators)
        package static let policies = Place("Policies", PlatformPath.policies, for: .administrators)
        package static let accessRules = Place("ACLs", PlatformPath.accessRules, for: .administrators)
        package static let audit = Place("Audit log", PlatformPath.auditLog, for: .privacyOfficers)
        package static let costs = Place("Costs", UsagePath.costs)
        package static let prices = Place("Prices", LedgerPath.priceBook, for: .administrators)
        package static let costCentres = Place("Cost centres", PagePath("admin", "cost-centres"), for: .administrators)
        package static let patterns = Place("Patterns", PatternPath.list)
        package static let help = Place("Help", .help)
        package static let account = Place("Account", AccountPath.page)
        package static let none = Place()

        /// The link to the place's first page.
        package let link: PageLink?
        private let viewers: Viewers

        package init(_ label: String, _ href: PagePath, for viewers: Viewers = .everybody) {
            (link, self.viewers) = (PageLink(label, href), viewers)
        }

        private init() { (link, viewers) = (nil, .everybody) }

        package static func == (first: Place, second: Place) -> Bool { first.link?.href == second.link?.href }

        /// The place's first page, with the place's name as the heading.
        package func page(action: PageLink? = nil, _ parts: [(any PageContent)?]) -> PageView {
            PageView(PageHead(heading: link?.label ?? "", mainAction: action), at: self, parts)
        }

        func isShown(to viewer: Menu.Viewer) -> Bool {
            switch viewers {
            case .everybody: true
            case .privacyOfficers: viewer.handlesPrivacy
            case .administrators: viewer.isAdministrator
            }
        }
    }
}

package typealias Place = PageView.Place
