// SPDX-License-Identifier: Apache-2.0

internal import EncryptionModel
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import SchemaRegistry
internal import Tenancy

/// A team's keys, and the form that registers one.
struct KeyPages: SubjectPages {
    let frame: PageFrame
    let routes: [PageRoute] = []

    @Sendable func show(_ visit: Visit) async throws -> PageAnswer {
        let (team, environment) = (try visit.part("team"), try service.environment(visit.environment).name)
        let keys = try await service.teamKeys.keys(of: team, in: environment, for: visit.account)
        let rows = keys.map { key -> [TableView.Cell] in
            [
                .init(key.name, isCode: true), .init(KMSType(rawValue: key.kmsType)?.title ?? key.kmsType),
                .init(key.kmsKeyId, isCode: true),
                .init(key.subjects.isEmpty ? "nothing yet" : key.subjects.joined(separator: ", ")),
            ]
        }
        let table = TableView(columns: [.text("Name"), .text("KMS"), .text("ID"), .text("Used by")], rows: rows)
        var form = try form(visit)
        form.isPart = true
        let mayRegister = try await service.tenants.role(of: visit.account, in: team) ?? .viewer >= .developer
        let tabs = service.environments.map {
            PageLink($0.name, href(EncryptionPath.keys(of: team), in: $0.name), isCurrent: $0.name == environment)
        }
        let head = PageHead(
            heading: "Encryption keys of \(team)",
            intro:
                "A key stays in your KMS, and the platform never sees it. Choose the fields on a topic’s Schema tab.",
            tabs: tabs.count > 1 ? tabs : [])
        let list = Panel(title: "Keys", text: table == nil ? "The team has no key yet." : nil, table: table)
        return .page(PageView(head, at: .teams, [list, mayRegister ? form : nil]))
    }

    @Sendable func register(_ visit: Visit) async throws -> PageAnswer {
        let form = try form(visit)
        return try await submit(form, at: .teams) {
            guard let type = KMSType(rawValue: visit.values["kmsType"]) else {
                throw TenancyRefusal.invalid(field: "kmsType", "has to be one of the list", validValue: "")
            }
            let key = NewTeamKey(name: visit.values["name"], kmsType: type, kmsKeyId: visit.values["kmsKeyId"])
            _ = try await service.teamKeys.register(
                key, of: visit.part("team"), in: visit.environment, by: visit.account)
            let environment = try service.environment(visit.environment).name
            let topic = visit.values["topic"]
            guard TopicName.problem(of: topic) == nil else { return .seeOther(form.action, .saved) }
            return .seeOther(href(EncryptionPath.fields(of: topic), in: environment))
        }
    }

    private func form(_ visit: Visit) throws -> FormView {
        let (team, values) = (try visit.part("team"), visit.values)
        let fields: [FormField] = [
            .name(
                "name", "Name", values,
                help: "It gets the prefix “\(team)\(KEKName.separator)”. Use the same name in every environment."),
            .choice("kmsType", "KMS", values["kmsType"], KMSType.allCases.map { ($0.rawValue, $0.title) }),
            .name(
                "kmsKeyId", "Key ID", values,
                help:
                    "The address of a Vault key or of an Azure key’s version, an AWS ARN, or a Google resource name. It cannot be changed."
            ),
            .hidden("topic", values["topic"]),
        ]
        return FormView(
            heading: "Register a key",
            action: href(EncryptionPath.keys(of: team), in: try service.environment(visit.environment).name),
            csrf: visit.session.csrfToken, groups: [.init(fields: fields)], submit: "Register key")
    }
}
