// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// Ways that work here, each with its resources and a project.
    static let patterns = Subject()
}

extension PagePath {
    static let patterns = PagePath("patterns")
}
