// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Metadata
internal import Primitives
internal import Transport

/// The login of a webhook, which names its user in the query and proves it by a signature.
///
/// - SeeAlso: docs/reference/http.md
enum SignedSender {
    private static let parameter = "sender"

    static func isClaimed(in query: [String: String]) -> Bool { query[parameter] != nil }

    /// Returns nil unless one of the named user's keys has signed the request.
    static func client(
        of request: HTTPRequest, query: [String: String], in image: MetadataImage, at now: Timestamp
    ) -> ClientIdentity? {
        guard let user = query[parameter] else { return nil }
        let secrets = secrets(of: user, in: image)
        guard secrets.contains(where: { $0.hasSigned(request.body, headers: request.headers, at: now) }) else {
            return nil
        }
        return ClientIdentity(.user(user), by: .signature, host: request.host, listener: "HTTP")
    }

    /// Whether an ACL for exactly this topic lets a user write who has a secret for webhooks.
    static func exists(for topic: String, in image: MetadataImage) -> Bool {
        let writers = AccessFilter(kind: .topic, name: topic, match: .literal, operation: .write, permission: .allow)
        return image.security.entries(writers).contains {
            $0.principal.kind == .user && !secrets(of: $0.principal.name, in: image).isEmpty
        }
    }

    private static func secrets(of user: String, in image: MetadataImage) -> [WebhookSecret] {
        SaslMechanism.scram.flatMap { image.security.credentials(of: user, $0) }.compactMap(\.webhookSecret)
    }
}
