// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// One search over all that a person may see.
    static let search = Subject()
}
