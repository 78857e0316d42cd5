// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import ClusterSecurity
import PortalAPI
import SchemaRegistry
import Settings
import Tenancy
import Text

struct ExportCommand: ParsableCommand, PortalCommand {
    static let configuration = CommandConfiguration(
        commandName: "export", abstract: "Exports tenants' resources as a file for plan and apply.",
        discussion: """
            plan finds nothing to do for it. Without names: all tenants that you belong to.

            EXAMPLES:
              myelin export > portal.yaml
              myelin export payments > payments.yaml
            """)

    @Argument(help: "Names of tenants.", completion: .tenants)
    var tenants: [String] = []

    @OptionGroup var environment: EnvironmentOptions
    @OptionGroup var common: CommonPortalOptions

    func run(_ portal: PortalSession, in context: CommandEnvironment) async throws {
        let names = tenants.isEmpty ? try await portal.list(TenantEndpoints.tenants).map(\.name) : tenants
        let export = try await portal.export(names, in: portal.environment(environment.environment))
        // JSON is YAML, too.
        try context.show(export, as: common.output == .json ? .json : .yaml)
    }
}

extension PortalSession {
    fileprivate func export(_ names: [String], in environment: String) async throws -> Export {
        var export = Export(features: RunningTool.declaredFeatures)
        for name in names {
            guard let tenant = try await tenant(name, in: environment, features: export.features) else {
                throw Failure(
                    "there is no tenant '\(name)' that you belong to", advice: ["To list them: myelin tenant list"])
            }
            export.tenants.append(tenant)
            let topics = try await found(tenant.declarableTopics) { try await topic($0, in: environment) }
            export.topics += topics.values.sorted { $0.name < $1.name }
        }
        let outputs = export.outputs
        let subjects = export.topics.filter { !outputs.contains($0.name) }.flatMap { topic in
            RecordPart.allCases.map { SchemaSubject(topic: topic.name, part: $0) }
        }
        export.schemas = try await found(subjects) { try await latestSchema(of: $0, in: environment) }
        let implied = Set(export.tenants.flatMap(\.impliedApplications))
        for name in names { export.access += try await requests(of: name, in: environment) }
        export.access = export.access.filter {
            $0.state == .approved && $0.application.map(implied.contains) == false
        }
        return export
    }
}

/// What tenants have, in the form that `DeclaredState` reads.
private struct Export: Report {
    let features: [any DeclaredFeature.Type]
    var tenants: [KnownState.Tenant] = []
    var topics: [TopicDetails] = []
    var schemas: [DeclaredState.Schema.Subject: VersionBody] = [:]
    var access: [RequestView] = []

    /// The topics that get their schema, their partitions and their origins from a query.
    var outputs: Set<String> { Set(tenants.flatMap(\.derivedTopics).map(\.topic)) }

    private typealias Section = (name: String, items: [JSONValue])

    private func sections(at stage: DeclaredStage) -> [Section] {
        features.filter { $0.stage == stage }.flatMap { $0.sections }.map { section in
            (section, tenants.flatMap(\.features).flatMap { $0.known.declarations(in: section) })
        }
    }

    var document: JSONValue {
        let outputs = outputs
        let applications: [JSONValue] = tenants.flatMap { tenant in
            tenant.applications.filter { !tenant.impliedApplications.contains($0.key) }.sorted { $0.key < $1.key }
                .map(\.value.declaration)
        }
        var lists: [Section] = [
            ("tenants", tenants.map(\.document)), ("applications", applications),
            ("topics", topics.map { $0.document(with: schemas, isDerived: outputs.contains($0.name)) }),
            ("derivedTopics", tenants.flatMap(\.derivedTopics).map(\.declaration)),
            ("products", tenants.flatMap(\.products).map(\.declaration)),
        ]
        lists += sections(at: .afterProducts)
        lists.append(("access", access.map(\.declaration)))
        lists += sections(at: .afterAccess)
        return .object(lists.filter { !$0.items.isEmpty }.map { JSONMember($0.name, .array($0.items)) })
    }

    func lines(on terminal: Terminal) -> [String] { [] }
}

