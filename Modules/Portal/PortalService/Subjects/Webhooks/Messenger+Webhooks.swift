// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
package import HTTPCalls
internal import Primitives
package import Tenancy
internal import Text
internal import Transport

// Messages are signed as https://www.standardwebhooks.com specifies.
extension Messenger {
    private static let secretPrefix = "whsec_"

    package static func makeWebhookSecret() -> String {
        secretPrefix + Base64.encode((0..<32).map { _ in UInt8.random(in: .min ... .max) })
    }

    /// Makes one attempt, unless the receiver has asked for a pause.
    ///
    /// The pause is kept in the webhook's row, not by host: all portals have to keep it, and one team's rate limit at
    /// `hooks.slack.com` must not stop the webhooks of other teams.
    package func post(
        _ message: WebhookMessage, about request: ApprovalRequest?, to webhook: Webhook
    ) async -> Webhook.Failure? {
        if let end = webhook.pausedUntil, case let left = end.rawValue - clock.now.rawValue, left > 0 {
            // The page shows this text later, beside the time of the attempt.
            return Webhook.Failure(
                "not sent: the server had asked for a pause, of which \((left + 999) / 1_000) s were left")
        }
        do {
            let body = try WebhookBody(message, about: request, portal: portal, features: features)
                .bytes(as: webhook.format ?? .standard)
            return await post(body, id: message.id, to: webhook.url, secret: webhook.secret, quotesAnswer: true)
        } catch {
            return Webhook.Failure("\(error)")
        }
    }

    /// Makes one attempt at signed JSON. Nil if the receiver has taken it.
    ///
    /// - Parameter quotesAnswer: Whether a failure may have the start of the answer, which may repeat the request.
    package func post(_ body: [UInt8], id: String, to url: String, secret: String, quotesAnswer: Bool) async
        -> Webhook.Failure?
    {
        do {
            let answer = try await deliver(body, id: id, to: url, secret: secret)
            guard !(200..<300).contains(answer.status) else { return nil }
            let now = clock.now
            let pause = TransientFault(answer, atSecondsSince1970: now.rawValue / 1_000)?.retryAfterMilliseconds
            let reason = (quotesAnswer ? reason(in: answer, of: url) : nil).map { ": \($0)" } ?? ""
            return Webhook.Failure(
                "the server answered with status \(answer.status)\(reason)", status: answer.status,
                pausedUntil: pause.map(now.advanced))
        } catch HTTPClientFault.forbiddenAddress {
            return Webhook.Failure(Undeliverable.privateAddress.description)
        } catch {
            return Webhook.Failure("\(error)")
        }
    }

    /// The start of a body such as Slack's `channel_is_archived`, as one line of printable ASCII. Nil for a web page.
    ///
    /// A team can aim a webhook at any path of an allowed private host, so its body shows only if it is a code.
    private func reason(in answer: HTTPResponse, of url: String) -> String? {
        let words = answer.body.prefix(200).split { !(33..<127).contains($0) }
        guard !answer.contentType.contains("html"), let first = words.first?.first, first != UInt8(ascii: "<") else {
            return nil
        }
        let text = String(decoding: Array(words.joined(separator: [UInt8(ascii: " ")])), as: UTF8.self)
        let isCode = text.allSatisfy { $0.isLowercase || $0 == "_" }
        return isCode || HTTPLocation(url).map(allowsPrivateAddress) == false ? text : nil
    }

    /// - Throws: `TenancyRefusal.invalid` unless the text is the address of a web server.
    package static func location(of url: String) throws -> HTTPLocation {
        guard let location = HTTPLocation(url) else {
            throw TenancyRefusal.invalid(
                field: "url", "is not an address of a web server", validValue: "https://example.com/hooks")
        }
        return location
    }

    /// Why the portal will not connect to a location, if that is certain without a name lookup.
    package func obstacle(to location: HTTPLocation) -> String? {
        let isPrivate =
            NumericAddress.canonical(location.server.host).map { !NumericAddress.isPublic($0) }
            ?? (location.server.host.lowercased() == "localhost")
        return isPrivate && !allowsPrivateAddress(of: location) ? Undeliverable.privateAddress.description : nil
    }

    package func allowsPrivateAddress(of location: HTTPLocation) -> Bool {
        webhookHosts.contains { $0.lowercased() == location.server.host.lowercased() }
    }

    private func deliver(_ body: [UInt8], id: String, to url: String, secret: String) async throws -> HTTPResponse {
        guard let location = HTTPLocation(url) else { throw HTTPClientFault.forbiddenAddress }
        let time = String(clock.now.rawValue / 1_000)
        let headers = [
            "content-type": "application/json", "webhook-id": id, "webhook-timestamp": time,
            "webhook-signature": Self.signature(of: body, id: id, time: time, secret: secret),
        ]
        var client = HTTPClient()
        (client.bodyByteCountMax, client.milliseconds, client.retries) = (64 << 10, webhookMilliseconds, false)
        if !allowsPrivateAddress(of: location) { client.allows = { NumericAddress.isPublic($0) } }
        return try await client.deliver(body, to: location, headers: headers)
    }

    /// `v1,` and the HMAC-SHA256 of id, time and body with points between, in Base64.
    private static func signature(of body: [UInt8], id: String, time: String, secret: String) -> String {
        let key = Base64.decode(String(secret.dropFirst(secretPrefix.count))) ?? []
        let signed = Array("\(id).\(time).".utf8) + body
        return "v1," + Base64.encode(HashFunction.sha256.authenticationCode(of: signed, key: key))
    }
}
