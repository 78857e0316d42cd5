// SPDX-License-Identifier: Apache-2.0

internal import Primitives

/// One record of `__audit` without its own hash. As JSON its fields are those of OCSF 1.0 (schema.ocsf.io), so that
/// security tools can read it; `writer`, `previous` and `continues` are ours.
///
/// - SeeAlso: docs/guides/audit.md
public struct AuditEntry: Codable, Hashable, Sendable {
    public struct User: Codable, Hashable, Sendable {
        public var name: String
        /// `User` or `Role`, as in access rules.
        public var type: String
        /// The id of a person's account in the portal.
        public var uid: String?
        /// The subject of the external identity that logged in as this user, or that was refused.
        public var externalSubject: String?

        enum CodingKeys: String, CodingKey {
            case name, type, uid
            case externalSubject = "uid_alt"
        }
    }

    public struct IdentityProvider: Codable, Hashable, Sendable {
        /// The issuer of a token or a certificate.
        public var name: String
    }

    public struct Actor: Codable, Hashable, Sendable {
        public var user: User
        /// The portal in which a person acted; nil for a client of the broker.
        public var invokedBy: String?
        /// The issuer of the user's `externalSubject`.
        public var idp: IdentityProvider?

        enum CodingKeys: String, CodingKey {
            case user, idp
            case invokedBy = "invoked_by"
        }
    }

    public struct Endpoint: Codable, Hashable, Sendable {
        public var ip: String
        /// The name of the listener that the client connected to.
        public var interface: String

        enum CodingKeys: String, CodingKey {
            case ip
            case interface = "interface_name"
        }
    }

    public struct Resource: Codable, Hashable, Sendable {
        public var type: String
        public var name: String
    }

    public struct Metadata: Codable, Hashable, Sendable {
        public struct Product: Codable, Hashable, Sendable {
            public var name = "Myelin"
        }

        /// The OCSF schema version.
        public var version = "1.0.0"
        public var product = Product()
        /// Counts the records of a writer, from 0.
        public var sequence: Int64
    }

    /// Milliseconds since 1970.
    public var time: Int64
    public var categoryID: Int
    public var classID: Int
    public var typeID: Int
    public var activityID: Int
    public var severityID = 1
    /// Name of the API or method.
    public var action: String
    public var actor: Actor
    public var source: Endpoint
    /// How the client authenticated; nil if it did not.
    public var proof: String?
    public var resources: [Resource]
    public var status: String
    public var statusID: Int
    /// `done`, `denied`, `failed` or `waived`.
    public var outcome: String
    public var detail: String?
    /// How many identical events from `time` to `endTime` this entry stands for.
    public var count: Int
    public var endTime: Int64?
    public var metadata: Metadata
    /// Identifies the broker and its start.
    public var writer: String
    /// The hash of the writer's previous record; empty in its first record.
    public var previous: String
    /// In a writer's first record, the last known record from the same broker's previous start.
    public var continues: AuditLink?

    enum CodingKeys: String, CodingKey {
        case time, actor, resources, status, count, metadata, writer, previous, continues
        case categoryID = "category_uid"
        case classID = "class_uid"
        case typeID = "type_uid"
        case activityID = "activity_id"
        case severityID = "severity_id"
        case action = "activity_name"
        case source = "src_endpoint"
        case proof = "auth_protocol"
        case statusID = "status_id"
        case outcome = "status_code"
        case endTime = "end_time"
        case detail = "status_detail"
    }
}

