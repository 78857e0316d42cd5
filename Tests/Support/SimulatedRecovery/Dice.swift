// SPDX-License-Identifier: Apache-2.0

import Primitives
import SimulatedCluster

/// The choices of one run. Each run has a focus and favours what belongs to it, because a loss needs a particular topic
/// and four or five steps in order, which even odds would bring together too seldom.
struct Dice {
    enum Focus: CaseIterable {
        /// Many takeovers and failbacks.
        case switches
        /// Old records in a tier, and a standby that keeps less.
        case history
        case compaction
        case groups
        case access
        case restores
        /// Other clusters on the same store.
        case strangers
        case folders
        case nothing
    }

    /// Those under which records leave and come back.
    private static let focusesOfErasure: [Focus] = [
        .switches, .switches, .switches, .compaction, .history, .restores, .restores, .folders, .nothing,
    ]

    private let world: World
    let focus: Focus

    init(_ world: World) {
        self.world = world
        // Only several brokers can have folders from different moments.
        let extra: [Focus] = world.options.brokerCount > 1 ? [.folders, .folders, .folders, .folders] : []
        let focuses = world.options.scene == .erasure ? Self.focusesOfErasure : Focus.allCases
        let focus = world.streams.workload.pick(focuses + extra)
        self.focus = focus
        world.tell("the focus is on \(focus), with \(world.options.brokerCount) brokers at each site")
    }

    /// - Parameter favoured: With such a focus the chance is seven in eight.
    func chance(_ count: Int, in total: Int, favoured: Focus...) -> Bool {
        favoured.contains(focus)
            ? world.streams.workload.chance(7, in: 8) : world.streams.workload.chance(count, in: total)
    }

    func pick<Choice>(_ choices: [Choice]) -> Choice { world.streams.workload.pick(choices) }
    func number(in range: ClosedRange<Int>) -> Int { world.streams.workload.number(in: range) }
}
