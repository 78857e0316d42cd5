// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Text

/// The card with the controllers and their quorum.
struct ControllerList: PageContent {
    static let template = Template("controllers", PackageResources.controllers_mustache)
    static let examples = [ControllerList([.example])]

    struct Controller: Sendable {
        let id: Int
        let role: Tag
        let facts: String
    }

    let quorum: String
    let controllers: [Controller]

    init(_ views: [ControllerView]) {
        let voters = views.filter(\.isVoter)
        let heardCount = voters.count { $0.state == .active || $0.state == .following }
        let epoch = views.compactMap(\.epoch).first
        quorum = epoch.map { "Quorum \(heardCount) of \(voters.count) · epoch \($0)" } ?? "None is known to be active"
        controllers = views.map { view in
            let role =
                switch view.state {
                case .active: Tag("Active", .good)
                case .following: Tag(view.isVoter ? "Follower" : "Observer")
                case .silent: Tag("No answer", .bad)
                case .unknown: Tag("Unknown", .warning)
                }
            let facts: [String?] = [
                view.unfitReason.map { "unfit: \($0.replacing("_", with: " "))" },
                view.address.isEmpty ? "inside the broker" : view.address,
                view.state == .active ? nil : view.lag.map { "lag \(Wording.grouped($0))" },
            ]
            return Controller(id: view.id, role: role, facts: facts.compactMap(\.self).joined(separator: " · "))
        }
    }
}
