// SPDX-License-Identifier: Apache-2.0

/// Something that a portal takes away for good.
struct Destruction {
    /// `delete`, of which `deleted` is made.
    let verb: String
    /// `tenant payments`.
    let subject: String
    let name: String
    /// What will be lost, in a sentence.
    let loss: String
    /// Fails where there is nothing of the name.
    let existing: PortalCall
    /// Takes it away.
    let call: PortalCall

    func perform(
        _ confirmation: ConfirmationOptions, at portal: PortalSession, as format: OutputFormat,
        in context: CommandEnvironment
    ) async throws {
        try await portal.perform(existing)
        if !confirmation.validateOnly {
            try context.confirm([loss], "Go on?", unless: confirmation.yes)
            try await portal.perform(call)
        }
        try context.show(
            Sentence(
                "\(confirmation.validateOnly ? "would \(verb)" : "\(verb)d") \(subject)",
                ["name": .text(name), "\(verb)d": .bool(!confirmation.validateOnly)]), as: format)
    }
}
