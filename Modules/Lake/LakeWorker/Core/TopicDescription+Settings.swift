// SPDX-License-Identifier: Apache-2.0

internal import AdminProtocol
internal import LakeRows
internal import RecordPrivacy
internal import Settings
internal import Text

extension Admin.TopicDescription {
    func setting(_ name: String) -> String? { configs.first { $0.name == name }?.value }

    var isCompacted: Bool { setting("cleanup.policy")?.contains("compact") == true }

    /// Where the schemas of its records are.
    var schemaHome: RowWriter.Home {
        var home = RowWriter.Home()
        home.context = setting(TopicSetting.schemaContext.name).map {
            SchemaScope(topic: name, contextSetting: $0).context
        }
        home.holdsCopies = mirror != nil || setting(CopyOrigin.settingName)?.isEmpty == false
        home.keyFormat = KeyFormat(setting: setting(KeyFormat.settingName))
        home.origins = CopyOrigin.list(setting(CopyOrigin.settingName)).map(\.topic)
        return home
    }
}
