// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// The programs of tenants, and their keys.
enum ApplicationsSubject {
    static let definition = Subject(
        api: ApplicationAPI.self, pages: ApplicationPages.self,
        contents: [KeyView.self, ProgramView.self],
        templates: [Template("snippets", PackageResources.snippets_mustache)] + Snippets.templates,
        styles: [PackageResources.applications_css],
        provisionedRows: [ClientApplication.self, WorkerTopic.self],
        indexedMembers: ["createdBy", "keyedBy", "olderKeyBy", "state", "tenant"],
        searchedMembers: [ClientApplication.kind: ["name", "tenant"]])
}

package enum ApplicationPath {
    package static let list = PagePath("applications")
    package static let new = PagePath("applications", "new")
    package static let newSender = PagePath("applications", "new-sender")
    package static func secret(of application: String) -> PagePath { PagePath("applications", application, "secret") }
    package static func page(_ application: String) -> PagePath { PagePath("applications", application) }
    package static func rotateKey(of application: String) -> PagePath { PagePath("applications", application, "key") }
    package static func addKey(to application: String) -> PagePath { PagePath("applications", application, "keys") }
    package static func endKey(_ key: String, of application: String) -> PagePath {
        PagePath("applications", application, "keys", key, "end")
    }
    package static func program(of application: String) -> PagePath { PagePath("applications", application, "program") }
    package static func revokeKey(of application: String) -> PagePath {
        PagePath("applications", application, "revoke")
    }
    package static func delete(_ application: String) -> PagePath { PagePath("applications", application, "delete") }
}
