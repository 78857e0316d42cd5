// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
package import HTTPCalls
package import ObjectStorage
package import Settings
internal import Transport

/// Makes a node's object stores from its settings. It sends no request and creates no folder.
package struct StoreSetup {
    /// Why the settings describe no store.
    package struct InvalidStore: Error, CustomStringConvertible {
        package let description: String

        init(_ description: String) { self.description = description }
    }

    package let settings: BrokerSettings
    /// The data folder of a standalone node, which has the stores that no setting names.
    private let standaloneFolder: String?
    private let warn: @Sendable (String) -> Void

    package init(_ settings: BrokerSettings, standaloneFolder: String?, warn: @escaping @Sendable (String) -> Void) {
        (self.settings, self.standaloneFolder, self.warn) = (settings, standaloneFolder, warn)
    }

    /// The place of tiered topics and snapshots; nil in a cluster without `myelin.store.url`.
    package func tierLocation() throws(InvalidStore) -> StoreLocation? {
        if settings[.storeURL] == nil, settings[.lakeURL] == nil, settings[.storeEndpoint] != nil {
            throw InvalidStore("myelin.store.endpoint needs myelin.store.url, as s3://BUCKET/PREFIX")
        }
        return try location(settings[.storeURL], in: "myelin.store.url", orFolder: "store")
    }

    /// The place of Iceberg tables; nil in a cluster without `myelin.lake.url`.
    package func lakeLocation() throws(InvalidStore) -> StoreLocation? {
        let lake = try location(settings[.lakeURL], in: "myelin.lake.url", orFolder: "lake")
        // A reader of the tables' files must not get the topics' unmasked records, or the snapshots.
        if let lake, let tier = try tierLocation(),
            "\(lake)/".hasPrefix("\(tier)/") || "\(tier)/".hasPrefix("\(lake)/")
        {
            throw InvalidStore(
                "myelin.lake.url and myelin.store.url must not lie within each other: give each a prefix of its own")
        }
        return lake
    }

    package func store(at location: StoreLocation) throws(InvalidStore) -> BoundedStore {
        let store: any ObjectStore =
            switch location {
            case .folder(let path): FolderStore(at: path)
            case .bucket(let bucket, let prefix): try s3Store(bucket: bucket, prefix: prefix)
            }
        return BoundedStore(store, limits: BoundedStore.Limits(milliseconds: milliseconds))
    }

    package func lakeBucket(for setting: String) throws(InvalidStore) -> (name: String, prefix: String) {
        guard case .bucket(let name, let prefix)? = try lakeLocation() else {
            throw InvalidStore("\(setting) needs myelin.lake.url, as s3://BUCKET/PREFIX")
        }
        return (name, prefix)
    }

    private var milliseconds: Int64 { Int64(settings[.storeRequestTimeoutMilliseconds]) }

    private func location(_ url: String?, in setting: String, orFolder name: String) throws(InvalidStore)
        -> StoreLocation?
    {
        guard let url else { return standaloneFolder.map { .folder("\($0)/\(name)") } }
        guard let location = StoreLocation(url) else {
            throw InvalidStore(
                "\(setting) must be s3://BUCKET/PREFIX or file:///FOLDER; a server's address belongs in "
                    + "myelin.store.endpoint")
        }
        if let obstacle = KnownStores.obstacle(to: location) { throw InvalidStore("\(setting) \(obstacle)") }
        return location
    }

    private var variables: [String: String] { ProcessInfo.processInfo.environment.filter { !$0.value.isEmpty } }

    package func login() throws(InvalidStore) -> (region: String, credentials: CredentialChain) {
        let region = settings[.storeRegion] ?? variables["AWS_REGION"] ?? variables["AWS_DEFAULT_REGION"] ?? "us-east-1"
        guard region.formEncoded == region else {
            throw InvalidStore("myelin.store.region: '\(region)' is not the name of a region, such as eu-central-1")
        }
        let credentials = CredentialChain(
            variables: variables, region: region,
            instanceMetadata: try server(settings[.storeInstanceMetadataURL], in: "myelin.store.instance.metadata.url"),
            client: HTTPClient(),
            report: { [warn] in warn("the store's credentials cannot be renewed: \($0)") })
        return (region, credentials)
    }

    private func s3Store(bucket: String, prefix: String) throws(InvalidStore) -> S3Store {
        let (region, credentials) = try login()
        var client = HTTPClient()
        client.milliseconds = milliseconds
        return S3Store(
            bucket: bucket, prefix: prefix, region: region,
            endpoint: try server(settings[.storeEndpoint], in: "myelin.store.endpoint"), credentials: credentials,
            client: client,
            encryption: settings.storeEncryption.map {
                ServerSideEncryption(algorithm: $0, keyID: settings[.storeKMSKeyID])
            }, hasSoftDelete: settings[.storeHasSoftDelete])
    }

    /// The message leaves the URL out, because it may have a password in it.
    package func server(_ url: String?, in setting: String) throws(InvalidStore) -> HTTPLocation? {
        guard let url else { return nil }
        guard let location = HTTPLocation(url), location.path == "/" else {
            throw InvalidStore("\(setting) must be http://HOST:PORT or https://HOST:PORT, without a user or a path")
        }
        return location
    }
}
