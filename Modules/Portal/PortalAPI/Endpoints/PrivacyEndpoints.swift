// SPDX-License-Identifier: Apache-2.0

internal import Tenancy

package enum PrivacyEndpoints {
    package static let open = Endpoint<PrivacyWish, PrivacyItem>(
        .post(retry: .repeated), "privacy-requests", "Find, export or erase people in all topics", .privacy)
    package static let check = Endpoint<PrivacyWish, PrivacyItem>(
        .dryRun, "privacy-requests/check", "Check a privacy request without making it", .privacy)
    package static let list = Endpoint<NoContent, List<PrivacyItem>>(
        .get, "privacy-requests", "The privacy requests, the newest first", .privacy, query: [.requestState] + .paging)
    package static let request = Endpoint<NoContent, PrivacyItem>(
        .get, "privacy-requests/{privacy}", "One privacy request, with its progress or verdict", .privacy)
    package static let places = Endpoint<NoContent, List<PrivacyPlaceItem>>(
        .get, "privacy-requests/{privacy}/places", "What a privacy request has come to in each topic", .privacy,
        query: .paging)
    package static let report = Endpoint<NoContent, PrivacyReportView>(
        .get, "privacy-requests/{privacy}/report", "The certificate or report of a privacy request", .privacy,
        query: [.textFormat])
    package static let export = Endpoint<NoContent, RawContent>(
        .get, "privacy-requests/{privacy}/export", "The records of an export, unmasked", .privacy, isDisclosure: true)
    package static let runAgain = Endpoint<NoContent, PrivacyItem>(
        .post(retry: .resumed), "privacy-requests/{privacy}/repeat", "Run an incomplete privacy request again", .privacy
    )
    package static let close = Endpoint<NoContent, PrivacyItem>(
        .post(retry: .resumed), "privacy-requests/{privacy}/close", "Give an open privacy request up", .privacy)
}

extension Parameter {
    package static let requestState = Parameter(
        "state", PrivacyRequest.State.self, meaning: "Only those in this state")
}
