// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

extension Tag {
    /// How an application reads.
    static func reading(isMasked: Bool) -> Tag { isMasked ? Tag("masked", .good) : Tag("full") }
}

extension TopicAccess {
    var readingTags: [Tag] { maskedIfReading.map { [.reading(isMasked: $0)] } ?? [] }

    /// What an approved request to read has granted.
    ///
    /// - Parameter review: Nil for a person's access.
    func sentence(given review: GrantReview?) -> String {
        let reads = "\(application.readerName) reads \(target)"
        guard let review else { return "\(reads) without the masked fields." }
        guard !review.masked.isEmpty else { return "\(reads) in full, because no field is masked so far." }
        guard isMasked else { return "\(reads) in full, with \(review.shownFields)." }
        let advice = " It has asked for full access, which 'myelin request unmask \(request)' confirms."
        return "\(reads) without \(review.shownFields).\(hasAskedForFull ? advice : "")"
    }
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

    /// Only a decider may know their names.
    fileprivate var shownFields: String { decides ? fields : "the masked fields" }

    /// What a request's page says about its access.
    func line(for access: TopicAccess) -> RequestPage.Line? {
        guard access.isMasked || !masked.isEmpty else { return nil }
        var text =
            !access.isMasked
            ? "Full: with \(shownFields)."
            : masked.isEmpty
                ? "Masked. No field is masked so far, so it reads everything." : "Masked: without \(shownFields)."
        if let asked = access.asked { text += " It had asked for \(asked == .readMasked ? "masked" : "full") access." }
        return RequestPage.Line(line: "Access", text: text)
    }

    /// The decider's choice; nil unless the request is for masked fields.
    func choice(for access: TopicAccess) -> FormField? {
        guard !access.isMasked, !masked.isEmpty else { return nil }
        let help = "Masked: the brokers empty \(fields) for this application. Full: it reads those values too."
        return .masking("Access level", isMasked: true, help: help)
    }

    /// Lets a decider give back the full access that an application has asked for, or keep it for masks to come.
    func unmaskingAction(for request: ApprovalRequest, csrf: String, reason: FormField) -> ActionView? {
        guard decides, request.state == .approved, let access = request.access, access.hasAskedForFull else {
            return nil
        }
        var reason = reason
        reason.idPrefix = "unmask-"
        let later = FormField.text(
            "fields", "Masks to come", FormValues(""), help: "With commas between, as you will write them in the topic."
        )
        return ActionView(
            csrf: csrf, does: "Confirm full access",
            consequence: (masked.isEmpty ? "" : "The application reads \(fields). ")
                + "A new mask applies to it too, unless you name that mask here first.",
            button: "Confirm full access", href: RequestPath.unmask(request.id), fields: [later, reason])
    }

    /// Lets a decider narrow a full grant.
    func maskingAction(for request: ApprovalRequest, csrf: String, reason: FormField) -> ActionView? {
        guard decides, request.state == .approved, request.access?.isMasked == false, !masked.isEmpty, obstacle == nil
        else { return nil }
        var reason = reason
        reason.idPrefix = "mask-"
        return ActionView(
            csrf: csrf, does: "Mask this access",
            consequence: "The application keeps reading, but without \(fields).",
            button: "Mask access", href: RequestPath.mask(request.id), affected: bypasses, fields: [reason])
    }
}
