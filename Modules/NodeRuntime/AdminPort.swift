// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
public import Settings
public import Transport

// What the admin ports of brokers, controllers and portals have in common.

extension TLSContext {
    /// The TLS context of the metrics and health port; nil unless `myelin.admin.tls` is set.
    public static func ofAdminPort(_ settings: BrokerSettings) throws(TLSFault) -> TLSContext? {
        guard settings[.adminEncrypted] else { return nil }
        var files = TLSSettings(settings)
        guard files.certificatePath != nil else { throw .noOwnCertificate }
        files.clientCertificates = files.trustPath == nil ? .none : .requested
        return try TLSContext(files)
    }
}

extension HTTPResponse {
    /// The response of `/healthz` and `/readyz`.
    ///
    /// - Parameters:
    ///   - word: `healthy` or `ready`.
    ///   - reasons: Why the node is not in that state; nil entries are left out.
    package static func state(_ word: String, unless reasons: [String?] = []) -> HTTPResponse {
        let reasons = reasons.compactMap(\.self)
        let encoder = JSONEncoder()
        encoder.outputFormatting = .withoutEscapingSlashes
        let list = (try? encoder.encode(reasons)).map { String(decoding: $0, as: UTF8.self) } ?? "[]"
        let body = "{\"\(word)\":\(reasons.isEmpty),\"reasons\":\(list)}\n"
        return HTTPResponse(
            status: reasons.isEmpty ? 200 : 503, contentType: "application/json", body: Array(body.utf8))
    }
}
