// SPDX-License-Identifier: Apache-2.0

internal import Dispatch
internal import RecordPrivacy
internal import SchemaRegistry
internal import Transport

/// Takes the steps of one shard's masked reads on another thread. A node without threads has none.
final class MaskingThread: @unchecked Sendable {
    // Proof of @unchecked: `masker` is touched on `queue` only; the rest is constant.
    private let home: Int
    private let shards: ShardSet
    private let queue = DispatchQueue(label: "myelin.masking")
    private lazy var masker = RecordMasker()

    init(for home: Int, of shards: ShardSet) { (self.home, self.shards) = (home, shards) }

    /// - Parameter done: Called on the shard, with the nanoseconds that the step took.
    func step(_ pass: MaskingPass, then done: @escaping (MaskingPass.Step, Int64) -> Void) {
        let done = LoopConfined(done, home: home)
        queue.async { [self] in
            let start = DispatchTime.now().uptimeNanoseconds
            let step = pass.step(with: masker)
            let nanoseconds = Int64(DispatchTime.now().uptimeNanoseconds - start)
            shards.loops[home].execute { [self] in done.value(on: shards[home])(step, nanoseconds) }
        }
    }

    /// - Parameter done: Called on the shard; with nil if the registry's own deadline has passed.
    func latestImage(of registry: any SchemaRegistryPort, then done: @escaping (RegistryImage?) -> Void) {
        let done = LoopConfined(done, home: home)
        Task { [home, shards] in
            let image = try? await registry.latestImage()
            shards.loops[home].execute { done.value(on: shards[home])(image) }
        }
    }
}
