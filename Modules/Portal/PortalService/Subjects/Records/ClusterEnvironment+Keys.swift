// SPDX-License-Identifier: Apache-2.0

internal import AdminClient
internal import AdminProtocol
internal import Tenancy
internal import Text
internal import WireProtocol

extension ClusterEnvironment {
    /// The topic's row has the setting only if it was made in the portal, so the cluster is asked first.
    func keyFormat(of topic: OwnedTopic) async -> KeyFormat {
        if let confirmed = RequestScope.current?.confirmedTopic(topic.name, in: self) {
            return KeyFormat(setting: Dictionary(confirmed.configs)[KeyFormat.settingName])
        }
        let resource = Admin.ConfigResource.with { ($0.type, $0.name) = (.topic, topic.name) }
        let live = try? await within(.question) {
            try await self.admin.describeConfigs([resource], names: [KeyFormat.settingName]).first?.entries.first?.value
        }
        return KeyFormat(setting: live ?? topic.settings[KeyFormat.settingName])
    }
}
