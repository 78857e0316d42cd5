// SPDX-License-Identifier: Apache-2.0

extension Subject {
    /// The home page, and the steps from nothing to the first event.
    static let home = Subject(
        pages: \.homePages,
        contents: [HomeView.self])
}

extension PagePath {
    static let start = PagePath("start")
}
