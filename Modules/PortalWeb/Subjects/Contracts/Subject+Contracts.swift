// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// A product's contract as ODCS and AsyncAPI.
    static let contracts = Subject()
}
