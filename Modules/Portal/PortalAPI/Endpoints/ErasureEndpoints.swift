// SPDX-License-Identifier: Apache-2.0

package enum ErasureEndpoints {
    package static let erase = Endpoint<ErasureWish, ErasureItem>(
        .post(retry: .repeated), "erasures", "Erase people's records from a topic", .admin, query: [.environment])
    package static let checkErasure = Endpoint<ErasureWish, ErasurePreview>(
        .dryRun, "erasures/check", "What an erasure would cover", .admin, query: [.environment])
    package static let erasures = Endpoint<NoContent, List<ErasureItem>>(
        .get, "erasures", "The erasures of my tenants, or all for a privacy officer; the newest first", .account,
        query: [.erasedTopic, .environment] + .paging)
    package static let erasure = Endpoint<NoContent, ErasureItem>(
        .get, "erasures/{erasure}", "One erasure, and what holds it back", .erasureViewer, query: [.environment])
    package static let certificate = Endpoint<NoContent, CertificateView>(
        .get, "erasures/{erasure}/certificate", "The certificate of an erasure", .erasureViewer,
        query: [.environment, .textFormat])
}

package enum CertificateFormat: String, Choice { case json, text }

extension Parameter {
    package static let erasedTopic = Parameter(name: "topic", meaning: "Only those of this topic")
    package static let textFormat = Parameter(
        "format", CertificateFormat.self, meaning: "`text` gives the file that has the hash")
}
