// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// Queries that keep running, and write their rows to a topic.
enum DerivedSubject {
    static let definition = Subject(
        api: DerivedAPI.self, pages: DerivedPages.self, jobs: DerivedJobs.all,
        indexedMembers: ["environment", "phase", "tenant", "topic"])
}

enum DerivedPath {
    static let list = PagePath("derived-topics")
    static let new = PagePath("derived-topics", "new")
    static func page(_ name: String, of team: String) -> PagePath { PagePath("teams", team, "derived-topics", name) }

    /// A page or form below a derived topic's page. Without a name, it is the address of the route.
    static func step(_ step: String, of name: String = ":derived", in team: String = ":team") -> PagePath {
        PagePath("teams", team, "derived-topics", name, step)
    }
}
