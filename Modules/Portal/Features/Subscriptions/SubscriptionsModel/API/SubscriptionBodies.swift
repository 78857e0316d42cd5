// SPDX-License-Identifier: Apache-2.0

package import PortalAPI
package import Tenancy
package import Text

private let urlRule: JSONValue = ["pattern": "^[hH][tT][tT][pP][sS]?://", "maxLength": 1_000]

package struct NewSubscription: APIBody {
    package var name, topic, url: String
    /// `earliest`, `latest`, an age such as `2h`, or a time. Absent: `latest`.
    package var from: String?
    /// Where the URL's server is. Only a platform administrator may state it.
    package var region: String?
    /// For another tenant's topic: false asks for it without its masks.
    package var masked: Bool?
    package var purpose: String?

    package init(name: String, topic: String, url: String, from: String?, region: String?) {
        self.name = name
        self.topic = topic
        self.url = url
        self.from = from
        self.region = region
    }

    package static let example = {
        var new = NewSubscription(
            name: "alerts", topic: "shop.low-stock", url: "https://example.com/stock", from: "latest",
            region: "eu-west-1")
        new.masked = false
        new.purpose = "Orders more goods."
        return new
    }()
    package static let rules: [String: JSONValue] = ["name": .name, "url": urlRule]
}

package struct SubscriptionEdit: APIBody {
    /// Absent: as before. For another tenant's topic, it has to keep its host and port.
    package var url: String?
    /// Only a platform administrator may state it. Absent: as before, or none if the URL has another server.
    package var region: String?

    package init(url: String?, region: String?) {
        self.url = url
        self.region = region
    }

    package static let example = SubscriptionEdit(url: "https://example.com/stock", region: "eu-west-1")
    package static let rules: [String: JSONValue] = ["url": urlRule]
}

package struct SkippedRecord: APIBody {
    /// The subscription's `failingRecord`.
    package var record: String

    package init(record: String) { self.record = record }

    package static let example = SkippedRecord(record: "2/1742")
}

package struct SubscriptionView: APIBody {
    package var name, tenant, environment, topic: String
    /// Absent for a viewer, because it may contain a token.
    package var url: String?
    /// The URL's host and port.
    package var server: String
    package var region: String?
    package var application, group: String
    package var health: FlowHealth
    /// The record that the receiver does not take, as `PARTITION/OFFSET`.
    package var failingRecord: String?
    /// Records that were deleted before they were delivered. The subscription stops until that loss is accepted.
    package var loss: RecordLossView?
    /// The offsets that it has yet to deliver, and the age of the first; absent while they are unknown.
    package var lag, lagMilliseconds: Int64?
    /// The last ten skipped records and accepted losses.
    package var omissions: [String]
    package var createdBy, changedBy: String
    package var createdAt, changedAt: Moment

    package static let example = SubscriptionView(
        name: "alerts", tenant: "shop", environment: "production", topic: "shop.low-stock",
        url: "https://example.com/stock", server: "example.com:443", region: "eu-west-1", application: "shop.alerts",
        group: "shop.alerts" + Sink.groupSuffix,
        health: FlowHealth(
            .failing, because: "Record 2/1742 was not delivered: the server answered with status 500.",
            remedy: "It keeps trying."), failingRecord: "2/1742",
        loss: RecordLossView(name: "records:10:3f9c2a7b", problem: "Offsets 1 to 10 of partition 0 were deleted."),
        lag: 120, lagMilliseconds: 4_000, omissions: ["ada@example.com has skipped record 0/17."],
        createdBy: "ada@example.com", changedBy: "ada@example.com", createdAt: .example, changedAt: .example)
    package static let schemaName = "Subscription"
}

extension SubscriptionView {
    /// Without the lag.
    package init(_ subscription: Subscription, _ status: SubscriptionStatus, health: FlowHealth, showsURL: Bool) {
        let receiver = subscription.receiver
        self.init(
            name: subscription.name, tenant: subscription.tenant, environment: subscription.environment,
            topic: subscription.topic, url: showsURL ? receiver.url : nil, server: receiver.server,
            region: receiver.region, application: subscription.user, group: subscription.group, health: health,
            failingRecord: status.failure?.recordName,
            loss: status.loss.map { RecordLossView(name: $0.name, problem: $0.problem) }, omissions: status.omissions,
            createdBy: subscription.createdBy, changedBy: subscription.changedBy,
            createdAt: Moment(subscription.createdAt), changedAt: Moment(subscription.changedAt))
    }

    /// The word that pages and the tool show. The health is unknown only before the first attempt.
    package var shownState: String { health.state == .unknown ? "waiting" : health.state.rawValue }
}

/// Only this response contains the secret that signs the requests.
package struct SubscriptionSecret: APIBody {
    package var subscription: SubscriptionView
    package var secret: String

    package init(_ subscription: SubscriptionView, secret: String) {
        self.subscription = subscription
        self.secret = secret
    }

    package static let example = SubscriptionSecret(.example, secret: "whsec_x7Kq…")
}
