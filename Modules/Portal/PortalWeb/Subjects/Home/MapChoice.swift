// SPDX-License-Identifier: Apache-2.0

/// What the address of Home asks the map to show: `?view=teams&domain=Sales`, or `?team=payments`.
package struct MapChoice: Sendable {
    package enum View: String, Sendable { case resources, teams, table }

    /// What is unfolded. An empty name stands for the resources without a team, or the teams without a domain.
    package enum Focus: Hashable, Sendable {
        case team(String)
        case domain(String)
    }

    /// How an address writes an empty name.
    private static let none = "-"

    /// Nil leaves the choice to the map.
    package var view: View?
    package var focus: Focus?
    /// Nil for the first environment.
    var environment: String?
    /// The period of the figures above the map. The map's links keep it.
    var period: String?

    package init(view: View? = nil, focus: Focus? = nil) {
        self.view = view
        self.focus = focus
    }

    init(_ query: FormValues) {
        func name(_ parameter: String) -> String? { query.filled(parameter).map { $0 == Self.none ? "" : $0 } }
        view = View(rawValue: query["view"])
        focus = name("team").map(Focus.team) ?? name("domain").map(Focus.domain)
        environment = query.filled("environment")
        period = query.filled("period")
    }

    var path: PagePath { path(view, of: focus) }

    func path(_ view: View?, of focus: Focus?) -> PagePath {
        let path = inEnvironment(.home).with("period", period).with("view", view?.rawValue)
        return switch focus {
        case nil: path
        case .team(let name): path.with("team", name.isEmpty ? Self.none : name)
        case .domain(let name): path.with("domain", name.isEmpty ? Self.none : name)
        }
    }

    func inEnvironment(_ path: PagePath) -> PagePath { path.with("environment", environment) }
}

extension MapChoice.Focus {
    var isTeam: Bool { if case .team = self { true } else { false } }

    var label: String {
        switch self {
        case .team(let name): name.isEmpty ? "No team" : name
        case .domain(let name): name.isEmpty ? "No domain" : name
        }
    }
}
