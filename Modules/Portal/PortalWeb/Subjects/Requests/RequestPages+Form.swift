// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
package import Primitives
internal import Tenancy

// What asking for a topic and asking for a product have in common.
extension RequestPages {
    /// Follows the form for an account without an application.
    func firstApplicationPanel(in environment: String, returningTo back: PagePath) -> Panel {
        let link = PageLink(
            "Create an application, and come back", href(ApplicationPath.new, in: environment).with("next", back))
        let text = "A program needs an application, which logs in with a key of its own. You have none yet."
        return Panel("For a program", text: text, link: link, [])
    }

    /// Leads to the request that `ask` makes.
    func answerRequest(_ ask: () async throws -> ApprovalRequest) async throws -> PageAnswer {
        do {
            let request = try await ask()
            return .seeOther(RequestPath.page(request.id), request.state == .open ? .asked : .approved)
        } catch TenancyRefusal.alreadyExists(let what, _) {
            let message =
                what == "access"
                ? "it has this access already, for at least as long. To extend it, ask for a later date or for none"
                : "its earlier request still waits for a decision"
            throw TenancyRefusal.invalid(field: "application", message, validValue: "")
        }
    }
}

extension FormField {
    /// For whom, what for, and until when. An empty `application` stands for the person who asks.
    static func request(among applications: [String], orPerson: Bool, _ values: FormValues) -> [FormField] {
        let person = orPerson ? [("", "For myself: records in the portal, SQL and tables")] : []
        var until = FormField.text("expires", "Expires", values, help: "Leave empty for no expiry.")
        until.input = "date"
        return [
            .choice(
                "application", "Requested for", values.exactly("application") ?? applications.first ?? "",
                applications.map { ($0, $0) } + person),
            .long("purpose", "Purpose", values, help: "For example: parcels are sent as soon as an order is paid."),
            until,
        ]
    }
}

extension FormValues {
    /// A date alone means the end of that day. Nil for a field that was left empty.
    package func endOfDay(_ name: String) throws -> Timestamp? {
        guard let text = filled(name) else { return nil }
        do throws(TypedTime.Refusal) {
            return try Moment(reading: text).timestamp
        } catch {
            throw TenancyRefusal.invalid(field: name, error.description, validValue: "")
        }
    }
}
