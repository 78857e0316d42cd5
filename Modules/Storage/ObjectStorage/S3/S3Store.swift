// SPDX-License-Identifier: Apache-2.0

internal import Glibc
public import HTTPCalls
public import Primitives
internal import Transport

/// The objects below one prefix of a bucket, at Amazon or at another server of the S3 API.
///
/// A call makes one attempt, and none during a pause that the server has asked for. Its caller knows better when to try
/// again, and whether under the same name.
public actor S3Store: ObjectStore {
    /// A page of a list, or an error.
    private static let documentByteCountMax = 4 << 20
    /// Deleted again at once, should a server keep it.
    private static let probeName = "checksum-probe"

    /// The objects with records. The owner record is overwritten all the time, and its versions are harmless.
    private static let topicsPrefix = "topics/"
    /// `hazards` has the deadline of one request.
    private static let checkedPageCountMax = 5

    /// No name follows this one. The page after it stands for the soft-deleted objects, which cannot be listed.
    private static let lastName = "\u{10ffff}"
    private static let softDeleteReason =
        "the bucket may keep deleted objects by soft delete (switch that off, and set myelin.store.soft.delete=false)"

    private let origin, host, bucketPath, prefix, region: String
    private let credentials: CredentialChain
    private let client: HTTPClient
    private let encryption: ServerSideEncryption?
    private let hasSoftDelete: Bool
    /// The cheapest one that the server is known to check; nil before the first upload.
    private var checksum: UploadChecksum?

    /// - Parameter endpoint: nil for Amazon. The bucket is in the path of any other server.
    /// - Parameter client: Sets the deadline of each request, and the trusted authorities.
    /// - Parameter encryption: nil leaves it to the bucket.
    /// - Parameter hasSoftDelete: nil takes the default of the endpoint's provider.
    public init(
        bucket: String, prefix: String, region: String, endpoint: HTTPLocation?, credentials: CredentialChain,
        client: HTTPClient, encryption: ServerSideEncryption? = nil, hasSoftDelete: Bool? = nil
    ) {
        self.encryption = encryption
        self.hasSoftDelete = hasSoftDelete ?? KnownStores.hasSoftDelete(at: endpoint)
        // Amazon's certificate does not cover a bucket with a dot in its name.
        let isInHost = endpoint == nil && !bucket.contains(".")
        host = endpoint.map(Self.host) ?? "\(isInHost ? "\(bucket)." : "")s3.\(Self.domain(of: region))"
        origin = "\(endpoint?.usesTLS == false ? "http" : "https")://\(host)"
        bucketPath = isInHost ? "" : "/\(bucket)"
        var client = client
        client.retries = false
        (self.prefix, self.region, self.credentials, self.client) = (prefix, region, credentials, client)
    }

    /// Without the scheme's default port, which proxies remove from the header that is signed.
    static func host(of endpoint: HTTPLocation) -> String {
        let isDefault = endpoint.server.port == (endpoint.usesTLS ? 443 : 80)
        return String("\(endpoint.server)".dropLast(isDefault ? ":\(endpoint.server.port)".count : 0))
    }

    /// The region with the DNS suffix of its partition, as in the `partitions.json` of Amazon's SDKs.
    package static func domain(of region: String) -> String {
        let suffixes = [
            "cn-": "amazonaws.com.cn", "eusc-": "amazonaws.eu", "us-iso-": "c2s.ic.gov", "us-isob-": "sc2s.sgov.gov",
            "eu-isoe-": "cloud.adc-e.uk", "us-isof-": "csp.hci.ic.gov",
        ]
        return "\(region).\(suffixes.first { region.hasPrefix($0.key) }?.value ?? "amazonaws.com")"
    }

    public nonisolated func put(_ name: String, _ object: ChecksummedBytes) async throws(ObjectStoreFault) {
        let answer = try await upload(name, object, with: try await checkedChecksum())
        try encryption?.requireConfirmation(in: answer)
    }

    private nonisolated func upload(
        _ name: String, _ object: ChecksummedBytes, with checksum: UploadChecksum
    ) async throws(ObjectStoreFault) -> S3Answer {
        let header = checksum.header(for: object)
        let answer = try await send("PUT", name, headers: header, body: object.parts)
        try answer.requireReceipt(for: header)
        return answer
    }

    public nonisolated func get(_ name: String, _ range: Range<Int>?) async throws(ObjectStoreFault) -> SharedBytes {
        guard let range else {
            let answer = try await send("GET", name, byteCountMax: StoredObject.wholeByteCountMax)
            try answer.require([200])
            return answer.body
        }
        guard !range.isEmpty else { return .empty }
        let headers = ["range": "bytes=\(range.lowerBound)-\(range.upperBound - 1)"]
        let answer = try await send("GET", name, headers: headers, expecting: range.count)
        // A server may answer 200 if the range is the whole object.
        try answer.require(range.lowerBound == 0 ? [200, 206] : [206])
        guard answer.body.count == range.count else {
            throw ObjectStoreFault(.missing, "\(answer.request) gave \(answer.body.count) of \(range.count) bytes")
        }
        return answer.body
    }

    public nonisolated func list(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> [StoredObject]
    {
        try await page(prefix, after: last).objects
    }

    public nonisolated func page(_ prefix: String, after last: String?) async throws(ObjectStoreFault) -> ObjectPage {
        var query = ["list-type": "2", "prefix": self.prefix + prefix, "max-keys": "\(StoredObject.pageCount)"]
        query["start-after"] = last.map { self.prefix + $0 }
        while true {
            let answer = try await send("GET", nil, query: query)
            try answer.require([200])
            let page = answer.document
            let entries = page.all("Contents")
            let objects = entries.compactMap { entry -> StoredObject? in
                guard let key = entry["Key"], key.hasPrefix(self.prefix), let size = entry["Size"].flatMap({ Int($0) })
                else { return nil }
                return StoredObject(name: String(key.dropFirst(self.prefix.count)), byteCount: size)
            }
            guard page.isWellFormed, let isTruncated = page["IsTruncated"], objects.count == entries.count else {
                throw ObjectStoreFault(.away, "\(answer.request) was not answered with a list of objects")
            }
            // Among many deleted versions, a page can be empty although more follows.
            guard objects.isEmpty, isTruncated == "true" else {
                return ObjectPage(objects, isLast: isTruncated == "false")
            }
            guard let token = page["NextContinuationToken"], token != query["continuation-token"] else {
                throw ObjectStoreFault(.away, "\(answer.request) was answered with a list that cannot be continued")
            }
            query["continuation-token"] = token
        }
    }

    public nonisolated func delete(_ name: String) async throws(ObjectStoreFault) {
        let answer = try await send("DELETE", name)
        if answer.code != "NoSuchKey" { try answer.require([200, 204]) }
    }

    public nonisolated func oldVersions(_ prefix: String, after last: String?) async throws(ObjectStoreFault)
        -> VersionPage
    {
        guard last != Self.lastName else { return .unlisted(reason: Self.softDeleteReason, isVersioned: false) }
        let page = try await listedVersions(prefix, after: last)
        guard hasSoftDelete, case .versions(let versions, nil) = page else { return page }
        return .versions(versions, last: Self.lastName)
    }

    private nonisolated func listedVersions(_ prefix: String, after last: String?) async throws(ObjectStoreFault)
        -> VersionPage
    {
        let settings = BucketSettings(versioning: try await setting("versioning") ?? [], lifecycle: [])
        guard !settings.hasNeverHadVersions else { return .empty }
        var listing = VersionListing(below: self.prefix, after: last)
        let query = ["versions": "", "prefix": self.prefix + prefix, "max-keys": "\(StoredObject.pageCount)"]
        while true {
            let answer = try await send("GET", nil, query: query.merging(listing.markers) { $1 })
            guard answer.code != "AccessDenied", answer.status != 405, !answer.isAboutRequest else {
                let reason =
                    answer.code == "AccessDenied"
                    ? "the credentials lack s3:ListBucketVersions" : "the store does not implement ListObjectVersions"
                return .unlisted(reason: reason, isVersioned: settings.hasVersions)
            }
            try answer.require([200])
            switch try listing.add(answer.body.array) {
            case .unlisted(let reason, _): return .unlisted(reason: reason, isVersioned: settings.hasVersions)
            case let page?: return page
            case nil: continue
            }
        }
    }

    public nonisolated func delete(_ version: ObjectVersion) async throws(ObjectStoreFault) {
        let answer = try await send("DELETE", version.name, query: ["versionId": version.id])
        if !["NoSuchKey", "NoSuchVersion"].contains(answer.code) { try answer.require([200, 204]) }
    }

    public nonisolated func hazards() async throws(ObjectStoreFault) -> [String] {
        try await hazardsOfSettings()
            + (hasSoftDelete ? ["every erasure has a gap, because \(Self.softDeleteReason)"] : [])
    }

    private nonisolated func hazardsOfSettings() async throws(ObjectStoreFault) -> [String] {
        guard let versioning = try await setting("versioning"), let lifecycle = try await setting("lifecycle") else {
            // Throws if the store denies more than its settings.
            _ = try await list(Self.probeName, after: nil)
            return [
                "the bucket's versioning and lifecycle rules cannot be checked without the permissions "
                    + "s3:GetBucketVersioning and s3:GetLifecycleConfiguration"
            ]
        }
        let settings = BucketSettings(versioning: versioning, lifecycle: lifecycle)
        // Only a bucket with versions can have a lock, so others need no permission to read it.
        guard settings.hasVersions else { return settings.hazards(below: prefix) }
        let (old, lock) = (try await firstOldVersions(), try await setting("object-lock"))
        return settings.hazards(below: prefix, old) + BucketSettings.hazards(ofLock: lock)
    }

    /// The first page that has an old version of a topic's object, or else the last one that was read.
    private nonisolated func firstOldVersions() async throws(ObjectStoreFault) -> VersionPage {
        var page = try await listedVersions(Self.topicsPrefix, after: nil)
        for _ in 1..<Self.checkedPageCountMax {
            guard case .versions(let versions, let last?) = page, versions.allSatisfy(\.isMarker) else { break }
            page = try await listedVersions(Self.topicsPrefix, after: last)
        }
        return page
    }

    /// Nil if the credentials may not read it. Empty if the bucket has no such setting, or the server does not know it.
    private nonisolated func setting(_ name: String) async throws(ObjectStoreFault) -> [UInt8]? {
        let answer = try await send("GET", nil, query: [name: ""])
        guard answer.code != "AccessDenied" else { return nil }
        let absences: [String?] = ["NoSuchLifecycleConfiguration", "ObjectLockConfigurationNotFoundError"]
        guard answer.status != 501, !absences.contains(answer.code) else { return [] }
        // A server that does not know the lock may take the query for a mistake. Its answer then gets a warning.
        if name != "object-lock" || !answer.isAboutRequest { try answer.require([200]) }
        return answer.body.array
    }

    private func checkedChecksum() async throws(ObjectStoreFault) -> UploadChecksum {
        if let checksum { return checksum }
        let found = try await findChecksum()
        // A server that ignores the request for encryption must not get any record.
        if let encryption {
            let answer = try await upload(Self.probeName, [[0]], with: found)
            try await delete(Self.probeName)
            try encryption.requireConfirmation(in: answer)
        }
        checksum = found
        return found
    }

    /// Uploads one byte with the CRC32C of another. Some servers ignore a CRC32C, or refuse its header.
    private func findChecksum() async throws(ObjectStoreFault) -> UploadChecksum {
        let wrong = UploadChecksum.crc32c.header(for: [[1]])
        let answer = try await send("PUT", Self.probeName, headers: wrong, body: [[0]])
        if ["BadDigest", "XAmzContentChecksumMismatch"].contains(answer.code) { return .crc32c }
        // Expired credentials, a wrong region and a full bucket also get 400, and say nothing about checksums.
        try answer.require(answer.isAboutRequest ? [400, 501] : [200])
        if answer.status == 200 { try await delete(Self.probeName) }
        return .md5
    }

    /// - Parameter name: nil for the bucket.
    private nonisolated func send(
        _ method: String, _ name: String?, query: [String: String] = [:], headers: [String: String] = [:],
        body: [SharedBytes]? = nil, expecting byteCount: Int = 0, byteCountMax: Int = documentByteCountMax
    ) async throws(ObjectStoreFault) -> S3Answer {
        let path = name.map { "\(bucketPath)/\(prefix)\($0)" } ?? (bucketPath.isEmpty ? "/" : bucketPath)
        let signature = SignatureV4(method, path: path, query: query)
        var headers = headers.merging(["host": host]) { $1 }
        if method == "PUT", let encryption { headers.merge(encryption.headers) { $1 } }
        let signed = signature.sign(
            headers, with: try await credentials.current(), region: region, atSecondsSince1970: Int64(time(nil)))
        guard let location = HTTPLocation(origin + signature.target) else {
            throw ObjectStoreFault(.refused, "'\(origin)' is not a valid address")
        }
        var client = client
        client.bodyByteCountMax = max(byteCount, byteCountMax)
        let request = "\(method) \(origin)\(path)"
        do {
            let (status, headers, bytes) = try await client.exchange(
                method, location, headers: signed, upload: body, expecting: byteCount)
            if [400, 403].contains(status) { await credentials.doubt() }
            return S3Answer(
                request: request, status: status, headers: headers, body: bytes,
                isOfObject: method == "GET" && name != nil)
        } catch {
            throw ObjectStoreFault(failureOf: request, error)
        }
    }
}
