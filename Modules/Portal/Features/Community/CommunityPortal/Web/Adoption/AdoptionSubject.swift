// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import PortalService
internal import PortalWeb
internal import Tenancy

/// How far the organisation and each team have come.
enum AdoptionSubject {
    static let definition = Subject(
        api: AdoptionAPI.self, pages: AdoptionPages.self,
        contents: [StageLadder.self, ReadinessGrid.self, MonthCharts.self],
        styles: [PackageResources.adoption_css],
        jobs: [.adoption, .adoptionSettings],
        indexedMembers: ["account", "createdAt", "endedAt", "pattern", "state"],
        after: SearchSubject.definition, menu: [MenuEntry(.adoption, after: .costs)])
}

extension PageView.Place {
    static let adoption = Self(
        "Adoption", AdoptionPath.page,
        once: [.row(Goal.self), .row(UseCase.self)], foundAs: "Adoption (goals)",
        "See how widely the company uses streaming, and which teams build on each other.")
}

enum AdoptionPath {
    static let page = PagePath("adoption")
    static func figure(_ name: String) -> PagePath { PagePath("adoption", "figures", name) }
    static func figure(_ figure: AdoptionFigure) -> PagePath { Self.figure(figure.rawValue) }
    static func goal(_ figure: String) -> PagePath { PagePath("adoption", "figures", figure, "goal") }
    static func removeGoal(_ figure: String) -> PagePath { PagePath("adoption", "figures", figure, "remove-goal") }
    static func check(_ name: String) -> PagePath { PagePath("adoption", "checks", name) }
}
