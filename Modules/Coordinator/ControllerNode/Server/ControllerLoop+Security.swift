// SPDX-License-Identifier: Apache-2.0

internal import ClusterSecurity
internal import Consensus
internal import Metadata
internal import NodeRuntime
internal import Primitives
internal import Transport

extension ControllerLoop {
    /// A controller that catches up may pass a floor that was lowered later, so it stops only if the floor stays.
    private static let confirmationMilliseconds: Int64 = 1_000

    /// Keeps `memory` up to date. Call it on the loop.
    ///
    /// - Parameter refused: Called if the cluster requires a safeguard that this controller lacks, which a controller
    ///   with a new data folder learns only from the metadata.
    func keep(_ memory: SecurityMemory, refused: @escaping @Sendable (any Error) -> Void) {
        var isConfirming = false
        let follow = { [unowned self, opened = controller.logEndOffset] in
            // After a start, the image is as old as the snapshot until the log has been replayed.
            let known = max(controller.core.commit, min(opened, controller.logEndOffset))
            let isCurrent = controller.leader != nil && controller.nextOffset >= known
            memory.follow(controller.image.security, isCurrent: isCurrent)
            guard !isConfirming, isCurrent, memory.refusal(by: controller.image.security) != nil else { return }
            isConfirming = true
            loop.schedule(afterMilliseconds: Self.confirmationMilliseconds) { [weak self] in
                isConfirming = false
                guard let self, isServing, let refusal = memory.refusal(by: controller.image.security) else { return }
                refused(refusal)
            }
        }
        controller.observe(follow)
        follow()
    }
}
