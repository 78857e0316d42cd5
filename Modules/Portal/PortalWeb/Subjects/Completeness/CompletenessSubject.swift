// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// Whether a topic's events have arrived, and its objectives.
enum CompletenessSubject {
    static let definition = Subject(
        api: CompletenessAPI.self, pages: CompletenessPages.self,
        contents: [PeriodChoice.self],
        jobs: [.objectives],
        indexedMembers: ["nextAttemptAt"])
}

enum CompletenessPath {
    static let pipeline = PagePath("completeness")
    static func page(of topic: String) -> PagePath { PagePath("topics", topic, "completeness") }
    static func objectives(of topic: String) -> PagePath { PagePath("topics", topic, "objectives") }
}
