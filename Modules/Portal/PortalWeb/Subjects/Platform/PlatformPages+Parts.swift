// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService

extension PlatformPages {
    /// A link to the page in each environment, with the state of its cluster; nil if there is only one.
    func environmentChoice(_ visit: Visit) throws -> Tiles? {
        guard service.environments.count > 1 else { return nil }
        let shown = try service.environment(visit.environment).name
        return Tiles(
            service.platform.health.map { health in
                Fact(
                    fact: health.environment == shown ? "Shown below" : "Environment", figure: health.environment,
                    meaning: health.state.rawValue, isWarning: health.state != .healthy,
                    detailsHref: href(visit.path, in: health.environment))
            })
    }

    /// The part of a page that shows a survey. While that is running or the cluster is away, the part says so and
    /// refreshes itself.
    ///
    /// - Parameters:
    ///   - seconds: How often the part refreshes itself once it has a result; nil for never.
    ///   - show: Returns nil while the survey is running.
    func survey(
        _ id: String, _ visit: Visit, everySeconds seconds: Int? = nil, _ show: () async throws -> (any PageContent)?
    ) async throws -> Refreshing {
        var waiting = Callout("The portal is still looking. This takes a moment in a large cluster.")
        do {
            if let part = try await show() {
                return Refreshing(id: id, from: seconds == nil ? nil : visit.address, everySeconds: seconds ?? 0, part)
            }
        } catch {
            guard let problem = Problem(error)?.details, problem.status == 503 else { throw error }
            waiting = Callout(Words.sentence(problem.detail), .warning)
        }
        return Refreshing(id: id, from: visit.address, everySeconds: 3, waiting)
    }
}

extension PagePath {
    /// The address in the environment that the request names.
    package func inEnvironment(of visit: Visit) -> PagePath { with("environment", visit.environment) }
}

extension Visit {
    /// The path with the query.
    var address: PagePath { query.filledFields.reduce(path) { $0.with($1.name, $1.value) } }
}
