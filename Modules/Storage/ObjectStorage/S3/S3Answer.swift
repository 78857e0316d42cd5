// SPDX-License-Identifier: Apache-2.0

internal import HTTPCalls
internal import Primitives

/// The one place that knows the statuses and error codes of S3 and STS.
struct S3Answer {
    private static let wrongRegionCodes: [String?] = ["PermanentRedirect", "AuthorizationHeaderMalformed"]

    /// The method and the address, for messages.
    let request: String
    let status: Int
    /// Empty for a success without an upload.
    let headers: [String: String]
    let body: SharedBytes
    /// Whether a success has an object's bytes as its body, which may look like anything.
    var isOfObject = false

    var document: XMLElements { XMLElements(body.array) }

    /// Nil for a success.
    var code: String? { status < 300 && !hidesError ? nil : document["Code"] }

    /// A server or a gateway that has already sent its status reports a failure in the body.
    private var hidesError: Bool { status < 300 && !isOfObject && document.root == "Error" }

    /// Whether the server does not understand the request, such as one of its headers.
    var isAboutRequest: Bool {
        status == 501 || status == 400 && (code?.hasPrefix("Invalid") ?? true) && code != "InvalidToken"
    }

    func require(_ statuses: [Int]) throws(ObjectStoreFault) {
        guard !statuses.contains(status) || hidesError else { return }
        let message = document["Message"].map { ": \($0.prefix(200))" } ?? ""
        let cause = "\(status)\(code.map { " \($0.prefix(60))" } ?? "")\(message)"
        throw ObjectStoreFault(kind, "\(request) was answered with \(cause)\(advice.map { " (\($0))" } ?? "")")
    }

    /// A proxy's page also has status 200, so an upload counts only with the store's receipt. The value of the ETag
    /// proves nothing: with SSE-KMS it is not the object's MD5.
    ///
    /// - Parameter sent: The header with the upload's checksum.
    func requireReceipt(for sent: [String: String]) throws(ObjectStoreFault) {
        try require([200])
        let echoes = sent.compactMap { name, value in headers[name].map { $0 == value } }
        guard !echoes.contains(false) else {
            throw ObjectStoreFault(.away, "\(request) was answered with the checksum of other bytes")
        }
        guard echoes.isEmpty, headers["etag"] ?? "" == "" else { return }
        throw ObjectStoreFault(.away, "\(request) was answered with 200, but with neither an ETag nor a checksum")
    }

    private var kind: ObjectStoreFault.Kind {
        switch (status, code) {
        case (404, "NoSuchKey"), (416, _): .missing
        case (507, _), (_, "QuotaExceeded"), (_, "XMinioAdminBucketQuotaExceeded"): .full
        case (408, _), (429, _), (_, "SlowDown"), (_, "RequestTimeout"): .slow
        // STS and KMS throttle with status 400.
        case (_, "Throttling"), (_, "ThrottlingException"), (_, "KMS.ThrottlingException"): .slow
        // A new bucket is redirected until DNS knows it, and STS may fail to reach the token's issuer.
        case (307, _), (_, "IDPCommunicationError"): .away
        case (300..<500, _): .refused
        default: .away
        }
    }

    private var advice: String? {
        if status == 301 || Self.wrongRegionCodes.contains(code),
            let region = headers["x-amz-bucket-region"] ?? document["Region"]
        {
            return "the bucket is in \(region.prefix(40)): set myelin.store.region"
        }
        return switch code {
        case "RequestTimeTooSkewed": "set this machine's clock"
        case _ where Self.wrongRegionCodes.contains(code): "check myelin.store.region"
        case "KMS.DisabledException", "KMS.KMSInvalidStateException", "KMS.NotFoundException":
            "check the state of the KMS key, and myelin.store.kms.key.id"
        case "NoSuchBucket": "create the bucket, or check myelin.store.url"
        default: nil
        }
    }
}

extension ObjectStoreFault {
    /// - Parameter error: Of `HTTPClient`.
    init(failureOf request: String, _ error: any Error) {
        let kind: Kind =
            switch error {
            case is CancellationError: .cancelled
            case HTTPClientFault.tooSlow, HTTPClientFault.busy, HTTPClientFault.paused: .slow
            default: .away
            }
        self.init(kind, "\(request) failed: \(error)")
    }
}
