// SPDX-License-Identifier: Apache-2.0

internal import FoundationEssentials
internal import HTTPCalls
internal import NodeRuntime
internal import ObjectStorage
internal import Settings
internal import Shard
internal import Transport

/// Makes a broker's object store from its settings. It sends no request and creates no folder.
struct StoreSetup {
    /// Where a standalone node without `myelin.store.url` keeps objects, in its data folder.
    private static let defaultFolder = "store"

    let settings: BrokerSettings
    let dataDirectory: String
    let log: EventLog

    /// Nil for a broker of a cluster that has no `myelin.store.url`.
    func store(for shards: ShardSet) throws(StartFailure) -> NodeStore? {
        guard let location = try location() else { return nil }
        let store: any ObjectStore =
            switch location {
            case .folder(let path): FolderStore(at: path)
            case .bucket(let bucket, let prefix): try s3Store(bucket: bucket, prefix: prefix)
            }
        let bounded = BoundedStore(store, limits: BoundedStore.Limits(milliseconds: milliseconds))
        return NodeStore(
            location: location.description, isPrivate: settings[.storeURL] == nil,
            worker: TaskStoreWorker(bounded, for: shards))
    }

    private var milliseconds: Int64 { Int64(settings[.storeRequestTimeoutMilliseconds]) }

    private func location() throws(StartFailure) -> StoreLocation? {
        guard let url = settings[.storeURL] else {
            guard settings[.storeEndpoint] == nil else {
                throw .invalidStore("myelin.store.endpoint needs myelin.store.url, as s3://BUCKET/PREFIX")
            }
            let isStandalone = settings[.quorumBootstrapServers] == nil
            return isStandalone ? .folder("\(dataDirectory)/\(Self.defaultFolder)") : nil
        }
        guard let location = StoreLocation(url) else {
            throw .invalidStore(
                "myelin.store.url must be s3://BUCKET/PREFIX or file:///FOLDER; a server's address belongs in "
                    + "myelin.store.endpoint")
        }
        return location
    }

    private func s3Store(bucket: String, prefix: String) throws(StartFailure) -> S3Store {
        let variables = ProcessInfo.processInfo.environment.filter { !$0.value.isEmpty }
        let region = settings[.storeRegion] ?? variables["AWS_REGION"] ?? variables["AWS_DEFAULT_REGION"] ?? "us-east-1"
        guard region.formEncoded == region else {
            throw .invalidStore("myelin.store.region: '\(region)' is not the name of a region, such as eu-central-1")
        }
        var client = HTTPClient()
        let credentials = CredentialChain(
            variables: variables, region: region,
            instanceMetadata: try server(settings[.storeInstanceMetadataURL], in: "myelin.store.instance.metadata.url"),
            client: client,
            report: { [log] in log.warning("the store's credentials cannot be renewed: \($0)", limitedBy: "credentials")
            })
        client.milliseconds = milliseconds
        return S3Store(
            bucket: bucket, prefix: prefix, region: region,
            endpoint: try server(settings[.storeEndpoint], in: "myelin.store.endpoint"), credentials: credentials,
            client: client,
            encryption: settings.storeEncryption.map {
                ServerSideEncryption(algorithm: $0, keyID: settings[.storeKMSKeyID])
            })
    }

    /// The message leaves the URL out, because it may have a password in it.
    private func server(_ url: String?, in setting: String) throws(StartFailure) -> HTTPLocation? {
        guard let url else { return nil }
        guard let location = HTTPLocation(url), location.path == "/" else {
            throw .invalidStore("\(setting) must be http://HOST:PORT or https://HOST:PORT, without a user or a path")
        }
        return location
    }
}
