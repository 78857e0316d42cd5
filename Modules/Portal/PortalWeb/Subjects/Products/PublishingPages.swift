// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import SchemaRegistry
internal import Tenancy
internal import Text
internal import Transport

/// The one form that turns a topic into a published product: it asks for what the topic still lacks.
struct PublishingPages: SubjectPages {
    /// What the form is about.
    private struct Candidate {
        let view: TopicView
        /// Nil if the topic has none, and none can be inferred.
        let schema: ValueSchema?

        var topic: OwnedTopic { view.topic }
    }

    let frame: PageFrame

    var routes: [PageRoute] {
        [
            .get(ProductPath.publishing(of: ":topic")) { visit in
                .page(PageView(try await form(for: candidate(visit), visit), at: .topics))
            },
            .post(ProductPath.publishing(of: ":topic")) { visit in
                let candidate = try await candidate(visit)
                return try await submit(form(for: candidate, visit), at: .topics) {
                    try await publish(candidate, visit)
                }
            },
        ]
    }

    private func candidate(_ visit: Visit) async throws -> Candidate {
        let view = try await topicView(visit)
        guard view.mayBePublished else {
            throw TenancyRefusal.forbidden(needs: "the role 'developer' in the team that owns and writes the topic")
        }
        let schema = try await service.inference.valueSchema(of: view.topic, for: visit.account, from: visit.host)
        return Candidate(view: view, schema: schema)
    }

    // MARK: The form

    private func form(for candidate: Candidate, _ visit: Visit) async throws -> FormView {
        let topic = candidate.topic
        let gate = try await service.products.productGate().factors
        var name = FormField.name("name", "Name", visit.values, help: "It gets the prefix \(topic.tenant).")
        if name.value.isEmpty { name.value = String(topic.name.trimmingPrefix("\(topic.tenant).")) }
        var description = FormField.long(
            "description", "Description", visit.values, help: "What would a colleague from another team do with it?",
            isOptional: !gate.contains(.understandable))
        if description.value.isEmpty { description.value = topic.description }
        var about = [name, description]
        if candidate.view.owner?.contact.isEmpty == true, candidate.view.role == .admin {
            var contact = FormField.contact(visit.values["contact"])
            contact.isOptional = !gate.contains(.manageable)
            about.append(contact)
        }
        let fields = try await fieldGroup(
            of: candidate, needsDescriptions: gate.contains(.understandable), visit.values)
        return FormView(
            heading: "Publish \(topic.name) as a product",
            intro: "Other teams then find it in the catalogue, and ask you for access.",
            action: href(ProductPath.publishing(of: topic.name), in: topic.environment), csrf: visit.session.csrfToken,
            groups: [.init(title: "What is it?", fields: about), fields], submit: "Publish", cancelHref: href(topic))
    }

    private func fieldGroup(of candidate: Candidate, needsDescriptions: Bool, _ values: FormValues) async throws
        -> FormView.Group
    {
        let title = "Its fields"
        guard let schema = candidate.schema else {
            let lack = "The topic has no schema, and no JSON records from which to infer one."
            return FormView.Group(title: title, explanation: lack, fields: [])
        }
        let describable = try await FieldDescriptions(of: schema.definition).paths
        var inputs: [FormField] = []
        for field in schema.fields.prefix(FieldMasks.fieldCountMax) {
            if !field.isDocumented, describable.contains(field.path) {
                let type = field.typeName.isEmpty ? "" : " (\(field.typeName))"
                let label = "What is \(field.path.joined(separator: "."))\(type)?"
                inputs.append(.text(Self.inputName(for: field.path), label, values, isOptional: !needsDescriptions))
            }
            if let mask = FieldMasks.mask(for: field, beside: candidate.topic.maskedFields) {
                inputs.append(FieldMasks.checkbox(for: mask, values))
            }
        }
        var sentences = ["A reader with masked access does not get the values of a masked field."]
        if !schema.isRegistered {
            sentences.insert("The latest records have these fields. Publishing registers them as a JSON Schema.", at: 0)
        }
        if !candidate.topic.classification.isRestricted {
            sentences.append("Every team sees the names and descriptions of all fields.")
        }
        if schema.fields.count > FieldMasks.fieldCountMax {
            sentences.append(
                "These are the first \(FieldMasks.fieldCountMax) of \(schema.fields.count) fields. "
                    + "Mask the others in the topic’s settings, and describe them in its schema.")
        }
        return FormView.Group(title: title, explanation: sentences.joined(separator: " "), fields: inputs)
    }

