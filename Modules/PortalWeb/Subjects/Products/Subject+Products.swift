// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// Topics that a team offers to others under one accountable person.
    static let products = Subject()
}

extension PagePath {
    static let products = PagePath("products")
}
