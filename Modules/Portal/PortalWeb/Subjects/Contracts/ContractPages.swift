// SPDX-License-Identifier: Apache-2.0

internal import DataContracts
internal import PortalAPI
internal import PortalService
internal import Tenancy
internal import Text

/// A list of sentences, such as the steps of a plan.
struct Sentences: PageContent {
    static let template = Template("sentences", PackageResources.sentences_mustache)
    static let examples = [Sentences(sentences: ["Create the topic shop.orders.", "Mask email in shop.orders."])]

    let sentences: [String]
}

struct ContractPages: SubjectPages {
    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ContractPath.page(of: ":product"), showContract), .get(ContractPath.importContract, askForContract),
            .post(ContractPath.importContract, importContract),
        ]
    }

    // MARK: A product's contract

    @Sendable private func showContract(_ visit: Visit) async throws -> PageAnswer {
        let (name, format) = (try visit.part("product"), ContractFormat(rawValue: visit.values["format"]) ?? .odcs)
        let contract = try await service.contracts.contract(ofProduct: name, for: visit.account)
        let withheld = contract.topics.filter(\.isWithheld).map(\.name)
        let gap = Callout(
            "The schemas of \(withheld.joined(separator: ", ")) are left out. They are for teams with access.", .warning
        )
        let standards = ContractFormat.allCases.map { standard in
            let download = PagePath("api", "v1", "products", name, "contract").with("format", standard.rawValue)
            let command = "myelin product export \(name)\(standard == .odcs ? "" : " --format \(standard.rawValue)")"
            return Panel(standard.title, text: standard.use, link: PageLink("Download", download), [CodeBlock(command)])
        }
        let other: ContractFormat = format == .odcs ? .asyncAPI : .odcs
        let origin = Callout(
            "It is made from the schemas, SLOs and prices that are in force, so it is never out of date.",
            link: PageLink("Show as \(other.title)", ContractPath.page(of: name).with("format", other.rawValue)))
        let file = Panel("As \(format.title)", [origin, CodeBlock(try await format.text(of: contract))])
        return ProductPages(self).productPage(
            .contract, of: try await service.products.details(ofProduct: name, for: visit.account),
            Stack([withheld.isEmpty ? nil : gap, Stack(standards, as: .columns), file]))
    }

    // MARK: Importing

    @Sendable private func askForContract(_ visit: Visit) async throws -> PageAnswer {
        .page(PageView(try await contractForm(visit), at: .products))
    }

    /// The first form leads to the plan, and the plan's form carries it out.
    @Sendable private func importContract(_ visit: Visit) async throws -> PageAnswer {
        let (text, team) = (visit.values.exactly("contract") ?? "", visit.values.filled("team"))
        var form = try await contractForm(visit)
        // A refusal of the plan's form leads back to the first one.
        form.refill(from: visit.values)
        return try await submit(form, at: .products) {
            guard !visit.isPreview else {
                let plan = try await service.contracts.planImport(
                    of: text, into: team, in: visit.environment, by: visit.account)
                return .page(page(of: plan, for: text, visit))
            }
            let plan = try await service.contracts.importContract(
                text, into: team, in: visit.environment,
                sharesRestricted: visit.values.filled("sharesRestricted") != nil,
                by: visit.account)
            guard !plan.surprises.isEmpty else { return .seeOther(ProductPath.page(plan.product), .saved) }
            let link =
                plan.proposedFor.map { PageLink("Open the terms", TermsPath.terms(of: $0)) }
                ?? PageLink("Open the product", ProductPath.page(plan.product))
            let head = PageHead(heading: "Import \(plan.product)", intro: "The other changes are made.")
            return .page(PageView(head, at: .products, plan.surprises.map { Callout($0, .warning, link: link) }))
        }
    }

    private func contractForm(_ visit: Visit) async throws -> FormView {
        let teams = try await service.tenants.list(of: visit.account).map { ($0.name, $0.name) }
        var fields: [FormField] = [
            .hidden("preview", "1"),
            .choice("team", "Team", visit.values["team"], help: "It gets the product and its topics.", teams),
        ]
        if service.environments.count > 1 {
            let names = [("", "That of the product")] + service.environments.map { ($0.name, $0.name) }
            let help = "A new product is made in \(service.environments[0].name) unless you choose another."
            fields.append(.choice("environment", "Environment", visit.values["environment"], help: help, names))
        }
        var contract = FormField.long(
            "contract", "Contract", visit.values,
            help: "ODCS 3 in YAML or JSON, up to \(ContractFile.byteCountMax >> 10) KiB. Paste it, or choose a file.")
        (contract.isCode, contract.rowCount) = (true, 18)
        return FormView(
            heading: "Import a contract",
            intro:
                "A file in the Open Data Contract Standard creates or changes a product with its topics, schemas and "
                + "SLOs. You see the plan before anything changes.",
            action: ContractPath.importContract, csrf: visit.session.csrfToken,
            groups: [.init(fields: fields + [contract])],
            submit: "Show the plan", cancelHref: ProductPath.list)
    }

    private func page(of plan: ContractPlan, for text: String, _ visit: Visit) -> PageView {
        let head = PageHead(
            heading: "Import \(plan.product)", intro: plan.changes.isEmpty ? "" : "Nothing has changed yet.")
        let notes = plan.notes.isEmpty ? nil : Panel("Not taken from the file", plan.notes.map { Callout($0) })
        let warnings = plan.warnings.isEmpty ? nil : Stack(plan.warnings.map { Callout($0, .warning) })
        guard !plan.changes.isEmpty else {
            let link = PageLink("Open the product", ProductPath.page(plan.product))
            let verdict =
                warnings == nil && notes == nil ? "Everything is as the file says." : "There is nothing to change."
            return PageView(head, at: .products, [warnings, Callout(verdict, .good, link: link), notes])
        }
        var fields: [FormField] = [
            .hidden("team", plan.tenant), .hidden("environment", plan.environment), .hidden("contract", text),
        ]
        if plan.sharesRestricted {
            fields.append(.checkbox("sharesRestricted", "The product’s readers may have this data", isOn: false))
        }
        var form = FormView(
            heading: "", action: ContractPath.importContract, csrf: visit.session.csrfToken,
            groups: [.init(fields: fields)],
            submit: "Make \(Wording.count(plan.changes.count, "change"))", cancelHref: ProductPath.list)
        form.isPart = true
        let changes = Panel("The plan", [Sentences(sentences: plan.changes)])
        return PageView(head, at: .products, [warnings, changes, notes, form])
    }
}

extension ContractFormat {
    fileprivate var title: String { self == .odcs ? "ODCS 3.1" : "AsyncAPI 3.0" }

    fileprivate var use: String {
        self == .odcs
            ? "The Open Data Contract Standard, for catalogues and for tools that test data."
            : "For tools that generate code and documentation."
    }
}
