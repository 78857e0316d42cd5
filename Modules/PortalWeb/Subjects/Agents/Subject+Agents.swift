// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// The Model Context Protocol.
    static let agents = Subject()
}
