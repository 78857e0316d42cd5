// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// Questions in SQL about topics.
enum SQLSubject {
    static let definition = Subject(
        api: SQLAPI.self, pages: SQLPages.self,
        contents: [QueryPage.self, QueryControls.self, TableTree.self, ColumnList.self, QueryResultView.self],
        templates: [Template("query-actions", PackageResources.query_actions_mustache)],
        styles: [PackageResources.sql_css], scripts: [PackageResources.sql_editor_js, PackageResources.sql_js],
        jobs: [.tableCache, .sqlSessions, .sqlErasures, QueryMeterJobs.saving])
}

package enum SQLPath {
    package static let page = PagePath("sql")
    package static let columns = PagePath("sql", "columns")
}
