// SPDX-License-Identifier: Apache-2.0

internal import PortalWeb
internal import SubscriptionsModel

enum SubscriptionPath {
    static let list = PagePath("subscriptions")
    static let new = PagePath("subscriptions", "new")
    static func page(_ name: String, of team: String) -> PagePath { PagePath("teams", team, "subscriptions", name) }

    /// A form below a subscription's page. Without a name, it is the address of the route.
    static func step(_ step: String, of name: String = ":subscription", in team: String = ":team") -> PagePath {
        PagePath("teams", team, "subscriptions", name, step)
    }
}

extension PageView.Place {
    static let subscriptions = Self(
        "Subscriptions", SubscriptionPath.list,
        once: [.row(Subscription.self)], foundAs: "Subscriptions (records to a webhook, HTTP sink)",
        "Post the records of a topic to a URL.")
}
