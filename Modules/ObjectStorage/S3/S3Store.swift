// SPDX-License-Identifier: Apache-2.0

internal import Cryptography
internal import Glibc
public import HTTPCalls
internal import Primitives
internal import Text
internal import Transport

/// The objects below one prefix of a bucket, at Amazon or at another server of the S3 API.
///
/// A call makes one try. Its caller knows better when to try again, and whether under the same name.
public actor S3Store: ObjectStore {
    /// A page of a list, or an error.
    private static let documentByteCountMax = 4 << 20
    /// Deleted again at once, should a server keep it.
    private static let probeName = "checksum-probe"

    private enum Checksum { case crc32c, md5 }

    private let origin, host, bucketPath, prefix, region: String
    private let credentials: CredentialChain
    private let client: HTTPClient
    /// The cheapest one that the server is known to check; nil before the first upload.
    private var checksum: Checksum?

    /// - Parameter endpoint: nil for Amazon. The bucket is in the path of any other server.
    /// - Parameter client: Sets the deadline of each request, and the trusted authorities.
    public init(
        bucket: String, prefix: String, region: String, endpoint: HTTPLocation?, credentials: CredentialChain,
        client: HTTPClient
    ) {
        // Amazon's certificate does not cover a bucket with a dot in its name.
        let isInHost = endpoint == nil && !bucket.contains(".")
        host = endpoint.map { "\($0.server)" } ?? "\(isInHost ? "\(bucket)." : "")s3.\(Self.domain(of: region))"
        origin = "\(endpoint?.usesTLS == false ? "http" : "https")://\(host)"
        bucketPath = isInHost ? "" : "/\(bucket)"
        (self.prefix, self.region, self.credentials, self.client) = (prefix, region, credentials, client)
    }

    static func domain(of region: String) -> String { "\(region).amazonaws.com\(region.hasPrefix("cn-") ? ".cn" : "")" }

    public func put(_ name: String, _ bytes: [UInt8]) async throws(ObjectStoreFault) {
        if checksum == nil { checksum = try await findChecksum() }
        let header =
            checksum == .crc32c
            ? Self.header(crc: CRC32C.checksum(of: bytes))
            : ["content-md5": Base64.encode(HashFunction.md5.hash(bytes))]
        try await send("PUT", name, headers: header, body: bytes).require([200])
    }

    public func get(_ name: String, _ range: Range<Int>) async throws(ObjectStoreFault) -> [UInt8] {
        guard !range.isEmpty else { return [] }
        let headers = ["range": "bytes=\(range.lowerBound)-\(range.upperBound - 1)"]
        let answer = try await send("GET", name, headers: headers, expecting: range.count)
        // A server may answer 200 if the range is the whole object.
        try answer.require(range.lowerBound == 0 ? [200, 206] : [206])
        guard answer.response.body.count == range.count else {
            throw ObjectStoreFault(
                .missing, "\(answer.request) gave \(answer.response.body.count) of \(range.count) bytes")
        }
        return answer.response.body
    }

    public func list(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> [StoredObject] {
        var query = ["list-type": "2", "prefix": self.prefix + prefix, "max-keys": "\(StoredObject.pageCount)"]
        query["start-after"] = last.map { self.prefix + $0 }
        while true {
            let answer = try await send("GET", nil, query: query)
            try answer.require([200])
            let page = XMLElements(answer.response.body)
            let entries = page.all("Contents")
            let objects = entries.compactMap { entry -> StoredObject? in
                guard let key = entry["Key"], key.hasPrefix(self.prefix), let size = entry["Size"].flatMap({ Int($0) })
                else { return nil }
                return StoredObject(name: String(key.dropFirst(self.prefix.count)), byteCount: size)
            }
            guard let isTruncated = page["IsTruncated"], objects.count == entries.count else {
                throw ObjectStoreFault(.away, "\(answer.request) was not answered with a list of objects")
            }
            // Among many deleted versions, a page can be empty although more follows.
            guard objects.isEmpty, isTruncated == "true" else { return objects }
            guard let token = page["NextContinuationToken"], token != query["continuation-token"] else {
                throw ObjectStoreFault(.away, "\(answer.request) was answered with a list that cannot be continued")
            }
            query["continuation-token"] = token
        }
    }

    public func delete(_ name: String) async throws(ObjectStoreFault) {
        let answer = try await send("DELETE", name)
        if answer.code != "NoSuchKey" { try answer.require([200, 204]) }
    }

    /// What is set on the bucket that keeps deleted records, or can remove live ones, as sentences.
    public func hazards() async throws(ObjectStoreFault) -> [String] {
        let versioning = XMLElements(try await send("GET", nil, query: ["versioning": ""]).response.body)
        let lifecycle = XMLElements(try await send("GET", nil, query: ["lifecycle": ""]).response.body)
        let rules = lifecycle.all("Rule").filter { rule in
            let ruled = rule["Prefix"] ?? ""
            let expires = rule.all("Expiration").contains { $0["Days"] != nil || $0["Date"] != nil }
            return rule["Status"] == "Enabled" && (ruled.hasPrefix(prefix) || prefix.hasPrefix(ruled))
                && (expires || ["GLACIER", "DEEP_ARCHIVE"].contains(rule["StorageClass"]))
        }
        return (versioning["Status"] == "Enabled" ? ["the bucket keeps versions, so deleted records stay in it"] : [])
            + rules.map {
                "the bucket's lifecycle rule '\($0["ID"] ?? "")' can take away objects that are still needed"
            }
    }

    /// Some servers ignore a CRC32C or refuse its header. MD5 works everywhere, and costs 1.7 processor seconds a GiB.
    private func findChecksum() async throws(ObjectStoreFault) -> Checksum {
        let wrong = Self.header(crc: ~CRC32C.checksum(of: [0] as [UInt8]))
        let answer = try await send("PUT", Self.probeName, headers: wrong, body: [0])
        if ["BadDigest", "XAmzContentChecksumMismatch"].contains(answer.code) { return .crc32c }
        try answer.require([200, 400, 501])
        try await delete(Self.probeName)
        return .md5
    }

    private static func header(crc: UInt32) -> [String: String] {
        ["x-amz-checksum-crc32c": Base64.encode([24, 16, 8, 0].map { UInt8(truncatingIfNeeded: crc >> $0) })]
    }

    /// - Parameter name: nil for the bucket.
    private nonisolated func send(
        _ method: String, _ name: String?, query: [String: String] = [:], headers: [String: String] = [:],
        body: [UInt8] = [], expecting byteCount: Int = 0
    ) async throws(ObjectStoreFault) -> S3Answer {
        let path = name.map { "\(bucketPath)/\(prefix)\($0)" } ?? (bucketPath.isEmpty ? "/" : bucketPath)
        let signature = SignatureV4(method, path: path, query: query)
        let signed = signature.sign(
            headers.merging(["host": host]) { $1 }, with: try await credentials.current(), region: region,
            atSecondsSince1970: Int64(time(nil)))
        guard let location = HTTPLocation(origin + signature.target) else {
            throw ObjectStoreFault(.refused, "'\(origin)' is not a valid address")
        }
        var client = client
        client.bodyByteCountMax = max(byteCount, Self.documentByteCountMax)
        let request = "\(method) \(origin)\(path)"
        do {
            let answer = S3Answer(request, try await client.send(method, location, headers: signed, body: body))
            if [400, 403].contains(answer.response.status) { await credentials.doubt() }
            return answer
        } catch {
            throw ObjectStoreFault(failureOf: request, error)
        }
    }
}
