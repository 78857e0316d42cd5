// SPDX-License-Identifier: Apache-2.0

/// A tab of the pages for platform administrators.
enum AdminTab: String, CaseIterable, Sendable {
    case clusters = "Clusters"
    case risks = "Risks"
    case teams = "Teams and quotas"
    case accounts = "Accounts"
    case policies = "Policies"
    case accessRules = "Access rules"
    case prices = "Prices"
    case costCentres = "Cost centres"
    case audit = "Audit log"

    var path: PagePath {
        switch self {
        case .clusters: .admin
        case .risks: PagePath("admin", "risks")
        case .teams: PagePath("admin", "teams")
        case .accounts: .accounts
        case .policies: PagePath("admin", "policies")
        case .accessRules: PagePath("admin", "access-rules")
        case .prices: .priceBook
        case .costCentres: PagePath("admin", "cost-centres")
        case .audit: PagePath("admin", "audit")
        }
    }

    /// The tab's page. The caller checks that the account is a platform administrator.
    func page(action: PageLink? = nil, _ parts: [(any PageContent)?]) -> PageView {
        let head = PageHead(
            heading: "Administration", mainAction: action,
            tabs: Self.allCases.map { PageLink($0.rawValue, $0.path, isCurrent: $0 == self) })
        return PageView(head, at: .admin, parts)
    }
}

extension PagePath {
    static let admin = PagePath("admin")
}
