// SPDX-License-Identifier: Apache-2.0

extension Sequence {
    /// The first element with each key.
    ///
    /// For what a request names: who names one thing a million times gets one answer, or a small request could ask for more
    /// than memory holds.
    func uniqued<Key: Hashable>(on key: (Element) -> Key) -> [Element] {
        var seen: Set<Key> = []
        return filter { seen.insert(key($0)).inserted }
    }
}
