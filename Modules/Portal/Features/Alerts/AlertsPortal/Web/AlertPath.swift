// SPDX-License-Identifier: Apache-2.0

internal import AlertsModel
internal import PortalWeb

enum AlertPath {
    static let list = PagePath("alerts")
    static let new = PagePath("alerts", "new")
    static func page(_ name: String, of team: String) -> PagePath { PagePath("teams", team, "alerts", name) }
    static func delete(_ name: String, of team: String) -> PagePath {
        PagePath("teams", team, "alerts", name, "delete")
    }

    /// The page on which one acts on an alert.
    static func target(_ name: String, of measure: AlertMeasure) -> PagePath {
        switch measure {
        case .lag, .lagRecords: GroupPath.page(name)
        case .silence: TopicPath.page(name)
        case .refusals: ApplicationPath.page(name)
        case .deadLetters: GroupPath.deadLetters(in: name)
        }
    }
}

extension PageView.Place {
    static let alerts = Self(
        "Alerts", AlertPath.list, once: [.row(AlertRule.self)],
        foundAs: "Alerts (lag, silence, refusals, dead letters)",
        "Tell a team when a measure stays above a threshold.")
}
