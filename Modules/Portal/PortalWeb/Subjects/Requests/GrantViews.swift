// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

extension Tag {
    /// How an application reads.
    static func reading(isMasked: Bool) -> Tag { isMasked ? Tag("masked", .good) : Tag("full") }
}

extension TopicAccess {
    var readingTags: [Tag] { maskedIfReading.map { [.reading(isMasked: $0)] } ?? [] }
}

extension FormField {
    /// The choice between a masked and a full grant. `FormValues.isMasked` reads it.
    static func masking(_ label: String, isMasked: Bool, help: String = "") -> FormField {
        .choice(
            "masked", label, "\(isMasked)", help: help,
            [("true", "Masked: without the masked fields"), ("false", "Full: with the masked fields")])
    }
}

extension FormValues {
    /// Nil if the form had no such choice.
    func isMasked() throws -> Bool? {
        try filled("masked").map { text in
            guard let isMasked = Bool(text) else {
                throw TenancyRefusal.invalid(field: "masked", "has to be masked or full", validValue: "")
            }
            return isMasked
        }
    }
}

extension GrantReview {
    /// Such as `email and phone in payments.orders`.
    private var fields: String {
        masked.map { "\($0.maskedFields.joined(separator: ", ")) in \($0.name)" }.joined(separator: "; ")
    }

    /// What a request's page says about its access.
    func line(for access: TopicAccess) -> RequestPage.Line? {
        guard access.isMasked || !masked.isEmpty else { return nil }
        let what = decides ? fields : "the masked fields"
        var text =
            !access.isMasked
            ? "Full: with \(what)."
            : masked.isEmpty ? "Masked. No field is masked so far, so it reads everything." : "Masked: without \(what)."
        if let asked = access.asked { text += " It had asked for \(asked == .readMasked ? "masked" : "full") access." }
        return RequestPage.Line(line: "Access", text: text)
    }

    /// The decider's choice; nil if it would change nothing.
    ///
    /// - Parameter granted: The access that the request would replace.
    func choice(for access: TopicAccess, replacing granted: TopicAccess?) -> FormField? {
        guard access.isMasked || !masked.isEmpty else { return nil }
        let help =
            masked.isEmpty
            ? "The two differ once a field is masked."
            : "Masked: the brokers empty \(fields) for this application. Full: it reads those values too."
        // A reader that extends or changes its access has already chosen.
        let proposesMasks = access.isMasked || granted == nil && obstacle == nil
        return .masking("Access level", isMasked: proposesMasks, help: help)
    }

    /// Lets a decider narrow a full grant.
    func maskingAction(for request: ApprovalRequest, csrf: String, reason: FormField) -> ActionView? {
        guard decides, request.state == .approved, request.access?.isMasked == false, !masked.isEmpty, obstacle == nil
        else { return nil }
        var reason = reason
        reason.idPrefix = "mask-"
        return ActionView(
            csrf: csrf, does: "Mask this access",
            consequence: "The application keeps reading, but without \(fields). It can ask for full access again.",
            button: "Mask access", href: RequestPath.mask(request.id), affected: bypasses, fields: [reason])
    }
}
