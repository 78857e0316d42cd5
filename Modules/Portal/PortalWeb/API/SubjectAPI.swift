// SPDX-License-Identifier: Apache-2.0

internal import PortalService

/// The routes of one subject under `/api/v1`.
protocol SubjectAPI: Sendable {
    init(service: SelfService)
    var routes: [Route] { get }
}
