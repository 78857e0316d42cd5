// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

struct RequestCopy: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "copy", abstract: "Asks for a copy of a topic in another region.",
        discussion: """
            The administrators of the tenant that owns the topic decide, and that tenant pays. 'topic copies' lists the \
            regions that a link reaches.

            EXAMPLES:
              myelin request copy payments.orders --region us-east --purpose 'our shop there reads it'
            """)

    @OptionGroup var topic: PortalTopicArgument

    @Option(help: "The region, or the name of its environment.")
    var region: String

    @Option(help: "Why, for those who decide.")
    var purpose: String

    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let state = try await portal.call(
            topic.call(RegionEndpoints.requestCopy, body: CopyWish(region: region, purpose: purpose)))
        try context.show(RequestStateReport(requests: [state]), as: common.output)
    }
}
