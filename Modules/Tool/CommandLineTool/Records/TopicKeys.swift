// SPDX-License-Identifier: Apache-2.0

import Settings
import Text

/// What a topic's settings say about its keys.
struct TopicKeys: Sendable {
    let format: KeyFormat
    /// The topic, and those whose records it holds.
    let topics: [String]

    init(of topic: String, in cluster: some ClusterSession) async throws {
        let settings = try await cluster.settings(of: topic)
        format = KeyFormat(setting: settings[KeyFormat.settingName])
        topics = [topic] + CopyOrigin.list(settings[CopyOrigin.settingName]).map(\.topic)
    }
}
