// SPDX-License-Identifier: Apache-2.0

public import HTTPCalls
internal import Transport

/// What only the name of a bucket or of its server tells, because the S3 API has no request for it.
public enum KnownStores {
    /// Why Myelin cannot work with the store, as a clause; nil if nothing is known against it.
    public static func obstacle(to location: StoreLocation) -> String? {
        guard case .bucket(let name, _) = location, name.hasSuffix("--x-s3") else { return nil }
        return "names a directory bucket of S3 Express, which does not sort its lists: use a general purpose bucket"
    }

    /// Whether new buckets keep deleted objects for some days. Google Cloud Storage does so for seven.
    public static func hasSoftDelete(at endpoint: HTTPLocation?) -> Bool {
        endpoint?.server.host.lowercased().hasSuffix(".googleapis.com") == true
    }
}
