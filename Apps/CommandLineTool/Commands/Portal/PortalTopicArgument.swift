// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

/// A topic in one of the portal's environments.
struct PortalTopicArgument: ParsableArguments {
    @Argument(help: ArgumentHelp("Name of the topic.", valueName: "topic"), completion: .topics)
    var name: String

    @OptionGroup var environment: EnvironmentOptions

    /// - Parameter steps: The path below the topic.
    func call(_ method: PortalCall.Method, _ steps: String..., body: (any APIBody)? = nil) -> PortalCall {
        PortalCall(method, ["topics", name] + steps, query: [("environment", environment.environment)], body: body)
    }
}
