// SPDX-License-Identifier: Apache-2.0

public import HTTPCalls
internal import Primitives
internal import Synchronization
package import Tenancy

/// Where the portal hands its mail over, and as whom.
public struct MailSettings: Sendable {
    public var client: MailClient
    public var sender: MailAddress

    public init(client: MailClient, sender: MailAddress) { (self.client, self.sender) = (client, sender) }
}

/// The portal's ways of reaching people outside it: webhooks and mail. It stores nothing.
package final class Messenger: Sendable {
    /// Hosts of webhooks that may have an address of a private network; others need one of the open internet.
    let webhookHosts: [String]
    private let mailSettings: MailSettings?
    let clock: PortalClock
    /// The deadline of an attempt at a webhook.
    package let webhookMilliseconds: Int64
    /// They have the headlines of their notices.
    let features: [any FeatureRules]
    private let address = Mutex("")
    /// Limits the test buttons of each account, so that they cannot flood a receiver.
    let tests = UseLimit(perSecond: 0.2, burst: 20)

    package init(
        webhookHosts: [String] = [], webhookMilliseconds: Int64 = 10_000, mail: MailSettings? = nil,
        features: [any FeatureRules] = [], clock: PortalClock
    ) {
        self.features = features
        self.webhookMilliseconds = webhookMilliseconds
        (self.webhookHosts, mailSettings, self.clock) = (webhookHosts, mail, clock)
    }

    /// Where people reach the portal, without a slash at the end. It is set once the portal listens, and never comes
    /// from a request, whose sender could otherwise have links lead to another host.
    package var portal: String {
        get { address.withLock { $0 } }
        set { address.withLock { $0 = newValue } }
    }

    package var sendsMail: Bool { mailSettings != nil }

    /// Makes one attempt, and returns when the mail server has taken the mail. The caller decides whether the address
    /// may get mail, and limits the rate.
    ///
    /// - Parameters:
    ///   - id: The same for each attempt at one mail.
    ///   - isAwaited: Whether a person waits for the result. If not, the server gets the minutes that SMTP allows it.
    package func mail(
        to email: String, subject: String, text: String, id: String = Secret.random(count: 24), isAwaited: Bool = true
    ) async throws {
        guard let mailSettings else { throw Undeliverable.noMailServer }
        guard let recipient = MailAddress(email) else { throw Undeliverable.invalidAddress }
        var client = mailSettings.client
        if isAwaited { client.milliseconds = clock.milliseconds(of: .awaitedMail) }
        try await client.send(
            Mail(
                from: mailSettings.sender, to: recipient, subject: subject, text: text,
                id: String(Secret.hash(id).prefix(32)), date: clock.now))
    }
}

/// Why a delivery cannot succeed until somebody changes something.
enum Undeliverable: Error, CustomStringConvertible {
    case noMailServer, invalidAddress, privateAddress

    var description: String {
        switch self {
        case .noMailServer: "the portal has no mail server: a platform administrator can set myelin.portal.mail.server"
        case .invalidAddress: "the address has characters that mail cannot carry"
        case .privateAddress:
            "the host has a private address: a platform administrator can allow it in myelin.portal.webhook.hosts"
        }
    }
}
