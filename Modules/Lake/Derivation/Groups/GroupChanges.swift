// SPDX-License-Identifier: Apache-2.0

package import Primitives

/// The records that one step of an aggregate writes. A nil value is a tombstone.
package struct GroupChanges: Sendable {
    package typealias Change = (key: SharedBytes, value: SharedBytes?)

    /// For the state topic.
    package var states: [Change] = []
    /// For the output.
    package var rows: [Change] = []

    package init() {}
}
