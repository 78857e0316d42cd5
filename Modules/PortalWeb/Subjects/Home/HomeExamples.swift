// SPDX-License-Identifier: Apache-2.0

extension HomeView {
    static let examples = [
        HomeView(
            steps: Steps(hasTeam: false, hasKey: false, topic: nil), toDecide: [], asked: [], teams: []),
        HomeView(
            steps: Steps(hasTeam: true, hasKey: true, topic: "payments.orders"), toDecide: [.example],
            asked: [.example], teams: [Team(team: "payments", summary: "You may look")]),
        HomeView(
            toDecide: [], asked: [], teams: []),
    ]
}