    private static func inputName(for path: [String]) -> String {
        "about-" + path.map(\.formEncoded).joined(separator: "/")
    }

    // MARK: Publishing

    /// Each step can be repeated, so the form can be sent again after a refusal. The masks come before anything that
    /// offers the topic to others.
    private func publish(_ candidate: Candidate, _ visit: Visit) async throws -> PageAnswer {
        let topic = candidate.topic
        let schema = try await schemaToRegister(for: candidate, visit)
        let product = try await draft(of: topic, visit)
        var edit = TopicEdit()
        let masks = FieldMasks.ticked(in: visit.values).filter { !topic.maskedFields.contains($0) }
        if !masks.isEmpty { edit.maskedFields = topic.maskedFields + masks }
        if topic.description.isEmpty { edit.description = String(product.description.prefix(1_000)) }
        _ = try await service.topics.update(topic.name, in: topic.environment, edit, by: visit.account)
        if let contact = visit.values.filled("contact") {
            _ = try await service.tenants.update(topic.tenant, costCentre: nil, contact: contact, by: visit.account)
        }
        if let schema {
            _ = try await service.schemas.register(
                schema, as: .value, of: topic.name, in: topic.environment, by: visit.account)
        }
        do {
            _ = try await service.products.publish(product.name, by: visit.account)
        } catch TenancyRefusal.invalid("product", _, _) {
            return .seeOther(ProductPath.page(product.name), .savedAsDraft)
        }
        return .seeOther(ProductPath.page(product.name), .published)
    }

    /// The schema with the descriptions that were typed. Nil if the registry has that already, or there is no schema.
    ///
    /// - Throws: A refusal if the schema is not allowed, or would break a table or a derived topic.
    private func schemaToRegister(for candidate: Candidate, _ visit: Visit) async throws -> SchemaDefinition? {
        guard let schema = candidate.schema else { return nil }
        var texts: [[String]: String] = [:]
        for field in schema.fields { texts[field.path] = visit.values.filled(Self.inputName(for: field.path)) }
        guard !texts.isEmpty || !schema.isRegistered else { return nil }
        // The keys within a masked object may be data, and only an inferred schema takes them from the records.
        let masks = schema.isRegistered ? [] : FieldMasks.ticked(in: visit.values)
        let definition = try await FieldDescriptions(of: schema.definition).adding(texts, closing: masks)
        let topic = candidate.topic
        let check = try await service.schemas.check(
            definition, as: .value, of: topic.name, in: topic.environment, by: visit.account)
        let broken = check.queries.map(\.summary) + check.tableLosses.map { "the table: \($0)" }
        guard check.isAllowed, broken.isEmpty else {
            let cause = check.isAllowed ? "would break \(broken.joined(separator: "; "))" : "is not allowed"
            throw TenancyRefusal.conflict(
                .wrongState, "nothing was changed, because the schema \(cause). Correct it on the tab Schema first")
        }
        return definition
    }

    /// Creates the draft, or continues with the one that an earlier attempt has left.
    private func draft(of topic: OwnedTopic, _ visit: Visit) async throws -> Product {
        var edit = ProductEdit()
        edit.description = visit.values["description"]
        edit.topics = [topic.name]
        do {
            return try await service.products.create(
                visit.values["name"], of: topic.tenant, in: topic.environment, edit, by: visit.account)
        } catch TenancyRefusal.alreadyExists(let what, let name) {
            let namesake = try await service.products.product(name, for: visit.account)
            guard namesake.state == .draft, namesake.environment == topic.environment, namesake.topics == [topic.name]
            else { throw TenancyRefusal.alreadyExists(what, name: name) }
            return try await service.products.update(name, edit, by: visit.account)
        }
    }
}

extension TopicView {
    /// Whether the account may make a product of this topic with the one form.
    var mayBePublished: Bool { mayEditSchemas && storage == nil && !isRetiring && !topic.tenant.isEmpty }
}