extension AuditEntry {
    /// - Parameter link: The writer's previous record; its sequence is −1 if there is none.
    init(_ event: AuditEvent, after link: AuditLink, continuing former: AuditLink?) {
        let kind = Kind(event.action)
        time = event.time.rawValue
        (categoryID, classID, activityID) = (kind.category, kind.class, kind.activity)
        typeID = kind.class * 100 + kind.activity
        action = AuditText.escaped(event.action)
        // A portal without a certificate has no user, and must not be mistaken for a client without a login.
        func name(ofPortal user: Principal) -> String { user == .anonymous ? "myelin-portal" : user.name }
        let principal = event.client.principal
        let userName = event.client.node == .portal ? name(ofPortal: principal) : principal.name
        actor = Actor(
            user: User(
                name: AuditText.escaped(userName), type: principal.kind.rawValue,
                uid: event.accountID.map { AuditText.escaped($0) }),
            invokedBy: event.reporter.map { AuditText.escaped(name(ofPortal: $0)) })
        if let external = event.client.external, external.binding != nil || event.action == AuditEvent.login {
            let identity = external.identity
            actor.user.externalSubject = AuditText.escaped(detail: identity.subject)
            actor.idp = identity.issuer.isEmpty ? nil : .init(name: AuditText.escaped(detail: identity.issuer))
        }
        source = Endpoint(ip: AuditText.escaped(event.client.host), interface: event.client.listener)
        proof = event.client.proof.text
        resources = event.resources.map { text in
            let parts = AuditText.escaped(text).split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
            return Resource(type: String(parts[0]), name: parts.count > 1 ? String(parts[1]) : "")
        }
        (status, statusID) = [.done, .waived].contains(event.outcome) ? ("Success", 1) : ("Failure", 2)
        outcome = event.outcome.rawValue
        detail = event.detail.isEmpty ? nil : AuditText.escaped(detail: event.detail)
        (count, endTime) = (event.count, event.endTime?.rawValue)
        metadata = Metadata(sequence: link.sequence + 1)
        (writer, previous, continues) = (link.writer, link.hash, former)
    }

    /// The OCSF category, class and activity numbers of an action.
    private struct Kind {
        let category: Int
        let `class`: Int
        let activity: Int

        init(_ action: String) {
            (category, self.class, activity) =
                switch action {
                // Authentication: logon.
                case AuditEvent.login: (3, 3002, 1)
                // Application lifecycle: start, stop.
                case AuditEvent.start: (6, 6002, 3)
                case AuditEvent.stop: (6, 6002, 4)
                // API activity: other.
                default: (6, 6003, 99)
                }
        }
    }
}

extension ClientIdentity.Proof {
    fileprivate var text: String? {
        switch self {
        case .none: nil
        case .certificate: "certificate"
        case .sasl(let mechanism): mechanism.rawValue
        case .portal: "portal"
        case .signature: "signature"
        }
    }
}

/// Sanitizes names chosen by clients, so that they cannot forge text when the audit log is displayed.
public enum AuditText {
    /// The longest name that is kept, in Unicode scalars. Topic names have at most 249.
    static let lengthMax = 300
    private static let detailLengthMax = 4_000

    /// Shortens a name and escapes every invisible character (line breaks, terminal escapes, bidirectional marks) in
    /// the form `\u{202e}`. Names that differ within the kept length stay different.
    public static func escaped(_ text: String) -> String { escape(shortened(text)) }

    /// Like `escaped(_:)`, with the longer limit for details.
    public static func escaped(detail: String) -> String { escape(shortened(detail, to: detailLengthMax)) }

    private static func escape(_ text: String) -> String {
        var result = ""
        // Escape text that already looks like an escape, so that it cannot be mistaken for one.
        for scalar in text.replacing("\\u{", with: "\\u{5c}u{").unicodeScalars {
            if scalar.isShown { result.unicodeScalars.append(scalar) } else { result += scalar.escape }
        }
        return result
    }

    static func shortened(_ text: String, to length: Int = lengthMax) -> String {
        text.utf8.count <= length ? text : String(text.unicodeScalars.prefix(length))
    }
}

extension Unicode.Scalar {
    fileprivate var isShown: Bool {
        if (0x20..<0x7f).contains(value) { return true }
        return switch properties.generalCategory {
        case .control, .format, .surrogate, .privateUse, .unassigned, .lineSeparator, .paragraphSeparator: false
        default: true
        }
    }

    fileprivate var escape: String { "\\u{\(String(value, radix: 16))}" }
}
