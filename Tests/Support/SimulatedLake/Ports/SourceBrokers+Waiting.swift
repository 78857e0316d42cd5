// SPDX-License-Identifier: Apache-2.0

import LakeWorker
import MyelinClient
import Primitives

extension SourceBrokers {
    /// Simulated fetches hold up no others, so it repeats them.
    func awaitBatch(after positions: [TopicPartition: ReadPosition], in topic: TopicID) async {
        let ordered = positions.sorted { $0.key < $1.key }.map { ($0, $1) }
        while !Task.isCancelled {
            let answers = await continuations(of: ordered, in: topic, byteCountMax: ordered.count)
            for (partition, position) in ordered {
                guard case .batches(_, position)? = answers[partition] else { return }
            }
        }
    }
}
