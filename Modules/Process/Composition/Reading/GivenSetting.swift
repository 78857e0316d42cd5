// SPDX-License-Identifier: Apache-2.0

import ServiceSettings
import Settings

/// An unchecked value, and where the user wrote it.
struct GivenSetting {
    /// In order of precedence.
    enum Form: Comparable {
        case flag, variable, yaml, kafkaVariable, properties, image

        var isKafkas: Bool { self == .properties || self == .kafkaVariable }
    }

    var name: String
    var value: String
    var form: Form
    /// The variable, or `file:line`; nil for a flag.
    var origin: String?

    var definition: SettingDefinition? { SettingsTable.node[name] }

    /// Whether Myelin or Kafka has a setting of this name.
    var isKnown: Bool { definition != nil || KafkaSettings.verdict(name: name, value: value) != nil }

    /// Whether Kafka's conventions apply to it. Myelin's settings in Myelin's forms are taken as they are.
    var followsKafka: Bool { form.isKafkas || definition == nil }

    /// A message that begins with the origin.
    func message(_ text: String) -> String { origin.map { "\($0): \(text)" } ?? text }

    /// Another setting that follows from this one.
    func implying(_ name: String, _ value: String) -> GivenSetting {
        GivenSetting(name: name, value: value, form: form, origin: origin)
    }

    /// Whether this is the setting `common`, for all listeners or for one.
    func isForm(of common: String) -> Bool {
        name == common || name.hasPrefix("listener.name.") && name.hasSuffix("." + common)
    }

    func belongs(to listener: String) -> Bool { name.hasPrefix("listener.name.\(listener.lowercased()).") }
}