extension KnownState.Tenant {
    fileprivate var document: JSONValue {
        let members = members.filter { $0.email != Account.nodeAddress }
        return .declaration([
            "name": .string(facts.name), "contact": .string(facts.contact), "costCentre": .string(facts.costCentre),
            "members": .object(members.map { .init($0.email, .string($0.role.rawValue)) }),
        ])
    }
}

extension ApplicationView {
    fileprivate var declaration: JSONValue {
        let bound = (identities ?? []).filter { $0.request == nil }.map(\.declaration)
        return .declaration([
            "name": .string(name), "program": .optional(program == .client ? nil : program.rawValue),
            "sendsTo": .optional(sendsTo), "signature": .optional(signature?.rawValue),
            "identities": bound.isEmpty ? .null : .array(bound),
        ])
    }
}

extension IdentityView {
    fileprivate var declaration: JSONValue {
        .declaration([
            "kind": .string(kind.rawValue), "issuer": .optional(issuer.isEmpty ? nil : issuer),
            "subject": .string(subject), "tokenUrl": .optional(tokenUrl),
        ])
    }
}

extension DerivedTopicView {
    fileprivate var declaration: JSONValue {
        .declaration([
            "name": .string(topic), "query": .string(query), "key": .optional(key), "keep": .optional(aggregate?.keep),
            "anonymous": aggregate?.anonymous == true ? true : .null,
        ])
    }
}

extension TableWish {
    fileprivate var declaration: JSONValue {
        .declaration([
            "name": .optional(name), "lagSeconds": .integer(lagSeconds ?? 0), "current": current == true ? true : .null,
            "retentionDays": retentionDays.flatMap { $0 > 0 ? .integer($0) : nil } ?? .null,
            "columnTypes": JSONValue(sorting: columnTypes ?? [:], JSONValue.string),
        ])
    }
}

extension VersionBody {
    fileprivate var declaration: JSONValue {
        let references: [JSONValue] = references.map {
            ["name": .string($0.name), "subject": .string($0.subject), "version": .integer(Int64($0.version))]
        }
        return .declaration([
            "format": .string(format.rawValue.lowercased()), "text": .string(schema), "references": .array(references),
            "rules": .optional(rules),
        ])
    }
}

extension TopicDetails {
    fileprivate func document(with schemas: [DeclaredState.Schema.Subject: VersionBody], isDerived: Bool) -> JSONValue {
        let schemas = RecordPart.allCases.compactMap { part in
            schemas[.init(topic: name, part: part)].map { JSONMember(part.rawValue, $0.declaration) }
        }
        let implied = ["myelin.owner"] + (isDerived ? [CopyOrigin.settingName] : [])
        let settings = (live?.settings ?? [:]).filter { !implied.contains($0.key) }.sorted { $0.key < $1.key }
        return .declaration([
            "name": .string(name), "owner": name.hasPrefix("\(tenant).") ? .null : .string(tenant),
            "description": .string(description),
            "classification": classification == .internal ? .null : .string(classification.rawValue),
            "maskedFields": .strings(maskedFields),
            "partitions": isDerived ? .null : live.map { .integer($0.partitions) } ?? .null,
            "settings": .object(settings.map { .init($0.key, .string($0.value)) }),
            "schemas": .object(schemas),
            "table": table?.declaration ?? .null,
        ])
    }
}

extension ProductView {
    fileprivate var declaration: JSONValue {
        .declaration([
            "name": .string(name), "description": .string(description), "domain": .string(domain),
            "tags": .strings(tags), "owner": .optional(owner == Account.nodeAddress ? nil : owner),
            "topics": .strings(topics),
            "noticeDays": noticeDays.map { .integer(Int64($0)) } ?? .null,
            "state": state == .draft ? .null : "published",
            "table": tableLagSeconds.map { ["lagSeconds": .integer($0)] } ?? .null,
        ])
    }
}

extension RequestView {
    /// The request as it would be declared in a file.
    fileprivate var declaration: JSONValue {
        .declaration([
            "application": .optional(application), "topic": .string(topic), "product": .optional(product),
            "operation": .optional(operation?.rawValue),
            "masked": masked == true ? true : unmaskedFields == nil ? .null : false,
            "purpose": .string(purpose), "expires": .optional(expires?.text),
        ])
    }
}
