// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService

struct CompletenessAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] {
        [
            Route(CompletenessEndpoints.completeness, use: completeness)
                .offered(on: CompletenessPath.page(of: ":topic"), by: "completeness"),
            Route(CompletenessEndpoints.pipeline, use: pipeline)
                .offered(on: CompletenessPath.pipeline, by: "completeness"),
            Route(CompletenessEndpoints.objectives, use: objectives)
                .offered(on: CompletenessPath.page(of: ":topic"), by: "objective show"),
            Route(CompletenessEndpoints.setObjectives, use: setObjectives)
                .offered(on: CompletenessPath.objectives(of: ":topic"), by: "objective set"),
        ]
    }

    private func completeness(_ call: Call) async throws -> OK<TopicCompleteness> {
        let audit = try await service.completeness.audit(
            of: call.path("topic"), in: call.query(.environment), from: call.time(.periodStart),
            to: call.time(.periodEnd), for: call.account)
        return OK(TopicCompleteness(audit))
    }

    private func pipeline(_ call: Call) async throws -> OK<PipelineCompleteness> {
        let audit = try await service.completeness.audit(
            ofPipeline: call.query(.pipeline) ?? "", in: call.query(.environment), from: call.time(.periodStart),
            to: call.time(.periodEnd), for: call.account)
        return OK(PipelineCompleteness(audit))
    }

    private func objectives(_ call: Call) async throws -> OK<ObjectivesStatus> {
        let row = try await service.completeness.objectives(
            of: call.path("topic"), in: call.query(.environment), for: call.account)
        return OK(ObjectivesStatus(row))
    }

    private func setObjectives(_ call: Call, _ new: NewObjectives) async throws -> OK<ObjectivesStatus> {
        let row = try await service.completeness.setObjectives(
            of: call.path("topic"), in: call.query(.environment), completeness: new.completeness?.target(),
            freshness: new.freshness?.target(), by: call.account)
        return OK(ObjectivesStatus(row))
    }
}
