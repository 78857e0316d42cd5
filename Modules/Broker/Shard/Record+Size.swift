// SPDX-License-Identifier: Apache-2.0

internal import Primitives
package import RecordBatch

extension Record {
    /// Its size in a batch, with the most that its lengths and deltas can take.
    package var encodedByteCountMax: Int {
        let content = (key?.count ?? 0) + (value?.count ?? 0)
        return headers.reduce(content + 32) { $0 + $1.key.count + ($1.value?.count ?? 0) + 10 }
    }
}
