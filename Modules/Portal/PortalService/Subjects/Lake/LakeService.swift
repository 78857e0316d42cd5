// SPDX-License-Identifier: Apache-2.0

package import Iceberg
package import LakeFiles
internal import Logging
package import ObjectStorage
internal import ServiceSettings
package import Settings
internal import RowStore
package import Tenancy
internal import Text

/// Where a portal finds the files of tables.
package struct LakeAccess: Sendable {
    package let location: StoreLocation
    package let store: any ObjectStore
    /// Those of the portal's process.
    package let settings: BrokerSettings
    /// The portal's own folder.
    package let dataDirectory: String
    /// Nil if readers bring their own credentials.
    package let vendor: CredentialVendor?

    package init(
        location: StoreLocation, store: any ObjectStore, settings: BrokerSettings, dataDirectory: String,
        vendor: CredentialVendor? = nil
    ) {
        self.vendor = vendor
        (self.location, self.store, self.settings, self.dataDirectory) = (location, store, settings, dataDirectory)
    }

    static func require(_ access: LakeAccess?) throws -> LakeAccess {
        guard let access else {
            throw TenancyRefusal.conflict(
                .notConfigured,
                "this platform has no tables: an operator has to set myelin.lake.url, and run myelin-lake")
        }
        return access
    }

    package var region: String? { settings.regionOfLake }
    var cacheFolder: String { TableCache.folder(in: dataDirectory) }
    package var files: LakeStore { LakeStore(store: store, location: location) }

    /// What Iceberg's clients have to know of the bucket's server, under their own names.
    package var readerProperties: [String: String] {
        guard case .bucket = location else { return [:] }
        let (endpoint, region) = (settings[.storeEndpoint], settings[.storeRegion])
        let properties = [
            "s3.endpoint": endpoint, "s3.path-style-access": endpoint.map { _ in "true" }, "client.region": region,
        ]
        return properties.compactMapValues(\.self)
    }
}

/// The Iceberg tables of topics.
package struct LakeService: SubjectService {
    package let context: ServiceContext
    @Given var productService: ProductService
    @Given var recordService: RecordService
    @Given var termsService: TermsService
    /// Nil in a cluster without `myelin.lake.url`.
    package let access: LakeAccess?
    let queryMeter: QueryMeter

    package func requireAccess() throws -> LakeAccess { try LakeAccess.require(access) }

    /// The names of all tables that the account may read, as `namespace.name`, sorted. It reads no table's row.
    package func names(in environment: String?, namespace: String? = nil, for account: Account) async throws -> [String]
    {
        let environment = try self.environment(environment).name
        let prefix = LakeName.id(environment, "")
        return try await store.read { rows in
            let wanted = RowCondition.idBegins(with: prefix + (namespace.map { "\($0)." } ?? ""))
            return try rows.rows.ids(LakeName.kind, where: .all([wanted, try rows.namesTable(readableBy: account)]))
                .map { String(decoding: $0.utf8.dropFirst(prefix.utf8.count), as: UTF8.self) }
        }
    }

    /// A table whose files the account may get now. Its head has a `metadataFile`.
    ///
    /// - Parameters:
    ///   - fullName: `namespace.name`, in any letter case.
    ///   - mayRead: Whether the caller may read a top-level column. A flaw of other columns withholds nothing.
    /// - Throws: `.notFound`; `.forbidden` without access; `.conflict` if it is withheld or has no commit yet.
    package func served(
        _ fullName: String, in environment: String?, to account: Account,
        reading mayRead: @escaping @Sendable (String) -> Bool = { _ in true }
    ) async throws -> LakeEntry {
        let (environment, region) = (try self.environment(environment).name, try requireAccess().region)
        return try await store.read {
            try $0.served(fullName, in: environment, to: account, inRegion: region, reading: mayRead)
        }
    }

    /// Like `served`, once the cluster has confirmed the topic's protection.
    package func confirmed(_ fullName: String, in environment: String, to account: Account) async throws -> LakeEntry {
        let topic = try await served(fullName, in: environment, to: account).topic
        recordService.grantReads.note(topic, readBy: account, at: clock.now)
        try await recordService.confirm([topic.name], in: self.environment(environment))
        return try await served(fullName, in: environment, to: account)
    }

    /// The metadata of a table that is `served`.
    package func metadata(of entry: LakeEntry) async throws -> TableMetadata {
        let files = try requireAccess().files
        let metadata: TableMetadata
        do {
            metadata = try await files.metadata(at: files.url(of: entry.head.metadataFile ?? ""))
        } catch {
            try Task.checkCancellation()
            throw ClusterTrouble.unable(
                environment: entry.table.environment, because: "the lake does not give the table's metadata: \(error)")
        }
        try entry.requireMigrated(metadata.schema)
        return metadata
    }

    /// The answer of the REST catalog for a table that is `served`.
    ///
    /// - Parameter isForJava: Whether the client is Iceberg's Java library, which reserves the name `_partition`.
    package func loadResult(of entry: LakeEntry, isForJava: Bool, with credentials: TableCredentials?) async throws
        -> String
    {
        let metadata = try await metadata(of: entry)
        let result: JSONValue = [
            "metadata-location": .string(try requireAccess().files.url(of: entry.head.metadataFile ?? "")),
            "metadata": isForJava ? metadata.jsonForJava : metadata.json, "config": credentials?.config ?? [:],
        ]
        return result.adding(credentials?.json ?? [:]).text
    }

    /// Puts the bytes that a query has read of each topic on the bill, of the team that pays at this moment. If the
    /// rows cannot be read, the query is free.
    package func meter(_ scans: [(OwnedTopic, Int64)], by account: Account) async {
        for (topic, _) in scans { recordService.grantReads.note(topic, readBy: account, at: clock.now) }
        guard scans.contains(where: { $0.1 > 0 }) else { return }
        do {
            let uses = try await store.read { rows in
                try scans.filter { $1 > 0 }.map { try rows.lake.use(queried: $1, of: $0, by: account, at: rows.now) }
            }
            for use in uses { queryMeter.note(use) }
        } catch {
            logger.info("a query is not metered: \(error)")
        }
    }
}

