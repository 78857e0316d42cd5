// SPDX-License-Identifier: Apache-2.0

internal import EncryptionModel
internal import PortalAPI
internal import PortalService
internal import PortalWeb
internal import Primitives
internal import SchemaRegistry
internal import Tenancy
internal import Text

/// The form that chooses the encrypted fields, and the page that says what follows before anything changes.
struct FieldPages: SubjectPages {
    private static let fieldPrefix = "field:"

    let frame: PageFrame
    let routes: [PageRoute] = []

    @Sendable func show(_ visit: Visit) async throws -> PageAnswer {
        let topic = try await topic(visit)
        let keys = try await keyNames(of: topic, visit)
        let encryption = try await service.encryption.encryption(
            of: topic.name, in: topic.environment, for: visit.account)
        guard keys.isEmpty, encryption.choice.key == nil else {
            return .page(PageView(form(of: topic, encryption, keys: keys, visit), at: .topics))
        }
        let path = href(EncryptionPath.keys(of: topic.tenant), in: topic.environment).with("topic", topic.name)
        let noKey = EmptyState(
            .key, "Your team has no key yet", text: "Create a key in your KMS, and register it here.",
            action: PageLink("Register a key", path))
        return .page(PageView(PageHead(heading: "Encrypt fields of \(topic.name)"), at: .topics, [noKey]))
    }

    @Sendable func save(_ visit: Visit) async throws -> PageAnswer {
        let topic = try await topic(visit)
        let encryption = try await service.encryption.encryption(
            of: topic.name, in: topic.environment, for: visit.account)
        let form = form(of: topic, encryption, keys: try await keyNames(of: topic, visit), visit)
        return try await submit(form.refilled(from: visit.values), at: .topics) {
            let wish = try Self.choice(in: visit.values)
            // A form of an older version lacks the boxes of newer fields, which would cease to be encrypted.
            guard visit.values["version"] == "\(encryption.version)" else {
                throw TenancyRefusal.conflict(.wrongState, "the schema has changed meanwhile. Open this page again")
            }
            guard visit.values.filled("confirmed") != nil, !visit.isPreview else {
                let outcome = try await service.encryption.check(
                    wish, for: topic.name, in: topic.environment, by: visit.account)
                return outcome.consequences.isEmpty ? .seeOther(schemaPage(of: topic)) : review(form, outcome, visit)
            }
            _ = try await service.encryption.encrypt(wish, of: topic.name, in: topic.environment, by: visit.account)
            return .seeOther(schemaPage(of: topic), .saved)
        }
    }

    private func topic(_ visit: Visit) async throws -> OwnedTopic {
        try await service.schemas.topicForSchemaChange(visit.part("topic"), in: visit.environment, by: visit.account)
    }

    private func keyNames(of topic: OwnedTopic, _ visit: Visit) async throws -> [String] {
        try await service.teamKeys.keys(of: topic.tenant, in: topic.environment, for: visit.account).map(\.name)
    }

    private func schemaPage(of topic: OwnedTopic) -> PagePath {
        href(SchemaPath.page(of: topic.name, "value"), in: topic.environment)
    }

    private func form(of topic: OwnedTopic, _ encryption: TopicEncryption, keys: [String], _ visit: Visit) -> FormView {
        let choice = encryption.choice
        let (open, closed) = (
            encryption.fields.filter { $0.obstacle == nil || choice.fields.contains($0.name) },
            encryption.fields.filter { !choice.fields.contains($0.name) }
        )
        let boxes = open.map { field in
            FormField.checkbox(
                Self.fieldPrefix + field.name, field.name, isOn: field.isEncrypted,
                help: field.alsoAt.isEmpty ? "" : "Also at \(field.alsoAt.joined(separator: ", ")).")
        }
        let remarks =
            ["Only strings and bytes can be encrypted."]
            + closed.compactMap { field in field.obstacle.map { "\(field.name) cannot be chosen, because \($0)." } }
        let key = keys.first { $0 == choice.key } ?? keys.first { KEKName($0) == choice.key.map(KEKName.init) }
        let settings: [FormField] = [
            .choice("key", "Key", key ?? "", keys.map { ($0, $0) }),
            .choice(
                "deterministic", "Algorithm", "\(choice.deterministic ?? false)",
                help: "Deterministic ciphertext can be joined and counted, but it shows which values are equal.",
                [("false", "Randomized (AES-256-GCM)"), ("true", "Deterministic (AES-256-SIV)")]),
            FormField(
                name: "rotationDays", label: "Days until producers make a new data key",
                value: choice.rotationDays.flatMap { $0 > 0 ? "\($0)" : nil } ?? "",
                help: "Leave empty for no rotation.",
                isOptional: true),
            FormField(
                name: "rolloutUntil", label: "Accept clear text until",
                value: choice.rolloutUntil.map { TimeText.format($0.timestamp) } ?? "",
                help:
                    "A date such as 2027-12-31, which gives you time to restart the producers. Empty: refuse it at once.",
                isOptional: true),
            .hidden("version", "\(encryption.version)"),
        ]
        return FormView(
            heading: "Encrypt fields of \(topic.name)",
            intro: "This registers a new version of the schema. The next page says what follows from it.",
            action: href(EncryptionPath.fields(of: topic.name), in: topic.environment), csrf: visit.session.csrfToken,
            groups: [
                .init(title: "Fields", explanation: remarks.joined(separator: " "), fields: boxes),
                .init(title: "Encryption", fields: settings),
            ], submit: "Continue", cancelHref: schemaPage(of: topic))
    }

    /// Sends the same values again, once the user has read the consequences.
    private func review(_ form: FormView, _ outcome: EncryptionOutcome, _ visit: Visit) -> PageAnswer {
        let sent = visit.values.filledFields.filter { form.has($0.name) }.map { FormField.hidden($0.name, $0.value) }
        let last = "Nothing has changed yet."
        let confirmation = FormView(
            heading: "", action: form.action, csrf: form.csrf,
            groups: [.init(explanation: last, fields: sent + [.hidden("confirmed", "on")])], submit: "Save",
            cancelHref: form.cancelHref,
            isPart: true)
        let consequences = Panel("Before you save", outcome.consequences.map { Callout($0) })
        return .page(PageView(PageHead(heading: form.heading), at: .topics, [consequences, confirmation]))
    }

    private static func choice(in values: FormValues) throws -> EncryptionChoice {
        let days = try values.number("rotationDays", unit: "days", in: 0...100_000, else: "has to be a number of days")
        // An empty field ends a rollout.
        guard let end = values.filled("rolloutUntil").map({ Moment($0) }) ?? Moment(Timestamp(0)) else {
            throw TenancyRefusal.invalid(field: "rolloutUntil", "\(TypedTime.Refusal.notADate)", validValue: "")
        }
        return EncryptionChoice(
            fields: values.filledFields.map(\.name).filter { $0.hasPrefix(fieldPrefix) }
                .map { String($0.dropFirst(fieldPrefix.count)) },
            key: values.filled("key"), deterministic: values["deterministic"] == "true", rotationDays: Int(days ?? 0),
            rolloutUntil: end)
    }
}
