// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import PortalAPI

/// A topic in one of the portal's environments.
struct PortalTopicArgument: ParsableArguments {
    @Argument(help: ArgumentHelp("Name of the topic.", valueName: "topic"), completion: .topics)
    var name: String

    @OptionGroup var environment: EnvironmentOptions

    /// - Parameter names: The path's parameters behind the topic.
    func call<Body, Answer>(_ endpoint: Endpoint<Body, Answer>, _ names: String..., body: Body? = nil) -> PortalCall<
        Answer
    > {
        PortalCall(endpoint, names: [name] + names, query: environment.query, body: body)
    }
}
