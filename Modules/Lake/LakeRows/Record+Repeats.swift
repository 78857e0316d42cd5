// SPDX-License-Identifier: Apache-2.0

package import Primitives
package import RecordBatch

extension Record {
    /// The portal gives it to a dead letter that it sends again, if the topic has had that record before.
    package static let repeatHeader = SharedBytes("myelin.resent.duplicate")

    /// Whether it repeats an earlier record of its topic. Tables and queries count only the earlier one.
    package var isRepeat: Bool { headers.contains { $0.key == Self.repeatHeader } }
}
