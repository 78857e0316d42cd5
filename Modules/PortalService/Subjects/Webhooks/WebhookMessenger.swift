// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import FoundationEssentials
internal import HTTPCalls
internal import PortalAPI
internal import Primitives
internal import Tenancy
internal import Text
internal import Transport

extension Job {
    package static let webhooks = Job.repeating("webhooks", seconds: 1) { try await $0.messenger.sendDue() }
}

/// Sends notifications to tenants' webhooks, signed as https://www.standardwebhooks.com specifies.
struct WebhookMessenger: Sendable {
    private static let batchCount = 20
    private static let secretPrefix = "whsec_"

    let store: TenancyStore
    /// Hosts that may have an address of a private network; others need one of the open internet.
    let allowedHosts: [String]
    /// Where people reach the portal, for links.
    let portal: String

    static func makeSecret() -> String {
        secretPrefix + Base64.encode((0..<32).map { _ in UInt8.random(in: .min ... .max) })
    }

    /// Sends the messages that are due. Only one portal at a time sends a given message.
    func sendDue() async throws {
        let due = try await store.read { rows in
            try rows.all(
                WebhookMessage.self, where: "nextAttemptAt", upTo: Timestamp.now.rawValue, atMost: Self.batchCount)
        }
        await withDiscardingTaskGroup { group in
            for message in due { group.addTask { try? await self.send(message) } }
        }
    }

    private func send(_ message: WebhookMessage) async throws {
        guard let (webhook, request) = try await store.change({ try $0.claim(message.id) }) else { return }
        let trouble: String?
        do {
            let status = try await post(Array(body(of: message, about: request)), id: message.id, to: webhook)
            trouble = (200..<300).contains(status) ? nil : "the server answered with status \(status)"
        } catch {
            trouble = "\(error)"
        }
        try await store.change { try $0.noteDelivery(of: message.id, to: webhook.id, trouble: trouble) }
    }

    private func body(of message: WebhookMessage, about request: ApprovalRequest?) throws -> Data {
        if let request { return try WebhookBody(message, RequestDetails(request, portal: portal)).json() }
        let details = message.notice.map { ["tenant": $0.tenant, "text": $0.text, "link": portal + $0.path] }
        return try WebhookBody(message, details).json()
    }

    private func post(_ body: [UInt8], id: String, to webhook: Webhook) async throws -> Int {
        guard let location = HTTPLocation(webhook.url) else { throw HTTPClientFault.forbiddenAddress }
        let time = String(Timestamp.now.rawValue / 1_000)
        let headers = [
            "content-type": "application/json", "webhook-id": id, "webhook-timestamp": time,
            "webhook-signature": Self.signature(of: body, id: id, time: time, secret: webhook.secret),
        ]
        var client = HTTPClient()
        client.bodyByteCountMax = 64 << 10
        if !allowedHosts.contains(location.server.host) { client.allows = { NumericAddress.isPublic($0) } }
        return try await client.status(of: "POST", location, headers: headers, body: body)
    }

    /// `v1,` and the HMAC-SHA256 of id, time and body with points between, in Base64.
    static func signature(of body: [UInt8], id: String, time: String, secret: String) -> String {
        let key = Base64.decode(String(secret.dropFirst(secretPrefix.count))) ?? []
        let signed = Array("\(id).\(time).".utf8) + body
        return "v1," + Base64.encode(HashFunction.sha256.authenticationCode(of: signed, key: key))
    }
}

/// The JSON body of a webhook message.
private struct WebhookBody<Details: Encodable>: Encodable {
    let type: String
    let timestamp: Moment
    let data: Details

    init(_ message: WebhookMessage, _ details: Details) {
        (type, timestamp, data) = (message.event.rawValue, Moment(message.createdAt), details)
    }
}

private struct RequestDetails: Encodable {
    let request, state, tenant, topic, purpose, createdBy, link: String
    let application, operation, decidedBy, reason: String?

    init(_ request: ApprovalRequest, portal: String) {
        topic =
            switch request.subject {
            case .access(let access): access.topic
            case .topic(let topic, _): topic.name
            }
        (self.request, state, tenant) = (request.id, request.state.rawValue, request.tenant)
        (purpose, createdBy, link) = (request.purpose, request.createdBy, "\(portal)/requests/\(request.id)")
        (application, operation) = (request.access?.application, request.access?.operation.rawValue)
        (decidedBy, reason) = (request.decidedBy, request.reason)
    }
}
