// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import SchemaRegistry
internal import Tenancy

struct SchemaAPI: SubjectAPI {
    let service: SelfService

    var routes: [Route] { topicRoutes + RegistryAPI(service: service).routes }

    @RouteList private var topicRoutes: [Route] {
        let (page, change) = (SchemaPath.page(of: ":topic", ":part"), SchemaPath.change(of: ":topic", ":part"))
        Route(SchemaEndpoints.subject, use: subject)
            .offered(on: page, by: "schema get", "schema list")
        Route(SchemaEndpoints.editRules) { call, rules in
            try await service.schemas.editRules(
                SchemaRulesEdit(
                    level: rules.level, validation: rules.validation, deadLetterTopic: rules.deadLetterTopic),
                for: call.part, of: call.path("topic"), in: call.query(.environment), by: call.account)
            return try await subject(call)
        }
        .offered(on: SchemaPath.rules(of: ":topic", ":part"), by: "schema config")
        Route(SchemaEndpoints.version, use: version)
            .offered(on: page, by: "schema get")
        Route(SchemaEndpoints.diff, use: diff)
            .offered(on: page, by: "schema diff")
        Route(SchemaEndpoints.inferred) { call in
            let schema = try await service.inference.inferredSchema(
                of: call.path("topic"), in: call.query(.environment), for: call.account, from: call.host)
            return OK(SchemaProposal(format: schema.format, schema: schema.text, references: nil, rules: nil))
        }
        .offered(on: change, by: "schema infer")
        Route(SchemaEndpoints.check) { call, proposal in
            let check = try await service.schemas.check(
                definition(of: proposal, call), as: call.part, of: call.path("topic"), in: call.query(.environment),
                by: call.account)
            return OK(CheckBody(check))
        }
        .offered(on: change, by: "schema check")
        Route(SchemaEndpoints.trial, use: trial)
            .offered(
                on: change, SchemaPath.rules(of: ":topic", ":part"),
                gap: "The schema commands talk to the registry, which knows no masks. A pipeline calls this route.")
        Route(SchemaEndpoints.register) { call, proposal in
            let version = try await service.schemas.register(
                definition(of: proposal, call), as: call.part, of: call.path("topic"), in: call.query(.environment),
                by: call.account)
            return Created(VersionItem(version))
        }
        .offered(on: change, by: "schema register")
    }

    private func subject(_ call: Call) async throws -> OK<SubjectBody> {
        let view = try await service.topics.topic(call.path("topic"), in: call.query(.environment), for: call.account)
        let registry = try service.schemas.registry(of: view.topic, for: call.account)
        let subject = try await registry.subject(call.part, of: view.topic.name, recent: call.page().count)
        return OK(SubjectBody(subject, settings: view.live?.settings))
    }

    private func version(_ call: Call) async throws -> OK<VersionBody> {
        let text = try call.path("version")
        guard let number = SchemaVersion.number(text) else { throw TenancyRefusal.notFound("version", name: text) }
        return OK(VersionBody(withRules: try await fetch(number, call)))
    }

    private func diff(_ call: Call) async throws -> OK<DiffBody> {
        let new = try await fetch(call.version(.newerVersion) ?? SchemaVersion.latest, call)
        let (registry, topic) = try await registry(call)
        let numbers = try await registry.subject(call.part, of: topic, recent: 0).numbers
        var old: SchemaVersion?
        if let number = try call.version(.olderVersion) ?? numbers.last(where: { $0 < new.number }) {
            old = try await fetch(number, call)
        }
        let diff = try await SchemaDiff.between(old?.definition, new.definition)
        return OK(DiffBody(from: old?.number, to: new.number, diff: diff.hunkText))
    }

    private func trial(_ call: Call, _ wish: TrialWish) async throws -> OK<TrialBody> {
        let (topic, environment) = (try call.path("topic"), call.query(.environment))
        var change = TrialService.Change.validation(
            SchemaRulesEdit(level: nil, validation: wish.validation, deadLetterTopic: nil))
        if wish.schema != nil || wish.rules != nil {
            let proposal = try await service.schemas.proposal(
                wish.schema.map { SchemaDefinition(wish.format, sent: $0, wish.references) }, rules: wish.rules,
                as: call.part, of: topic, in: environment, by: call.account)
            guard wish.validation == nil else {
                throw TenancyRefusal.invalid(
                    field: "validation", "needs a trial of its own, without a schema or rules", validValue: "")
            }
            change = .schema(proposal)
        }
        return OK(
            try await service.trials.trial(
                of: change, to: call.part, of: topic, in: environment, since: wish.from, atMost: wish.limit,
                by: call.account, from: call.host))
    }

    private func definition(of proposal: SchemaProposal, _ call: Call) async throws -> SchemaDefinition {
        try await service.schemas.proposal(
            SchemaDefinition(proposal.format, sent: proposal.schema, proposal.references), rules: proposal.rules,
            as: call.part, of: call.path("topic"), in: call.query(.environment), by: call.account)
    }

    private func registry(_ call: Call) async throws -> (registry: VisibleRegistry, topic: String) {
        let topic = try await service.topics.entry(
            of: call.path("topic"), in: call.query(.environment), for: call.account
        )
        .topic
        return (try service.schemas.registry(of: topic, for: call.account), topic.name)
    }

    private func fetch(_ number: Int32, _ call: Call) async throws -> SchemaVersion {
        let (registry, topic) = try await registry(call)
        return try await registry.version(VersionKey(call.part.subject(of: topic), number))
    }
}

extension Call {
    fileprivate var part: RecordPart { get throws { try RecordPart(path: path("part")) } }

    fileprivate func version(_ parameter: Parameter) throws -> Int32? {
        try query(parameter).map { text in
            guard let number = SchemaVersion.number(text) else {
                throw Problem(field: parameter.name, "has to be the number of a version, or 'latest'", validValue: "1")
            }
            return number
        }
    }
}
