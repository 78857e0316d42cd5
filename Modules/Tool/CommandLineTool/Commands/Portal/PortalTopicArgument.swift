// SPDX-License-Identifier: Apache-2.0

package import ArgumentParser

/// A topic in one of the portal's environments.
package struct PortalTopicArgument: ParsableArguments, EndpointTarget {
    @Argument(help: ArgumentHelp("Name of the topic.", valueName: "topic"), completion: .topics)
    package var name: String

    @OptionGroup package var environment: EnvironmentOptions

    package var names: [String] { [name] }
    package var query: KeyValuePairs<String, String?> { environment.query }

    package init() {}
}
