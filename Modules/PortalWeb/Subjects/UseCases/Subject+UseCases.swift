// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// The business reasons for streaming, with hoped value and observed cost.
    static let useCases = Subject()
}

extension PagePath {
    static let useCases = PagePath("use-cases")
}
