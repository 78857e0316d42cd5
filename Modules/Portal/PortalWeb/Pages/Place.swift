// SPDX-License-Identifier: Apache-2.0

internal import Ledger
package import PortalService
package import Tenancy

extension PageView {
    /// A part of the portal. It is a tab of one section of the menu.
    package struct Place: Equatable, Sendable {
        /// The people to whom the menu shows a place. Its pages check the permission themselves.
        package enum Viewers: Sendable {
            case everybody
            /// Privacy officers and platform administrators.
            case privacyOfficers
            /// Cost viewers and platform administrators.
            case costViewers
            case administrators
        }

        /// What shows that the company uses a place. Every page asks for it, so it has to be cheap.
        package enum Sign: Sendable {
            /// A row of this kind is stored.
            case row(any Row.Type)
            /// Something that the portal has in memory.
            case fact(@Sendable (SelfService, Account) -> Bool)
        }

        package static let home = Place("Home", .home)
        package static let topics = Place("Topics", TopicPath.list)
        package static let derived = Place(
            "Derived topics", DerivedPath.list, once: [.row(DerivedTopic.self)],
            foundAs: "Derived topics (continuous SQL, stream processing)",
            "Create a topic from a query that filters, transforms or enriches another, as in ksqlDB.")
        package static let products = Place("Products", ProductPath.list)
        package static let schemas = Place("Schemas", PagePath("schemas"))
        package static let sql = Place("SQL", SQLPath.page)
        package static let applications = Place("Applications", ApplicationPath.list)
        package static let groups = Place("Consumer groups", GroupPath.list)
        package static let cluster = Place("Overview", ClusterPath.overview, for: .administrators)
        package static let risks = Place("Risks", PlatformPath.risks, for: .administrators)
        package static let requests = Place(
            "Requests", RequestPath.list, once: [.row(ApprovalRequest.self)], foundAs: "Requests (approvals)",
            "See what teams have asked each other for, and decide on it.")
        package static let teams = Place("Teams", TenantPath.list)
        package static let privacy = Place(
            "Privacy", PrivacyPath.list, for: .privacyOfficers,
            once: [.fact { $1.isPrivacyOfficer == true }, .row(PrivacyRequest.self), .row(Erasure.self)],
            foundAs: "Privacy requests (GDPR: access, export, erasure)",
            "Find, export or erase a person in all topics at once, for a data subject request (DSAR).")
        package static let quotas = Place("Quotas", PlatformPath.quotas, for: .administrators)
        package static let accounts = Place("Accounts", AccountPath.list, for: .administrators)
        package static let policies = Place("Policies", PlatformPath.policies, for: .administrators)
        package static let accessRules = Place("ACLs", PlatformPath.accessRules, for: .administrators)
        package static let audit = Place(
            "Audit log", PlatformPath.auditLog, for: .privacyOfficers, foundAs: "Audit log",
            "Who has done what, and when.")
        package static let costs = Place("Costs", UsagePath.costs)
        package static let trialBalance = Place(
            "Trial balance", LedgerPath.trialBalance, for: .costViewers,
            once: [.row(PriceVersion.self), .row(CostCentre.self)], foundAs: "Trial balance (accounting)",
            "Check the debits and credits of a month’s statements.")
        package static let prices = Place(
            "Prices", LedgerPath.priceBook, for: .administrators, once: [.row(PriceVersion.self)],
            foundAs: "Prices (plans, currency, chargeback)", "Set what teams pay for traffic and storage.")
        package static let costCentres = Place(
            "Cost centres", PagePath("admin", "cost-centres"), for: .administrators, once: [.row(CostCentre.self)],
            foundAs: "Cost centres (cost centers)", "Keep the list from which teams choose who pays.")
        package static let patterns = Place("Patterns", PatternPath.list)
        package static let help = Place("Help", .help)
        package static let account = Place("Account", AccountPath.page)
        package static let none = Place()

        /// The link to the place's first page.
        package let link: PageLink?
        private var viewers = Viewers.everybody
        /// The menu leaves the place out until one of them is there. Without any, it always shows the place.
        private(set) var signs: [Sign] = []
        /// How the search lists the place; nil if its name in the menu is enough to find it.
        private(set) var hit: SearchHit?

        package init(_ label: String, _ href: PagePath, for viewers: Viewers = .everybody) {
            (link, self.viewers) = (PageLink(label, href), viewers)
        }

        /// A place that the search finds by the words of `title` and `text`, also while the menu leaves it out.
        package init(
            _ label: String, _ href: PagePath, for viewers: Viewers = .everybody, once signs: [Sign] = [],
            foundAs title: String, _ text: String
        ) {
            self.init(label, href, for: viewers)
            self.signs = signs
            hit = SearchHit(.page, href.steps.joined(separator: "/"), title: title, text: text)
        }

        private init() { link = nil }

        package static func == (first: Place, second: Place) -> Bool { first.link?.href == second.link?.href }

        /// The place's first page, with the place's name as the heading.
        package func page(action: PageLink? = nil, _ parts: [(any PageContent)?]) -> PageView {
            PageView(PageHead(heading: link?.label ?? "", mainAction: action), at: self, parts)
        }

        func isOpen(to viewer: Menu.Viewer) -> Bool {
            switch viewers {
            case .everybody: true
            case .privacyOfficers: viewer.handlesPrivacy
            case .costViewers: viewer.seesAllCosts
            case .administrators: viewer.isAdministrator
            }
        }
    }
}

package typealias Place = PageView.Place
