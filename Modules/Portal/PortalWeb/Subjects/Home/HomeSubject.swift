// SPDX-License-Identifier: Apache-2.0

/// The home page, and the steps from nothing to the first record.
enum HomeSubject {
    static let definition = Subject(
        pages: HomePages.self,
        contents: [FirstSteps.self, ActivityList.self],
        styles: [PackageResources.home_css, PackageResources.first_steps_css])
}

enum HomePath {
    static let start = PagePath("start")
}
