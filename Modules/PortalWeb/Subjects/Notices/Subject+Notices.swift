// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// What people should know, and its delivery.
    static let notices = Subject()
}
