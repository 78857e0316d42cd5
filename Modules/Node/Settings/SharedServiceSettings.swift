// SPDX-License-Identifier: Apache-2.0

/// The settings of portals and lake workers that brokers read too. The module `ServiceSettings` has the others.
let sharedServiceSettings: [BrokerSetting] = [.lakeURL, .sqlSandbox]

extension BrokerSetting {
    public static let lakeURL = BrokerKey<String?>(
        "myelin.lake.url", .string, default: nil, .nonEmpty,
        meaning: "Place of the Iceberg tables, the same on every portal and lake worker: s3://BUCKET/PREFIX or "
            + "file:///FOLDER. The other myelin.store settings apply to it. Not set: a standalone node uses a folder "
            + "inside its data folder, and a cluster has no tables.")
    public static let sqlSandbox = BrokerKey<String>(
        "myelin.sql.sandbox", .string, default: "required", .oneOf(["best-effort", "required"]),
        meaning: "What a portal or lake worker does if Landlock or seccomp is unavailable. required: it refuses SQL "
            + "queries. best-effort: it runs them without that layer, which is the default of a standalone node whose "
            + "portal only its own machine reaches.")
}

extension BrokerSettings {
    /// Whether a portal refuses tenants' SQL while a layer of the sandbox is missing.
    public var requiresSQLSandbox: Bool { self[.sqlSandbox] == "required" }
}
