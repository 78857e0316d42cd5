// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// The Iceberg tables of topics. `IcebergCatalog` serves them to other programs.
enum LakeSubject {
    static let definition = Subject(
        api: LakeAPI.self, pages: LakePages.self, jobs: [.tableNotices, .tableHealth, .tableUseExpiry],
        indexedMembers: ["createdAt", "currentOf", "state", "tenant", "topic", "worker"])
}

enum LakePath {
    static func table(of topic: String) -> PagePath { PagePath("topics", topic, "table") }
    static func table(of topic: String, _ step: String) -> PagePath { PagePath("topics", topic, "table", step) }
    static func tables(of product: String) -> PagePath { PagePath("products", product, "table") }
    static func deleteTables(of product: String) -> PagePath { PagePath("products", product, "table", "delete") }
}
