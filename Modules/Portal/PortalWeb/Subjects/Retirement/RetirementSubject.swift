// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Tenancy

/// Things that no client uses, and the retirement of topics in steps.
enum RetirementSubject {
    static let definition = Subject(
        api: RetirementAPI.self, pages: RetirementPages.self,
        jobs: [.retirementWatch, .retirementSteps, .archiving],
        provisionedRows: [UncheckedArchive.self],
        indexedMembers: ["state", "tenant", "topic"])
}

enum RetirementPath {
    static let idle = PagePath("idle")
    static func idle(of team: String) -> PagePath { PagePath("teams", team, "idle") }
    static func retire(_ topic: String) -> PagePath { PagePath("topics", topic, "retire") }
    static func advance(_ topic: String) -> PagePath { PagePath("topics", topic, "advance") }
    static func keep(_ topic: String) -> PagePath { PagePath("topics", topic, "keep") }
    static func purge(_ topic: String) -> PagePath { PagePath("topics", topic, "purge") }
    static func restore(_ topic: String) -> PagePath { PagePath("topics", topic, "restore") }
}
