// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
internal import Settings

/// Returns the settings that the controllers decide by, which a broker cannot know from its own configuration.
public struct DescribeSettings: ControllerCommand {
    public static var name: String { "DescribeSettings" }

    public init() {}

    /// For each setting name, its values and their origins in order of precedence.
    public typealias Outcome = [String: [ConfigSynonym]]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let entries = EffectiveConfigs(settings: state.settings, of: state.image).brokerEntries()
            .filter { $0.definition.effect == .onControllers }
        return Decision(Dictionary(uniqueKeysWithValues: entries.map { ($0.name, $0.synonyms) }))
    }
}
