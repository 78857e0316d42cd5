// SPDX-License-Identifier: Apache-2.0

package enum NoticeEndpoints {
    package static let notices = Endpoint<NoContent, List<NoticeView>>(
        .get, "notices", "What the caller should know", .account, query: .paging)
    package static let mail = Endpoint<NoContent, MailView>(
        .get, "me/mail", "Whether the caller gets notices by mail", .account)
    package static let setMail = Endpoint<MailChoice, MailView>(
        .put, "me/mail", "Switch notices by mail on or off", .account)
    package static let testMail = Endpoint<NoContent, DeliveryResult>(
        .post(retry: .atMostOnce), "me/mail/test", "Send the caller a test mail", .account)
}
