// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import ReviewsModel

struct ReviewAPI: SubjectAPI {
    let service: SelfService

    @RouteList var routes: [Route] {
        Route(ReviewEndpoints.start) { call, body in
            Accepted(try await service.reviews.start(dueAt: body.due?.timestamp, by: call.account))
        }
        .offered(on: ReviewPath.new, by: "review start")
        Route(ReviewEndpoints.reviews) { call in
            let (start, count) = try call.page()
            return OK(List(try await service.reviews.list(from: start, atMost: count, for: call.account)) { $0 })
        }
        .offered(on: ReviewPath.latest, by: "review list")
        Route(ReviewEndpoints.review) { OK(try await service.reviews.review($0.path("review"), for: $0.account)) }
            .offered(on: ReviewPath.page(":review"), by: "review describe")
        Route(ReviewEndpoints.teams) { call in
            let teams = try await service.reviews.teams(of: call.path("review"), for: call.account)
            return OK(List(try call.page(of: teams)) { ReviewTeamView(tenant: $0.owner, counts: $0.counts) })
        }
        .offered(on: ReviewPath.page(":review"), by: "review progress")
        Route(ReviewEndpoints.items) { call in
            let (start, count) = try call.page()
            let page = try await service.reviews.items(
                of: call.path("review"), owner: call.query(.tenant)?.lowercased(),
                status: call.choice(ReviewEntry.Status.self, .reviewStatus), from: start, atMost: count,
                for: call.account)
            return OK(List(page) { $0 })
        }
        .offered(on: ReviewPath.team(":review", ":team"), by: "review items")
        Route(ReviewEndpoints.decide) { call, body in
            OK(try await service.reviewDecisions.decide(body, in: call.path("review"), by: call.account))
        }
        .offered(
            on: ReviewPath.decide(":review", ":team", .keep), ReviewPath.decide(":review", ":team", .revoke),
            by: "review keep", "review revoke")
        Route(ReviewEndpoints.close) { Accepted(try await service.reviews.close($0.path("review"), by: $0.account)) }
            .offered(on: ReviewPath.close(":review"), by: "review close")
        Route(ReviewEndpoints.report, use: report)
            .offered(on: ReviewPath.page(":review"), by: "review report")
    }

    private func report(_ call: Call) async throws -> Either<JSONFile, CSVFile> {
        let format = try call.choice(ReportFormat.self, .reportFormat) ?? .json
        let (review, text) = try await service.reviews.report(of: call.path("review"), as: format, for: call.account)
        let name = "access-review-\(review).\(format.rawValue)"
        return format == .json ? .first(JSONFile(name: name, text: text)) : .second(CSVFile(name: name, text: text))
    }
}
