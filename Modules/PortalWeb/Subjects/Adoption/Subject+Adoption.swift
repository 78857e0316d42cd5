// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// How far the organisation and each team have come.
    static let adoption = Subject()
}

extension PagePath {
    static let adoption = PagePath("adoption")
}
