// SPDX-License-Identifier: Apache-2.0

package import Tenancy

package struct NoticeView: APIBody {
    package var type, text: String
    /// The name of the topic, consumer group, tenant or environment.
    package var about: String
    /// The tenant that is told; absent if the notice is for the account itself or the platform's administrators.
    package var tenant: String?
    /// The portal's page about it.
    package var path: String
    /// True for a condition, which stays until it ends; false for news.
    package var ongoing: Bool
    package var raisedAt: Moment

    package static let example = NoticeView(
        type: "budget.warning", text: "Tenant 'payments' has spent 80.00 USD of its budget of 100.00 USD.",
        about: "payments", tenant: "payments", path: "/teams/payments", ongoing: true, raisedAt: .example)
    package static let schemaName = "Notice"
}

extension NoticeView {
    package init(_ notice: Notice) {
        self.init(
            type: notice.type.rawValue, text: notice.text, about: notice.about, tenant: notice.audience.tenant,
            path: notice.path, ongoing: notice.isCondition, raisedAt: Moment(notice.raisedAt))
    }
}
