// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// What people should know, and its delivery by mail.
enum NoticesSubject {
    static let definition = Subject(
        api: NoticeAPI.self, pages: NoticePages.self,
        contents: [NoticeList.self, ButtonRow.self],
        jobs: [.noticeDistribution, .noticeExpiry, .requestNotices, .mail],
        indexedMembers: ["account", "audience", "expiresAt", "key", "nextAttemptAt", "state", "type"])
}

package enum NoticePath {
    static let list = PagePath("notices")
    static let mail = PagePath("notices", "mail")
    static let testMail = PagePath("notices", "mail", "test")
}
