// SPDX-License-Identifier: Apache-2.0

import AdminClient
import ClusterSecurity
import Settings
import Text

extension NodeSession {
    /// Warns of the groups that no token of the broker's issuers can name.
    ///
    /// - Parameter isDeny: Refuses them instead, because the deny of a missing issuer's group applies to every token.
    func checkIssuers(of principals: [Principal], isDeny: Bool = false, in context: CommandEnvironment) async throws {
        let groups = Set(principals.filter { $0.kind == .group }).sorted { $0.name < $1.name }
        guard !groups.isEmpty else { return }
        guard let issuers = try? await client.tokenIssuers() else {
            return context.console.tell("the groups' issuers are not checked, because the broker does not list its own")
        }
        let known = issuers.map { "The groups of issuer '\($0.name)' are \($0.isFirst ? "" : "\($0.name)::")NAME." }
        for group in groups where !issuers.contains(where: { group.isGroup(of: $0.name, isFirst: $0.isFirst) }) {
            let fault = "no issuer of the broker has the group '\(group.name)'"
            if isDeny, !issuers.isEmpty {
                throw Failure(fault, advice: known + ["The deny of a missing issuer's group applies to every token."])
            }
            context.console.tell(
                fault, advice: known + ["Its allows apply to no token, and a missing issuer's denies to every token."])
        }
    }
}
