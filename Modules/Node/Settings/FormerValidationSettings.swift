// SPDX-License-Identifier: Apache-2.0

/// Two topic settings of releases up to 0.6.0, which metadata, policies, snapshots and the portal's rows may have.
///
/// Brokers enforce what they switched on for every topic. What remains of each is the validation that it implied.
package enum FormerValidationSettings {
    /// From the shallower validation to the deeper one.
    package static let implications: [(name: String, depth: SchemaValidationChoice)] = [
        ("myelin.schema.encryption.required", .id), ("myelin.schema.rules.enable", .payload),
    ]

    package static func contains(_ name: String) -> Bool { implications.contains { $0.name == name } }

    /// A topic's own value of `myelin.schema.validation`, raised to what its former settings imply.
    package static func validation(_ own: (_ name: String) -> String?) -> String? {
        let stated = own(TopicSetting.schemaValidation.name)
        guard SchemaValidationChoice.read(stated) != .payload else { return stated }
        return implications.last { Bool.read(own($0.name)) == true }?.depth.rawValue ?? stated
    }

    /// A topic's own settings in their present form.
    package static func replaced(in settings: [String: String]) -> [String: String] {
        var present = settings.filter { !contains($0.key) }
        present[TopicSetting.schemaValidation.name] = validation { settings[$0] }
        return present
    }
}
