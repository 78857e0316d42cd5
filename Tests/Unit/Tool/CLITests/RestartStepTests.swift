// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import Testing

struct RestartStepTests {
    private func pod(_ ordinal: Int32, _ state: NodePod.State, isOutdated: Bool = true) -> NodePod {
        NodePod(name: "pod-\(ordinal)", uid: "", role: .broker, ordinal: ordinal, state: state, isOutdated: isOutdated)
    }

    @Test("ready pods restart one at a time, until none is outdated")
    func oneAtATime() {
        let new = pod(2, .ready, isOutdated: false)
        #expect(RestartStep([new, pod(1, .ready), pod(0, .ready)]) == .ask([pod(1, .ready)]))
        #expect(RestartStep([new]) == .finished)
    }

    @Test("no ready pod stops while another is not ready", arguments: [NodePod.State.absent, .down, .unready])
    func waits(state: NodePod.State) {
        let broken = pod(0, state, isOutdated: false)
        #expect(RestartStep([pod(1, .ready), broken]) == .wait([broken]))
        #expect(RestartStep([broken]) == .wait([broken]))
    }

    @Test("a pod that is down gets the new template first, even if others are down too")
    func repairs() {
        #expect(
            RestartStep([pod(2, .ready), pod(1, .down, isOutdated: false), pod(0, .down)]) == .repair(pod(0, .down)))
    }

    @Test("a pod that runs out of sync needs the cluster's consent, and waits for a pod that is being deleted")
    func lagging() {
        #expect(RestartStep([pod(1, .ready), pod(0, .unready)]) == .ask([pod(0, .unready)]))
        let pods = [pod(1, .absent), pod(0, .unready)]
        #expect(RestartStep(pods) == .wait(pods))
    }
}
