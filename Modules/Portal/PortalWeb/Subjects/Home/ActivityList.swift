// SPDX-License-Identifier: Apache-2.0

internal import PortalService
package import Primitives
internal import Tenancy

/// One line of "Recent activity" on Home.
package struct Activity: Sendable {
    let icon: Icon
    /// The words before and after the name.
    let lead, name, rest: String
    let href: PagePath
    let time: Timestamp

    package init(_ icon: Icon, _ lead: String, _ name: String, _ rest: String = "", href: PagePath, at time: Timestamp)
    {
        self.icon = icon
        self.lead = lead
        self.name = name
        self.rest = rest
        self.href = href
        self.time = time
    }
}

extension Activity {
    init(_ notice: Notice, features: [any FeatureRules]) {
        self.init(
            NoticeLook(notice).icon, "\(notice.type.headline(among: features)):", notice.about, notice.pageText,
            href: PagePath(stored: notice.path), at: notice.raisedAt)
    }

    init(_ event: CompanyCatalogue.Event, _ choice: MapChoice) {
        let (icon, lead, path): (Icon, String, PagePath) =
            switch event.kind {
            case .topicCreated: (.topic, "Topic created:", choice.inEnvironment(TopicPath.page(event.name)))
            case .productPublished: (.product, "Product published:", ProductPath.page(event.name))
            case .productDeprecated: (.product, "Product deprecated:", ProductPath.page(event.name))
            }
        self.init(icon, lead, event.name, href: path, at: event.time)
    }
}

/// The latest activities, the newest first.
struct ActivityList: PageContent {
    static let template = Template("activity", PackageResources.activity_mustache)
    static let countMax = 6

    let items: [(activity: Activity, at: TimeText, age: String)]

    init(_ activities: [Activity], now: Timestamp) {
        items = activities.sorted { $0.time > $1.time }.prefix(Self.countMax).map { activity in
            let milliseconds = now.rawValue - activity.time.rawValue
            let age = Words.briefDuration(milliseconds: milliseconds).split(separator: " ").prefix(2).joined(
                separator: " ")
            return (activity, TimeText(activity.time, now: now), milliseconds < 60_000 ? "now" : age)
        }
    }

    static let examples = [
        ActivityList(
            [Activity(.key, "Request settled:", "payments.orders", "It was approved.", href: .home, at: Timestamp(0))],
            now: Timestamp(600_000)),
        ActivityList([], now: Timestamp(0)),
    ]
}
