// SPDX-License-Identifier: Apache-2.0

internal import PortalService
internal import Transport

extension Subject {
    /// Consumer groups: their lag, replay and dead letters.
    static let groups = Subject(jobs: [.groups])
}

extension PagePath {
    /// - Parameter name: Any text, since clients choose the names of their groups; `":group"` for a route.
    static func group(_ name: String) -> PagePath { PagePath("groups", step(name)) }
    static func replay(of group: String) -> PagePath { PagePath("groups", step(group), "replay") }

    private static func step(_ name: String) -> String { name == ":group" ? name : name.formEncoded }
}
