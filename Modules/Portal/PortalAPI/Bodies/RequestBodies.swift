// SPDX-License-Identifier: Apache-2.0

package import Tenancy
package import Text

extension ApprovalRequest.State: Choice {}

package struct AccessWish: APIBody {
    /// `tenant.name`; absent if the caller asks for themselves.
    package var application: String?
    /// Absent: to read.
    package var operation: TopicAccess.Operation?
    /// Shown to the people who decide on the request.
    package var purpose: String
    /// nil: until it is revoked.
    package var expires: Moment?
    /// False asks for the values of masked fields too. Absent: masked, if the topic has masks or gets one.
    package var masked: Bool?

    package init(
        application: String?, operation: TopicAccess.Operation, purpose: String, expires: Moment? = nil,
        masked: Bool? = nil
    ) {
        self.masked = masked
        (self.application, self.operation, self.purpose, self.expires) = (application, operation, purpose, expires)
    }

    package static let example = AccessWish(
        application: "reports.daily", operation: .read, purpose: "Reports of the day's sales",
        expires: Moment("2099-12-31"), masked: true)
    package static let rules: [String: JSONValue] = [
        "purpose": ["minLength": 1, "maxLength": 1_000],
        "masked": ["description": "False asks for the values of masked fields too, which the approval has to confirm"],
    ]
}

package struct Decision: APIBody {
    package var reason: String?

    package init(reason: String? = nil) {
        self.reason = reason
    }

    package static let example = Decision(reason: "Agreed with Ann")
    package static let rules: [String: JSONValue] = ["reason": .text(1_000)]
}

package struct Approval: APIBody {
    package var reason: String?
    /// False confirms a request for the values of masked fields. Absent: masked, if a topic has masks.
    package var masked: Bool?

    package init(reason: String?, masked: Bool?) { (self.reason, self.masked) = (reason, masked) }

    package static let example = Approval(reason: Decision.example.reason, masked: false)
    package static let rules = Decision.rules
}

package struct Unmasking: APIBody {
    package var reason: String?
    /// Masks that the topics are yet to get, and that the application is to be exempt from as well.
    package var fields: [String]?

    package init(reason: String?, fields: [String]?) { (self.reason, self.fields) = (reason, fields) }

    package static let example = Unmasking(reason: Decision.example.reason, fields: ["phone"])
    package static let rules: [String: JSONValue] = ["reason": .text(1_000), "fields": ["maxItems": 100]]
}

/// The fields of one topic that a masked grant hides, and a full one reveals.
package struct TopicMasks: Codable, Sendable {
    package var topic: String
    package var fields: [String]

    package init(topic: String, fields: [String]) { (self.topic, self.fields) = (topic, fields) }
}

package struct RequestState: APIBody {
    package var request: String
    package var state: ApprovalRequest.State
    /// True if the request is for a masked grant; absent otherwise.
    package var masked: Bool?
    /// How the application gets the masked fields in spite of that; absent if it does not.
    package var warnings: [String]?
    /// What an approved request lets its application or person read, as a sentence.
    package var granted: String?

    package init(
        request: String, state: ApprovalRequest.State, masked: Bool? = nil, warnings: [String]? = nil,
        granted: String? = nil
    ) {
        (self.request, self.state, self.masked, self.warnings) = (request, state, masked, warnings)
        self.granted = granted
    }

    package static let example = RequestState(
        request: "fJ2bx7Kq", state: .approved, masked: true,
        warnings: ["Even with a masked grant, reports.daily can read payments.orders in full: it is a super user."],
        granted: "reports.daily reads payments.orders without email.")
}

extension RequestState {
    package init(_ request: ApprovalRequest) {
        self.init(request: request.id, state: request.state, masked: request.access?.isMasked == true ? true : nil)
    }
}

package struct RequestView: APIBody {
    package var id: String
    /// The same as `id`, under the name that the response to creating a request uses.
    package var request: String
    package var environment: String
    package var state: ApprovalRequest.State
    /// Empty in a request for a product.
    package var topic: String
    package var product: String?
    /// The application that is to get access; absent in a request for a topic.
    package var application: String?
    /// The person who is to get access in place of an application. Then `tenant` is empty.
    package var person: String?
    package var operation: TopicAccess.Operation?
    /// Whether a read is masked or full: as asked for, and once it is approved, as granted.
    package var masked: Bool?
    /// The masks that the deciders of a full grant have lifted for it.
    package var unmaskedFields: [String]?
    /// What the choice between masked and full is about. Only for deciders, and not in lists.
    package var masks: [TopicMasks]?
    /// Why a masked grant would not hide those fields. Not in lists.
    package var warnings: [String]?
    package var expires: Moment?
    /// Rules that the new topic would break.
    package var violations: [String]?
    /// Where a copy of the topic is to be, and the region that its cluster names; only in a request for a copy.
    package var copyEnvironment, copyRegion: String?
    /// Only in a request for less protection.
    package var weakening: WeakeningView?
    /// Only in a request for an external identity.
    package var identity: IdentityView?
    package var tenant, purpose, createdBy: String
    package var createdAt: Moment
    /// Whether the request waits for the caller's decision.
    package var awaitsMe: Bool
    package var decidedBy: String?
    package var decidedAt: Moment?
    package var reason: String?

    package static let example = RequestView(
        id: "fJ2bx7Kq", request: "fJ2bx7Kq", environment: "production", state: .open, topic: "payments.orders",
        product: "payments.sales", application: "reports.daily", person: "ann@example.com",
        operation: .read, masked: true, unmaskedFields: ["phone"],
        masks: [TopicMasks(topic: "payments.orders", fields: ["email"])],
        warnings: RequestState.example.warnings, expires: .example, violations: ["has to be at most 12"],
        copyEnvironment: "overseas",
        copyRegion: "us-east", weakening: .example, identity: .example, tenant: "reports",
        purpose: "Reports of the day's sales", createdBy: "ann@example.com", createdAt: .example, awaitsMe: false,
        decidedBy: "bob@example.com", decidedAt: .example, reason: "Agreed with Ann")
    package static let schemaName = "Request"
}

extension RequestView {
    package init(_ shown: (request: ApprovalRequest, isMine: Bool)) {
        let request = shown.request
        self.init(
            id: request.id, request: request.id, environment: "", state: request.state, topic: "",
            tenant: request.tenant,
            purpose: request.purpose,
            createdBy: request.author, createdAt: Moment(request.createdAt), awaitsMe: shown.isMine,
            decidedBy: request.decidedBy, decidedAt: request.decidedAt.map(Moment.init), reason: request.reason)
        switch request.subject {
        case .access(let access):
            (topic, application, operation) = (access.topic, access.application, access.operation)
            if access.person != nil { (person, application, tenant) = (access.person, nil, "") }
            (product, masked, unmaskedFields) = (access.product, access.maskedIfReading, access.unmaskedFields)
            (environment, expires) = (access.environment, access.expiresAt.map(Moment.init))
        case .topic(let wanted, let violations):
            (environment, topic, self.violations) = (wanted.environment, wanted.name, violations)
        case .copy(let copy):
            (environment, topic) = (copy.sourceEnvironment, copy.topic)
            (copyEnvironment, copyRegion) = (copy.environment, copy.region)
        case .weakening(let wanted):
            (environment, topic, weakening) = (wanted.environment, wanted.topic, WeakeningView(wanted))
            // The tool's JSON has the losses under this name.
            violations = wanted.losses
        case .identity(let wanted):
            (environment, identity) = (wanted.environment, IdentityView(wanted))
        }
    }
}
