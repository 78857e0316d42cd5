// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI

/// The form that creates a table, and then runs a query on it.
struct TableOffer: PageContent {
    static let template = Template("table-offer", PackageResources.table_offer_mustache)

    /// The topic that the query names; nil if the viewer is to choose one.
    let topic: String?
    let action: PagePath
    let csrf, query: String
    /// Topics to choose from.
    var candidates: [String] = []

    static let examples = [
        TableOffer(
            topic: "shop.orders", action: SQLPath.table, csrf: "token", query: "SELECT \"<b>\" FROM shop.orders"),
        TableOffer(topic: nil, action: SQLPath.table, csrf: "token", query: "", candidates: ["shop.orders"]),
    ]
}

/// How far a new table is. The editor's script runs the query once the table is filled.
struct TableProgress: PageContent {
    static let template = Template("table-progress", PackageResources.table_progress_mustache)

    let table, progress: String
    /// Nil until a worker has measured the topic.
    let percent: Int?
    let isFilled: Bool
    /// Why waiting does not help.
    let obstacle: String?
    let tableHref: PagePath

    init(_ view: LakeTableView, href: PagePath) {
        table = view.fullName
        progress = Words.sentence(view.fillingText)
        percent = view.filledShare.map { Int($0 * 100) }
        isFilled = view.isFilled
        obstacle = view.obstacle
        tableHref = href
    }

    var isWaiting: Bool { !isFilled && obstacle == nil }

    static var examples: [TableProgress] {
        var filling = LakeTableView(
            environment: "production", topic: "shop.orders", namespace: "shop", name: "orders", lagSeconds: 10)
        filling.state = .backfilling
        filling.records = 250
        filling.lagRecords = 750
        var filled = filling
        filled.completeUntil = .example
        return [filling, filled, .example].map { TableProgress($0, href: LakePath.table(of: $0.topic)) }
    }
}
