// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// The records of a topic: browsing, searching and sending.
    static let records = Subject()
}
