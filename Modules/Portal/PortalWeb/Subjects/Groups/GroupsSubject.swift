// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Transport

/// Consumer groups: their lag, replay and dead letters.
enum GroupsSubject {
    static let definition = Subject(
        api: GroupAPI.self, pages: GroupPages.self,
        jobs: [.groups, .resendings],
        indexedMembers: ["expiresAt", "tenant", "topic", "type"])
}

package enum GroupPath {
    static let list = PagePath("groups")
    /// - Parameter name: Any text, since clients choose the names of their groups; `":group"` for a route.
    package static func page(_ name: String) -> PagePath { PagePath("groups", step(name)) }
    static func replay(of group: String) -> PagePath { PagePath("groups", step(group), "replay") }
    static func deadLetter(of group: String) -> PagePath { PagePath("groups", step(group), "dead-letter") }
    static func delete(_ name: String) -> PagePath { PagePath("groups", step(name), "delete") }
    static func consumers(of topic: String) -> PagePath { PagePath("topics", topic, "groups") }
    package static func deadLetters(in topic: String) -> PagePath { PagePath("topics", topic, "dead-letters") }

    private static func step(_ name: String) -> String { name == ":group" ? name : name.formEncoded }
}

extension Visit {
    /// The name of the group in the address.
    func groupName() throws -> String {
        let step = try part("group")
        return step.percentDecoded ?? step
    }
}
