// SPDX-License-Identifier: Apache-2.0

/// The pod of one ordinal of a StatefulSet of brokers or controllers.
package struct NodePod: Equatable, Sendable {
    package enum Role: String, Sendable {
        case controller, broker
    }

    package enum State: String, Sendable {
        /// It is being deleted, or has not been created again.
        case absent = "is being replaced"
        /// It is pending, or its process has not started or keeps crashing.
        case down = "does not run"
        /// Its process runs and may serve clients.
        case unready = "is not in sync"
        case ready = "is ready"
    }

    let name: String
    let uid: String
    let role: Role
    /// Also its `node.id`.
    let ordinal: Int32
    let state: State
    /// Whether it was made from an earlier template than the StatefulSet has now.
    let isOutdated: Bool

    package init(name: String, uid: String, role: Role, ordinal: Int32, state: State, isOutdated: Bool) {
        self.name = name
        self.uid = uid
        self.role = role
        self.ordinal = ordinal
        self.state = state
        self.isOutdated = isOutdated
    }
}

/// What a rolling restart does next. It is decided again after every pod, because another may have failed meanwhile.
package enum RestartStep: Equatable, Sendable {
    /// Replace a pod that serves nobody. The new template may be what repairs it.
    case repair(NodePod)
    /// Replace the first of these running pods that the cluster allows to stop.
    case ask([NodePod])
    /// Stop no pod, because these are not ready.
    case wait([NodePod])
    case finished

    /// - Parameter pods: In the order in which they are to restart.
    package init(_ pods: [NodePod]) {
        let outdated = pods.filter(\.isOutdated)
        let unwell = pods.filter { $0.state != .ready }
        let lagging = outdated.filter { $0.state == .unready }
        if let pod = outdated.first(where: { $0.state == .down }) {
            self = .repair(pod)
        } else if !lagging.isEmpty, !pods.contains(where: { $0.state == .absent }) {
            // While a pod is being deleted, the cluster may still count it as in sync.
            self = .ask(lagging)
        } else if !unwell.isEmpty {
            self = .wait(unwell)
        } else {
            self = outdated.first.map { .ask([$0]) } ?? .finished
        }
    }
}
