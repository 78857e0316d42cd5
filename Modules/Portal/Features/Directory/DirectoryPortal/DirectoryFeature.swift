// SPDX-License-Identifier: Apache-2.0

internal import DirectoryModel
internal import PortalService
package import PortalWeb

extension Feature {
    /// Accounts and groups that the company's directory provisions by SCIM 2.0.
    package static let directory = Feature(
        rules: DirectoryRules(), services: DirectoryServices.self, subjects: [subject])

    private static var subject: Subject {
        var subject = Subject(
            pages: DirectoryPages.self, jobs: [DirectoryJobs.groupUpdates, DirectoryJobs.watch],
            indexedMembers: ["account", "address", "alias", "displayKey", "externalID", "group", "nameKey", "user"],
            menu: [MenuEntry(.directory, after: .accounts)])
        subject.standardAPIs = [SCIMServer.self]
        return subject
    }
}
