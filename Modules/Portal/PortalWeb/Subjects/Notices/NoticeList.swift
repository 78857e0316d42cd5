// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy

/// Notices, each a link to the page on which to act.
struct NoticeList: PageContent {
    static let template = Template("notice-list", PackageResources.notice_list_mustache)

    struct Item: Sendable {
        let title, text, tone: String
        /// A string, since a notice stores the address of its page.
        let href: String
        let at: TimeText
    }

    let items: [Item]

    static let examples = [
        NoticeList(items: [
            Item(
                title: "Request settled: payments.orders", text: "The request was approved by ann@example.com.",
                tone: "neutral", href: "/requests/fJ2bx7Kq", at: TimeText(Timestamp(0), now: Timestamp(600_000)))
        ])
    ]
}

extension NoticeList {
    /// Nil if there are no notices.
    init?(_ notices: some Collection<Notice>, features: [any FeatureRules]) {
        guard !notices.isEmpty else { return nil }
        items = notices.map { notice in
            Item(
                title: notice.type.title(about: notice.about, among: features),
                text: notice.pageText,
                tone: notice.tone.rawValue, href: notice.path, at: TimeText(notice.raisedAt))
        }
    }
}

extension Notice {
    /// A breaking schema is news, since nothing ends it, but its readers have to act.
    var wantsAttention: Bool { isCondition || type == .schemaBreaking }

    var tone: Tone {
        let isHarm = [.budgetExceeded, .groupStalled, .clusterUnhealthy, .jobFailing].contains(type)
        return isHarm || type.rawValue == "alert.firing" ? .bad : wantsAttention ? .warning : .neutral
    }

    /// A budget's text keeps the API's word for a team, because webhooks carry it.
    var pageText: String { text.replacing("Tenant '", with: "Team '") }
}

/// Buttons side by side.
package struct ButtonRow: PageContent {
    package static let template = Template("button-row", PackageResources.button_row_mustache)

    let buttons: [PostButton]

    package init(buttons: [PostButton]) {
        self.buttons = buttons
    }

    package static let examples = [
        ButtonRow(buttons: [PostButton(csrf: "c", label: "Send test", href: NoticePath.testMail)])
    ]
}

extension TableView.Cell {
    /// How the last delivery to a webhook or a mailbox has ended.
    init(trouble: String?, attemptedAt: Timestamp?) {
        let ago = attemptedAt.map { " " + TimeText($0).ago }
        if let trouble {
            self.init("Failed\(ago ?? "")", note: Words.sentence(trouble), isWarning: true)
        } else {
            self.init(ago.map { "Delivered\($0)" } ?? "Nothing was sent yet")
        }
    }
}
