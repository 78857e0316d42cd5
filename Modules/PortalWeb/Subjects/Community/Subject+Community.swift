// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// Posts, replies and following.
    static let community = Subject()
}

extension PagePath {
    static let community = PagePath("community")
}
