// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// Consumer groups: their lag, replay and dead letters.
    static let groups = Subject()
}
