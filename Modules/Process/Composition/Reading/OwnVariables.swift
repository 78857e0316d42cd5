// SPDX-License-Identifier: Apache-2.0

import ServiceSettings
import Settings

/// The variables that begin with `MYELIN_`.
struct OwnVariables {
    private(set) var settings: [GivenSetting] = []
    /// From `MYELIN_IMAGE_*`. An empty `MYELIN_*` variable for the same setting cancels one.
    private(set) var imageDefaults: [GivenSetting] = []
    private(set) var unknown: [String: String] = [:]

    private static let imagePrefix = "MYELIN_IMAGE_"

    /// Variables for the myelin tool and for infra/local/cluster. A shell may have them set, but they are not settings.
    private static let toolVariables: Set = [
        "MYELIN_CLUSTER", "MYELIN_BINARIES", "MYELIN_USER", "MYELIN_PASSWORD", "MYELIN_PASSWORD_FILE",
        "MYELIN_MECHANISM", "MYELIN_CA", "MYELIN_CERTIFICATE", "MYELIN_PORTAL", "MYELIN_TOKEN", "MYELIN_TOKEN_FILE",
        "MYELIN_DUCKDB",
    ]

    /// The settings for which empty text is a choice that differs from the default: keep everything, listen everywhere.
    static let meaningfulWhenEmpty = ["log.cleanup.policy", "myelin.portal.host"]

    init(_ environment: [String: String]) {
        for (variable, value) in environment.sorted(by: { $0.key < $1.key }) where variable.hasPrefix("MYELIN_") {
            guard !Self.toolVariables.contains(variable), !Self.isUnset(variable, value) else { continue }
            let plain =
                variable.hasPrefix(Self.imagePrefix) ? "MYELIN_\(variable.dropFirst(Self.imagePrefix.count))" : variable
            guard let name = BrokerSettings.name(ofVariable: plain, in: .node) else {
                unknown[variable] = value
                continue
            }
            if plain == variable {
                settings.append(GivenSetting(name: name, value: value, form: .variable, origin: variable))
            } else if environment[plain].map({ Self.isUnset(plain, $0) }) != true {
                imageDefaults.append(GivenSetting(name: name, value: value, form: .image, origin: variable))
            }
        }
    }

    /// Whether an empty variable stands for no value, as the templates of charts and units leave them.
    private static func isUnset(_ variable: String, _ value: String) -> Bool {
        value.allSatisfy(\.isWhitespace) && !meaningfulWhenEmpty.map(BrokerSettings.variable).contains(variable)
    }
}
