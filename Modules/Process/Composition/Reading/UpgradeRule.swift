// SPDX-License-Identifier: Apache-2.0

import NodeRuntime
import Settings

/// A node whose data folder was made by a release that did not read Kafka's variables reads its settings as that
/// release did. A stray variable could otherwise move its data folder, change its id or shorten its retention.
struct UpgradeRule {
    let input: SettingsInput

    /// Returns those of Kafka's variables that the process reads: all or none.
    ///
    /// - Parameter draft: The settings of all other forms.
    func admit(_ variables: KafkaVariables, to draft: inout SettingsDraft) -> KafkaVariables {
        let earlier = Self.inEarlierOrder(draft)
        if input.role == .service || hasEarlierFolder(earlier) { draft = earlier }
        let none = KafkaVariables([:], read: input.read)
        guard input.role != .service, !variables.names.isEmpty else { return none }
        let names = variables.names.joined(separator: ", ")
        switch draft["myelin.kafka.variables"]?.value.trimmed {
        case "read": return variables
        case "ignore": draft.notes.remark("Kafka's variables are not read, as myelin.kafka.variables says: \(names)")
        default:
            guard hasEarlierFolder(draft) else { return variables }
            draft.notes.remark(
                "Kafka's variables are not read, because an earlier release made the data folder: \(names). "
                    + "Set myelin.kafka.variables to read or ignore", isWarning: variables.hasSettings)
        }
        return none
    }

    /// The image's defaults used to be plain `MYELIN_*` variables, which win over the YAML file.
    private static func inEarlierOrder(_ draft: SettingsDraft) -> SettingsDraft {
        var result = draft
        let winners = result.take { $0.form == .image && ($0.name == "log.dirs" || draft[$0.name]?.form == .yaml) }
        for var setting in winners {
            setting.form = .variable
            result.add(setting)
        }
        return result
    }

    private func hasEarlierFolder(_ draft: SettingsDraft) -> Bool {
        var winners = draft
        winners.dropOverridden()
        guard let folder = (winners["log.dirs"] ?? winners["log.dir"])?.value.trimmed,
            let text = try? input.read("\(folder)/\(DataFolderIdentity.file)")
        else { return false }
        return DataFolderIdentity.predatesKafkaVariables(PropertiesText.values(of: text, verbatim: []))
    }
}
