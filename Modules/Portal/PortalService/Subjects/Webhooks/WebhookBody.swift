// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import PortalAPI
internal import Tenancy
internal import Text

/// The body of a webhook message, in each of its formats.
struct WebhookBody {
    private let message: WebhookMessage
    private let request: ApprovalRequest?
    private let link: String
    private let headline: String
    private let title: String

    init(_ message: WebhookMessage, about request: ApprovalRequest?, portal: String, features: [any FeatureRules]) {
        headline = message.event.headline(among: features)
        title = message.event.title(about: message.notice?.about, among: features)
        (self.message, self.request) = (message, request)
        link = portal + (message.notice?.path ?? "/requests/\(message.request)")
    }

    private var text: String { message.notice?.text ?? title }

    func bytes(as format: Webhook.Format) throws -> [UInt8] {
        switch format {
        case .standard:
            Array(try Standard(type: message.event, timestamp: Moment(message.createdAt), data: details).json())
        case .slack: Array(slack.text.utf8)
        case .teams: Array(teams.text.utf8)
        }
    }

    private struct Standard: Encodable {
        let type: NoticeType
        let timestamp: Moment
        let data: [String: String]
    }

    private var details: [String: String] {
        guard let request else {
            let notice = message.notice
            return ["tenant": notice?.tenant ?? "", "about": notice?.about ?? "", "text": text, "link": link]
        }
        var details = [
            "request": request.id, "state": request.state.rawValue, "tenant": request.tenant,
            "topic": request.product == nil && request.identity == nil ? request.topicName : "",
            "purpose": request.purpose,
            "createdBy": request.author, "link": link,
        ]
        details["product"] = request.product
        details["application"] = request.access?.application ?? request.identity?.application
        details["identity"] = request.identity?.text
        if let person = request.access?.person {
            (details["person"], details["application"], details["tenant"]) = (person, nil, "")
        }
        details["operation"] = request.access?.operation.rawValue
        details["masked"] = request.access?.isMasked == true ? "true" : nil
        details["copyEnvironment"] = request.copy?.environment
        details["decidedBy"] = request.decidedBy
        details["reason"] = request.reason
        return details
    }

    /// Users' words go into `plain_text`, in which Slack finds no mentions or links. The notification's `text` is
    /// markup, so it has only the portal's own words.
    ///
    /// - SeeAlso: https://docs.slack.dev/reference/block-kit/composition-objects/text-object
    private var slack: JSONValue {
        let words: JSONValue = ["type": "plain_text", "text": .string(text), "emoji": false]
        let target = link.replacing("&", with: "&amp;").replacing("<", with: "%3C").replacing(">", with: "%3E")
        let markup = "*<\(target.replacing("|", with: "%7C"))|\(headline)>*"
        let heading: JSONValue = ["type": "mrkdwn", "text": .string(markup), "verbatim": true]
        let blocks: [JSONValue] = [["type": "section", "text": heading], ["type": "section", "text": words]]
        return ["text": .string(headline), "blocks": .array(blocks)]
    }

    /// An Adaptive Card, as a workflow of Teams takes it. A `TextRun` shows its text as it is, whereas a `TextBlock`
    /// would read it as Markdown.
    ///
    /// - SeeAlso: https://learn.microsoft.com/microsoftteams/platform/webhooks-and-connectors/how-to/connectors-using
    private var teams: JSONValue {
        func paragraph(_ text: String, weight: JSONValue) -> JSONValue {
            let run: JSONValue = ["type": "TextRun", "text": .string(text), "weight": weight]
            return ["type": "RichTextBlock", "inlines": [run]]
        }
        let action: JSONValue = ["type": "Action.OpenUrl", "title": "Open in the portal", "url": .string(link)]
        let card: JSONValue = [
            "$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard", "version": "1.2",
            "body": [paragraph(title, weight: "bolder"), paragraph(text, weight: "default")], "actions": [action],
        ]
        let attachment: JSONValue = [
            "contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": .null, "content": card,
        ]
        return ["type": "message", "attachments": [attachment]]
    }
}
