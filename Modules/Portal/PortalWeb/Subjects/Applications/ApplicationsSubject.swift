// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// The programs of tenants, and their keys.
enum ApplicationsSubject {
    static let definition = Subject(
        api: ApplicationAPI.self, pages: ApplicationPages.self,
        contents: [KeyView.self, ProgramView.self],
        templates: [Template("snippets", PackageResources.snippets_mustache)] + Snippets.templates,
        provisionedRows: [ClientApplication.self, WorkerTopic.self],
        indexedMembers: ["createdBy", "keyedBy", "olderKeyBy", "state", "tenant"],
        searchedMembers: [ClientApplication.kind: ["name", "tenant"]])
}

enum ApplicationPath {
    static let list = PagePath("applications")
    static let new = PagePath("applications", "new")
    static let newSender = PagePath("applications", "new-sender")
    static func secret(of application: String) -> PagePath { PagePath("applications", application, "secret") }
    static func page(_ application: String) -> PagePath { PagePath("applications", application) }
    static func rotateKey(of application: String) -> PagePath { PagePath("applications", application, "key") }
    static func addKey(to application: String) -> PagePath { PagePath("applications", application, "keys") }
    static func endKey(_ key: String, of application: String) -> PagePath {
        PagePath("applications", application, "keys", key, "end")
    }
    static func program(of application: String) -> PagePath { PagePath("applications", application, "program") }
    static func revokeKey(of application: String) -> PagePath { PagePath("applications", application, "revoke") }
    static func delete(_ application: String) -> PagePath { PagePath("applications", application, "delete") }
}
