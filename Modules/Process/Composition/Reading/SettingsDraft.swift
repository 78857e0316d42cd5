// SPDX-License-Identifier: Apache-2.0

import Settings

/// The settings while they are read, with all that is to be said about them.
struct SettingsDraft {
    /// In order of precedence.
    var settings: [GivenSetting] = []
    var notes = StartNotes()
    /// What has taken effect without staying in `settings`.
    var translated: [GivenSetting] = []
    private(set) var faults: [String] = []

    /// The groups of names that decide one thing.
    private static let synonyms =
        [["log.dirs", "log.dir"]]
        + SettingsTable.topic.definitions.map { $0.brokerSettings.map(\.name) }.filter { $0.count > 1 }

    /// The value that wins.
    subscript(name: String) -> GivenSetting? { settings.first { $0.name == name } }

    /// Adds a value below the others of its form.
    mutating func add(_ setting: GivenSetting) {
        settings.insert(setting, at: settings.firstIndex { $0.form > setting.form } ?? settings.endIndex)
    }

    /// Removes settings, for which the caller then answers.
    @discardableResult
    mutating func take(where isTaken: (GivenSetting) -> Bool) -> [GivenSetting] {
        defer { settings.removeAll(where: isTaken) }
        return settings.filter(isTaken)
    }

    mutating func refuse(_ fault: String) {
        if !faults.contains(fault) { faults.append(fault) }
    }

    mutating func refuse(_ setting: GivenSetting, _ advice: String) {
        refuse(setting.message("\(setting.name) is refused: \(advice)"))
    }

    mutating func ignore(_ setting: GivenSetting, _ reason: String, isWarning: Bool = false) {
        notes.remark(setting.message("\(setting.name) has no effect: \(reason)"), isWarning: isWarning)
    }

    /// Removes the values in Kafka's forms, and the image's defaults, that lose to another value or to a synonym.
    ///
    /// They are not checked, so an override also gets a node past a value that it would refuse.
    mutating func dropOverridden() {
        for setting in take(where: { $0.form >= .kafkaVariable }) {
            let synonyms = Self.synonyms.first { $0.contains(setting.name) } ?? []
            // Among Kafka's own forms the most exact unit wins, as it does on Kafka.
            let winner =
                self[setting.name]
                ?? settings.first {
                    $0.form < setting.form && (!$0.form.isKafkas || setting.form == .image)
                        && synonyms.contains($0.name)
                }
            guard let winner else {
                add(setting)
                continue
            }
            guard setting.form != .image else { continue }
            let differs = winner.name != setting.name || winner.value != setting.value
            let place = winner.origin ?? "the command line"
            // Kafka's images disagree on which of their forms wins, so neither may switch off the other's protection.
            if winner.form.isKafkas, setting.protectsAccess, !winner.protectsAccess {
                refuse(setting, "it protects access, and \(place) does not. Remove one of them.")
            } else {
                notes.remark(setting.message("\(setting.name) is overridden by \(place)"), isWarning: differs)
            }
        }
    }

    /// Names what has taken effect from Kafka's forms, without the values.
    mutating func remarkOnApplied() {
        let applied = (settings + translated).filter { $0.form.isKafkas && $0.definition?.effect != SettingEffect.none }
        let names = Set(applied.map { $0.form == .properties ? $0.name : $0.origin ?? $0.name })
        guard !names.isEmpty else { return }
        notes.remark("applied from Kafka's settings: \(names.sorted().joined(separator: ", "))")
    }
}
