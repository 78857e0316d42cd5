// SPDX-License-Identifier: Apache-2.0

import Text

/// A permanent deletion through the portal.
package struct Destruction {
    /// The verb, such as `delete`, from which messages also form the past tense.
    let verb: String
    /// `tenant payments`.
    let subject: String
    let name: String
    /// What will be lost, in a sentence.
    let loss: String
    /// A call that fails if the thing does not exist.
    let existing: any PortalRequest
    /// The call that deletes it.
    let call: any PortalRequest

    package init(
        verb: String, subject: String, name: String, loss: String, existing: any PortalRequest, call: any PortalRequest
    ) {
        self.verb = verb
        self.subject = subject
        self.name = name
        self.loss = loss
        self.existing = existing
        self.call = call
    }

    package func perform(
        _ confirmation: ConfirmationOptions, at portal: PortalSession, as format: OutputFormat,
        in context: CommandEnvironment
    ) async throws {
        try await portal.perform(existing)
        if !confirmation.validateOnly {
            try context.confirm([loss], "Continue?", unless: confirmation.yes)
            try await portal.perform(call)
        }
        try context.show(
            Sentence(
                "\(confirmation.validateOnly ? "would \(verb)" : "\(verb)d") \(subject)",
                ["name": .string(name), "\(verb)d": .boolean(!confirmation.validateOnly)]), as: format)
    }
}
