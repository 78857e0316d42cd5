// SPDX-License-Identifier: Apache-2.0

import PortalAPI
package import Text

/// A change through the portal that can be tried with `--dry-run`.
package struct PortalChange {
    let verb: (present: String, past: String)
    /// What follows the verb: `the budget of payments`.
    let object: String
    /// What the user has to agree to; empty if the change needs no confirmation.
    package var consequences: [String]
    let call: any PortalRequest
    /// What the document says of the change, before its field `changed`.
    let fields: KeyValuePairs<String, JSONValue>

    package init(
        verb: (present: String, past: String), object: String, consequences: [String] = [], call: any PortalRequest,
        fields: KeyValuePairs<String, JSONValue>
    ) {
        self.verb = verb
        self.object = object
        self.consequences = consequences
        self.call = call
        self.fields = fields
    }

    package func perform(
        _ confirmation: ConfirmationOptions, at portal: PortalSession, as format: OutputFormat,
        in context: CommandEnvironment
    ) async throws {
        let isReal = !confirmation.validateOnly
        if isReal {
            try context.confirm(consequences, "Continue?", unless: confirmation.yes || consequences.isEmpty)
            try await portal.perform(call)
        }
        let document = JSONValue.object(fields.map { .init($0, $1) } + [.init("changed", .boolean(isReal))])
        try context.show(Sentence("\(isReal ? verb.past : "would \(verb.present)") \(object)", document), as: format)
        if !isReal, format == .table { for line in consequences { try context.console.print(line.printable) } }
    }
}

extension PortalSession {
    /// The tenant that the user has named, or else the only one that the account belongs to.
    package func tenant(_ named: String?) async throws -> String {
        if let named { return named }
        let names = try await call(PortalCall(AccountEndpoints.me)).tenants.map(\.tenant)
        guard names.count == 1 else {
            throw Failure.usage(
                "name a tenant: you belong to \(names.isEmpty ? "none" : names.sorted().joined(separator: ", "))")
        }
        return names[0]
    }
}