extension LakeEntry {
    func requireCommit() throws {
        guard head.metadataFile == nil else { return }
        let cause = head.reason.map { ": \($0)" } ?? ""
        throw TenancyRefusal.conflict(.busy, "table '\(table.fullName)' has no commit yet\(cause)")
    }

    /// Only the schema tells this, because the table's worker may still run version 0.6.0.
    func requireMigrated(_ schema: IcebergSchema) throws {
        guard let problem = schema.overflowProblem else { return }
        throw TenancyRefusal.conflict(.withheld, "table '\(table.fullName)' is withheld: \(problem)")
    }
}

extension StoredRows {
    /// - SeeAlso: `LakeService.served`
    func served(
        _ fullName: String, in environment: String, to account: Account, inRegion region: String?,
        reading mayRead: (String) -> Bool
    ) throws -> LakeEntry {
        guard let entry = try lake.entry(named: fullName, in: environment) else {
            throw TenancyRefusal.notFound("table", name: fullName)
        }
        try requireServed(entry, to: account, inRegion: region, reading: mayRead)
        try entry.requireCommit()
        return entry
    }

    /// Refuses an account without access, and a table that is withheld.
    func requireServed(
        _ entry: LakeEntry, to account: Account, inRegion region: String?, reading mayRead: (String) -> Bool
    ) throws {
        guard try lake.mayRead(entry.topic, account, at: now) else {
            throw TenancyRefusal.forbidden(needs: "access to topic '\(entry.topic.name)'")
        }
        if let reason = try lake.reasonToWithhold(entry, inRegion: region, isForReader: true, reading: mayRead) {
            throw TenancyRefusal.conflict(.withheld, "table '\(entry.table.fullName)' is withheld: \(reason)")
        }
    }

    /// The `LakeName` rows of the topics for which `Lake.mayRead` holds.
    func namesTable(readableBy account: Account) throws -> RowCondition {
        guard !account.isPlatformAdmin else { return .always }
        let (topics, isOwn) = (try topics(grantedTo: account), try belongs(toTenantOf: account))
        return .any([
            .reference("topic", to: OwnedTopic.kind, isOwn), .member("topic", among: topics),
            .reference("currentOf", to: OwnedTopic.kind, isOwn), .member("currentOf", among: topics),
        ])
    }

    /// The `OwnedTopic` rows for which `Lake.mayRead` holds.
    func isTopic(readableBy account: Account) throws -> RowCondition {
        guard !account.isPlatformAdmin else { return .always }
        return .any([try belongs(toTenantOf: account), .id(among: try topics(grantedTo: account))])
    }

    private func topics(grantedTo account: Account) throws -> [String] {
        try readyGrants(heldBy: account).filter { $0.operation == .read }.map {
            OwnedTopic.id($0.environment, $0.topic)
        }
    }
}
