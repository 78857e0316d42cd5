// SPDX-License-Identifier: Apache-2.0

public import Metadata
public import Primitives
public import Settings

/// The schedule of the active controller's periodic tasks. It is soft state and restarts with every new controller.
public struct ControllerUpkeep: Sendable {
    public enum MaintenanceTask: Sendable {
        case rebalanceLeaders(RebalanceLeaders)
        case balance(BalanceStep)
        case raiseInternalReplication(RaiseInternalReplication)
    }

    private var lastLeaders: Instant
    private var lastBalance: Instant

    /// - Parameter start: When the controller became active; the first tasks are due one interval later.
    public init(start: Instant) {
        lastLeaders = start
        lastBalance = start
    }

    /// Tasks that are due, which are to be submitted like any other command.
    public mutating func due(on image: MetadataImage, settings: BrokerSettings, at now: Instant) -> [MaintenanceTask] {
        var tasks: [MaintenanceTask] = []
        if now >= leadersDeadline(settings) {
            lastLeaders = now
            if settings[.autoLeaderRebalance] { tasks.append(.rebalanceLeaders(RebalanceLeaders())) }
        }
        if now >= balanceDeadline(settings) {
            lastBalance = now
            tasks.append(.raiseInternalReplication(RaiseInternalReplication()))
            let (evens, brokers) = (settings[.balanceEnabled], image.brokers())
            if brokers.count > 1, evens || brokers.contains(where: \.isDraining) {
                let moveCountMax = settings[.balanceMovesMax]
                tasks.append(.balance(BalanceStep(moveCountMax: moveCountMax, evens: evens)))
            }
        }
        return tasks
    }

    /// When the next task is due.
    public func nextDeadline(settings: BrokerSettings) -> Instant {
        min(leadersDeadline(settings), balanceDeadline(settings))
    }

    private func leadersDeadline(_ settings: BrokerSettings) -> Instant {
        lastLeaders.advanced(byMilliseconds: Int64(settings[.leaderImbalanceCheckIntervalSeconds]) * 1000)
    }

    private func balanceDeadline(_ settings: BrokerSettings) -> Instant {
        lastBalance.advanced(byMilliseconds: Int64(settings[.balanceIntervalMilliseconds]))
    }
}
