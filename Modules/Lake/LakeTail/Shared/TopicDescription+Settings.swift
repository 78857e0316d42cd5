// SPDX-License-Identifier: Apache-2.0

package import AdminProtocol
package import LakeRows
internal import RecordPrivacy
internal import Settings
package import Tenancy
internal import Text

extension Admin.TopicDescription {
    package func setting(_ name: String) -> String? { configs.first { $0.name == name }?.value }

    package var isCompacted: Bool { setting("cleanup.policy")?.contains("compact") == true }

    /// Whether its records are written in another cluster, so that it may lack the newest.
    package var followsSource: Bool { mirror.map { $0.state != .writable } ?? false }

    /// Whether it declares that no key is sensitive. A copy has the keys of its origins, and its owner cannot speak for
    /// those.
    package var showsKeys: Bool {
        MaskedKeys(setting: setting(MaskedKeys.settingName)) == .visible
            && CopyOrigin.list(setting(CopyOrigin.settingName)).isEmpty
    }

    /// Its masked fields, with those that the portal has and the cluster has yet to get.
    package func masks(with row: OwnedTopic) -> [String] {
        Set(row.maskedFields + Protection(reading: setting).maskedFields).sorted()
    }

    /// Where the schemas of its records are.
    package var schemaHome: RowWriter.Home {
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
