// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text

extension SilentTopic {
    var summary: String {
        let gap = Wording.duration(milliseconds: rhythm.gapMilliseconds).trimmingPrefix("1 ")
        return "Its last record came \(TimeText(writes.quietSince).ago). Before that, records came every \(gap)."
    }
}

extension TopicPages {
    /// Nil unless the topic has fallen silent, and is of the viewer's team.
    func silenceNote(of view: TopicView, for account: Account) async -> Callout? {
        let topic = view.topic
        guard view.role != nil else { return nil }
        let found = await unlessSlow {
            try await service.topics.silentTopics(among: [topic], in: topic.environment, for: account)
        }
        guard let silent = found?.first else { return nil }
        let writer = silent.writes.writer.flatMap { $0.isEmpty ? nil : ", \($0)," } ?? ""
        return Callout(
            "The topic has fallen silent. \(silent.summary) Its last writer\(writer) has stopped, has nothing to send, "
                + "or is being refused.", .warning,
            link: silent.application.map {
                PageLink("Inspect \($0)", href(ApplicationPath.page($0), in: topic.environment))
            })
    }
}
