// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import PortalAPI
import Text

struct ApplicationRevoke: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke",
        abstract: "Revokes all keys and identities of an application, and closes their connections.",
        discussion: """
            EXAMPLES:
              myelin app revoke payments.billing
              myelin app revoke payments.billing --yes
            """)

    @OptionGroup var target: ApplicationOptions
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        var ended = Revocation(of: try await portal.call(target.call(ApplicationEndpoints.application)))
        let isReal = !confirmation.validateOnly
        if isReal {
            let loss = "\(target.name) cannot log in any more until it gets a new password or identity."
            try context.confirm([loss], "Continue?", unless: confirmation.yes)
            ended = try await portal.call(target.call(ApplicationEndpoints.revoke))
        }
        let document: JSONValue = [
            "name": .string(target.name), "revoked": .boolean(isReal),
            "keys": .array(ended.keys.map { .number("\($0)") }), "requests": .strings(ended.requests),
            "identities": .array(try ended.identities.map { try JSONValue(parsing: $0.json()) }),
        ]
        let sentence = "\(isReal ? "revoked" : "would revoke") \(ended.text(of: target.name))"
        try context.show(Sentence(sentence, document), as: common.output)
    }
}

extension Revocation {
    /// What a revocation would end now.
    fileprivate init(of application: ApplicationView) {
        let identities = application.identities ?? []
        self.init(
            keys: application.keys.map(\.number),
            identities: identities.filter { $0.request == nil }, requests: identities.compactMap(\.request))
    }

    fileprivate func text(of application: String) -> String {
        let parts =
            keys.map { "key \($0)" } + identities.map { "identity \($0.number ?? 0) (\($0.external))" }
            + requests.map { "request \($0)" }
        return parts.isEmpty
            ? "nothing: \(application) has no key or identity" : "\(parts.joined(separator: ", ")) of \(application)"
    }
}
