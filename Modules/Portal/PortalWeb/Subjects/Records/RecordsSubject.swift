// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// The records of a topic: browsing, searching, sending and copying.
enum RecordsSubject {
    static let definition = Subject(
        api: RecordAPI.self, pages: RecordPages.self,
        contents: [RecordsView.self, RecordSummary.self, RecordTable.self, RecordPanel.self],
        styles: [PackageResources.records_css],
        scripts: [PackageResources.records_js], jobs: [GrantReadJobs.saving, GrantReadJobs.upkeep],
        indexedMembers: ["expiresAt"])
}

package enum RecordPath {
    static func list(of topic: String) -> PagePath { PagePath("topics", topic, "records") }
    static func new(in topic: String) -> PagePath { PagePath("topics", topic, "records", "new") }
    static func download(of topic: String) -> PagePath { PagePath("topics", topic, "records", "download") }
    static func copy(of topic: String) -> PagePath { PagePath("topics", topic, "records", "copy") }
    static func trace(of topic: String) -> PagePath { PagePath("topics", topic, "records", "trace") }
    static func edit(of topic: String, _ partition: String, _ offset: String) -> PagePath {
        PagePath("topics", topic, "records", partition, offset, "edit")
    }
    package static func page(of topic: String, _ partition: String, _ offset: String) -> PagePath {
        PagePath("topics", topic, "records", partition, offset)
    }
}
