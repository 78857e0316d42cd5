// SPDX-License-Identifier: Apache-2.0

public import Primitives
internal import Settings

/// Tells the settings that controllers decide by: a broker knows only what it was given itself.
public struct DescribeSettings: ControllerCommand {
    public static var name: String { "DescribeSettings" }

    public init() {}

    /// By the name of the setting, where its value comes from and what it hides; the one that counts first.
    public typealias Outcome = [String: [ConfigSynonym]]

    public func decide(on state: ControllerState, using entropy: inout Entropy) -> Decision<Outcome> {
        let entries = EffectiveConfigs(settings: state.settings).brokerEntries()
            .filter { $0.definition.effect == .onControllers }
        return Decision(Dictionary(uniqueKeysWithValues: entries.map { ($0.name, $0.synonyms) }))
    }
}
