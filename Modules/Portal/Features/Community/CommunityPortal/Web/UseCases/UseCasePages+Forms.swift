// SPDX-License-Identifier: Apache-2.0

internal import CommunityModel
internal import Ledger
internal import PortalService
internal import PortalWeb
internal import Tenancy

extension UseCasePages {
    var useCaseForms: [PageRoute] {
        [
            .get(UseCasePath.new) { try await newUseCase($0, isSent: false) },
            .post(UseCasePath.new) { try await newUseCase($0, isSent: !$0.isPreview) },
            .get(UseCasePath.edit(":name"), showUseCaseForm),
            .post(UseCasePath.edit(":name"), updateUseCase),
            .post(UseCasePath.delete(":name")) { visit in
                try await service.useCases.delete(visit.part("name"), by: visit.account)
                return .seeOther(UseCasePath.list, .deleted)
            },
        ]
    }

    private func newUseCase(_ visit: Visit, isSent: Bool) async throws -> PageAnswer {
        let teams = try await service.tenants.list(of: visit.account).map(\.name)
        guard let team = visit.values.filled("team") ?? teams.first else {
            let hint = EmptyState(
                .team, "A use case belongs to a team", text: "You are in no team yet.",
                action: PageLink("Join or create a team", TenantPath.list))
            return .page(PageView(PageHead(heading: "Create use case"), at: .useCases, [hint]))
        }
        let currency = try await service.useCases.currency()
        var form = try await useCaseForm("Create use case", of: team, in: currency, visit.values, visit)
        form.groups[0].fields.insert(
            contentsOf: [
                .choice("team", "Team", team, teams.map { ($0, $0) }),
                .name("name", "Name", visit.values, help: "For example card-fraud. The team’s name is put before it."),
            ], at: 0)
        (form.action, form.submit, form.cancelHref) = (UseCasePath.new, "Create", UseCasePath.list)
        guard isSent else { return .page(PageView(form, at: .useCases)) }
        return try await submit(form, at: .useCases) {
            let useCase = try await service.useCases.create(
                visit.values["name"], of: team, UseCaseEdit(visit.values, in: currency), by: visit.account)
            return .seeOther(UseCasePath.page(useCase.name), .saved)
        }
    }

    @Sendable private func showUseCaseForm(_ visit: Visit) async throws -> PageAnswer {
        let useCase = try await service.useCases.useCase(visit.part("name"), editableBy: visit.account)
        let currency = try await service.useCases.currency()
        var values = FormValues("")
        (values["description"], values["stage"]) = (useCase.description, useCase.stage.rawValue)
        values["kind"] = useCase.value?.kind.rawValue ?? ""
        values["amount"] = useCase.value.map { currency.decimal($0.amountPerYear) } ?? ""
        values["effort"] = useCase.effort?.rawValue ?? ""
        values["applications"] = useCase.applications.joined(separator: ", ")
        let form = try await useCaseForm("Edit \(useCase.name)", of: useCase.tenant, in: currency, values, visit)
        let deletion = ActionView(
            csrf: visit.session.csrfToken, does: "Delete the use case",
            consequence: "Its applications and their data stay. To keep it in the portfolio, give it the stage ended.",
            button: "Delete \(useCase.name)", href: UseCasePath.delete(useCase.name), isDanger: true)
        return .page(PageView(form, beside: deletion, at: .useCases))
    }

    @Sendable private func updateUseCase(_ visit: Visit) async throws -> PageAnswer {
        let useCase = try await service.useCases.useCase(visit.part("name"), editableBy: visit.account)
        let currency = try await service.useCases.currency()
        let form = try await useCaseForm("Edit \(useCase.name)", of: useCase.tenant, in: currency, visit.values, visit)
        if visit.isPreview { return .page(PageView(form, at: .useCases)) }
        return try await submit(form, at: .useCases) {
            _ = try await service.useCases.update(
                useCase.name, UseCaseEdit(visit.values, in: currency), by: visit.account)
            return .seeOther(UseCasePath.page(useCase.name), .saved)
        }
    }

    private func useCaseForm(
        _ heading: String, of team: String, in currency: Currency, _ values: FormValues, _ visit: Visit
    ) async throws -> FormView {
        let known = Set(try await service.applications.list(of: team, for: visit.account).map(\.name)).sorted()
        let offer = known.isEmpty ? "\(team) has none yet" : "\(team) has \(known.prefix(20).joined(separator: ", "))"
        let efforts = UseCase.Effort.allCases.map { ($0.rawValue, $0.words.asHeading) }
        let about: [FormField] = [
            .long("description", "Description", values, isOptional: true),
            .choice(
                "stage", "Stage", values["stage"], UseCase.Stage.allCases.map { ($0.rawValue, $0.rawValue.asHeading) }),
            .text("applications", "Applications", values, help: "With commas between them; \(offer)."),
        ]
        let hope: [FormField] = [
            .choice(
                "kind", "Benefit", values["kind"],
                UseCase.Value.Kind.allCases.map { ($0.rawValue, "\($0.rawValue.asHeading) money") }),
            .text(
                "amount", "\(currency) a year", values,
                help:
                    "An estimate, such as 250,000. Every account sees it. A second person confirms it, and each change."
            ),
            .choice(
                "effort", "Effort", values["effort"], help: "Ideas are ranked by value for this effort.",
                (values.filled("effort") == nil ? [("", "Not estimated")] : []) + efforts),
        ]
        return FormView(
            heading: heading, action: visit.path, csrf: visit.session.csrfToken,
            groups: [.init(title: "The use case", fields: about), .init(title: "Expected value", fields: hope)],
            submit: "Save",
            cancelHref: PagePath(steps: visit.path.steps.dropLast()))
    }
}

extension PageView {
    /// A form that edits a thing, with the action that deletes it.
    init(_ form: FormView, beside action: ActionView, at place: Place) {
        var part = form
        (part.isPart, part.heading, part.intro) = (true, "", nil)
        let columns = Stack([Stack([part]), Stack([action])], as: .two)
        self.init(PageHead(heading: form.heading, intro: form.intro ?? ""), at: place, [columns])
    }
}

extension UseCaseEdit {
    fileprivate init(_ values: FormValues, in currency: Currency) throws {
        let amount = try values.number(
            "amount", digitCount: currency.digitCount, unit: "\(currency)", in: 0...UseCase.Value.amountMax,
            else: "has to be an amount up to \(currency.roundWords(UseCase.Value.amountMax))")
        self.init(
            description: values["description"], stage: UseCase.Stage(rawValue: values["stage"]),
            value: UseCase.Value(.init(rawValue: values["kind"]) ?? .make, amountPerYear: amount ?? 0),
            effort: UseCase.Effort(rawValue: values["effort"]),
            applications: values["applications"].split { $0.isWhitespace || ",;".contains($0) }.map(String.init))
    }
}
