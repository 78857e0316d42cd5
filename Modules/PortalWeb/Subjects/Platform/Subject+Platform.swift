// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// The clusters' health, and what platform administrators decide for all teams.
    static let platform = Subject()
}
