// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy

// The forms that create a topic, edit it, and ask for access to it.
extension PortalPages {
    // MARK: A new topic

    func newTopicForm(_ visit: Visit) async throws -> FormView {
        let teams = try await service.tenants(of: visit.account).map(\.name)
        guard !teams.isEmpty else {
            throw TenancyRefusal.forbidden(needs: "a team: make one, or have a colleague add you")
        }
        let (values, team) = (visit.values, visit.values.filled("team") ?? teams[0])
        var fields = [
            FormField.choice("team", "Team", team, help: "Its name comes before the topic’s.", teams.map { ($0, $0) }),
            .name("name", "Name", values, help: "For example orders."),
            .text("description", "What is in it?", values, help: "Others find the topic by this."),
            .choice(
                "classification", "How carefully must it be treated?", values.filled("classification") ?? "internal",
                OwnedTopic.Classification.allCases.map { ($0.rawValue, $0.meaning) }),
        ]
        if service.environments.count > 1 {
            let names = service.environments.map { ($0.name, $0.name) }
            fields.insert(.choice("environment", "Cluster", visit.environment ?? names[0].0, names), at: 1)
        }
        return FormView(
            heading: "New topic", intro: "A topic holds events of one kind, such as every paid order.",
            action: .newTopic, csrf: visit.session.csrfToken,
            groups: [.init(fields: fields), .init(title: "Only if you need it", fields: Self.sizeFields(values))],
            isLive: true, summary: "Nothing is created before you send this.", submit: "Create the topic",
            cancelHref: .topics)
    }

    private static func sizeFields(_ values: FormValues) -> [FormField] {
        var days = FormField.text(
            "retention.ms", "Days to keep events", values, help: "Empty: as long as is usual here.")
        var readers = FormField.text(
            "partitions", "Partitions", values,
            help: "As many programs of one kind can share the reading. Empty: as many as is usual here.")
        (days.input, readers.input) = ("number", "number")
        return [days, readers]
    }

    @Sendable func createTopic(_ visit: Visit) async throws -> PageAnswer {
        var form = try await newTopicForm(visit)
        let (plan, team) = (TopicPlan(visit.values), visit.values["team"])
        if visit.isPreview {
            guard visit.values.filled("name") != nil else { return .page(PageView(form, at: .topics)) }
            let violations = try await service.violations(
                of: plan, of: team, in: visit.environment, by: visit.account)
            for violation in violations {
                form.note(violation.advice, at: violation.field, remedy: violation.remedy)
            }
            form.summary = plan.summary(of: team, violations)
            return .page(PageView(form, at: .topics))
        }
        return try await submit(form, at: .topics) {
            switch try await service.createTopic(plan, of: team, in: visit.environment, by: visit.account) {
            case .created(let topic): return .seeOther(href(topic))
            case .asked(let request): return .seeOther(.request(request.id), .asked)
            }
        }
    }

    // MARK: Editing a topic

    func topicEditForm(_ visit: Visit) async throws -> FormView {
        let view = try await service.topic(try visit.part("topic"), in: visit.environment, for: visit.account)
        let topic = view.topic
        guard view.mayEdit else {
            throw TenancyRefusal.forbidden(needs: "the role 'developer' in tenant '\(topic.tenant)'")
        }
        var about = FormField.text(
            "description", "What is in it?", visit.values, help: "Others find the topic by this.")
        about.value = topic.description
        var masked = FormField.text(
            "maskedFields", "Fields that the portal hides", visit.values,
            help: "Names or paths, with commas between them, for example email, customer.phone.")
        masked.value = topic.maskedFields.joined(separator: ", ")
        return FormView(
            heading: "Edit \(topic.name)", action: href(.editTopic(topic.name), in: topic.environment),
            csrf: visit.session.csrfToken,
            groups: [
                .init(fields: [
                    about,
                    .choice(
                        "classification", "How carefully must it be treated?", topic.classification.rawValue,
                        OwnedTopic.Classification.allCases.map { ($0.rawValue, $0.meaning) }), masked,
                ])
            ], submit: "Save", cancelHref: href(topic))
    }

    @Sendable func editTopic(_ visit: Visit) async throws -> PageAnswer {
        let form = try await topicEditForm(visit)
        var edit = TopicEdit()
        edit.description = visit.values["description"]
        edit.classification = OwnedTopic.Classification(rawValue: visit.values["classification"])
        edit.maskedFields = visit.values["maskedFields"].split(separator: ",")
            .map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }.filter { !$0.isEmpty }
        return try await submit(form, at: .topics) {
            let topic = try await service.updateTopic(
                try visit.part("topic"), in: visit.environment, edit, by: visit.account)
            return .seeOther(href(topic), .saved)
        }
    }

    // MARK: Access

    func accessForm(_ visit: Visit) async throws -> FormView {
        let (topic, environment) = (try visit.part("topic"), try service.environment(visit.environment).name)
        let applications = try await service.applications(in: environment, ofTenantsOf: visit.account).map(\.user)
        guard !applications.isEmpty else {
            throw TenancyRefusal.conflict(
                "access is given to a program, and your teams have none yet: make an application first")
        }
        let values = visit.values
        var until = FormField.text("expires", "Until", values, help: "Empty: until somebody ends it.")
        until.input = "date"
        return FormView(
            heading: "Ask for access to \(topic)",
            intro: "The team that owns it decides, and reads what you write here.",
            action: href(.access(to: topic), in: environment), csrf: visit.session.csrfToken,
            groups: [
                .init(fields: [
                    .choice("application", "For which program?", values["application"], applications.map { ($0, $0) }),
                    .choice(
                        "operation", "What is it to do?", values["operation"],
                        [("read", "Read events"), ("write", "Write events")]),
                    .long(
                        "purpose", "What for?", values,
                        help: "For example: parcels are sent as soon as an order is paid."),
                    until,
                ])
            ], submit: "Ask for access", cancelHref: href(.topic(topic), in: environment))
    }

    @Sendable func askForAccess(_ visit: Visit) async throws -> PageAnswer {
        let form = try await accessForm(visit)
        return try await submit(form, at: .topics, subject: "application") {
            let expiry = try visit.values.filled("expires").map { day in
                // The access lasts until the end of that day.
                guard let end = Moment("\(day)T23:59:59Z") else {
                    throw TenancyRefusal.invalid(field: "expires", "is not a date", validValue: "")
                }
                return end.timestamp
            }
            let request = try await service.requestAccess(
                to: try visit.part("topic"), for: visit.values["application"],
                visit.values["operation"] == "write" ? .write : .read, in: visit.environment,
                purpose: visit.values["purpose"], expiresAt: expiry, by: visit.account)
            return .seeOther(.request(request.id), request.state == .open ? .asked : .approved)
        }
    }
}

extension TopicPlan {
    private static let millisecondsOfDay: Int64 = 86_400_000

    fileprivate init(_ values: FormValues) {
        self.init(name: values["name"])
        description = values["description"]
        classification = OwnedTopic.Classification(rawValue: values["classification"]) ?? .internal
        partitionCount = Int32(values["partitions"]) ?? 0
        if let days = Int64(values["retention.ms"]), (1...100_000).contains(days) {
            settings["retention.ms"] = String(days * Self.millisecondsOfDay)
        }
    }

    fileprivate func summary(of team: String, _ violations: [TopicViolation]) -> String {
        let topic = name.hasPrefix("\(team).") ? name : "\(team).\(name)"
        if violations.isEmpty { return "Creates \(topic) at once." }
        return violations.allSatisfy(\.isNegotiable)
            ? "This is outside the usual bounds: the platform’s administrators are asked for \(topic)."
            : "\(topic) cannot be created like this."
    }
}

extension TopicViolation {
    /// The message without its leading topic and policy names, which add nothing beside a form's field.
    var advice: String { message.split(separator: "': ", maxSplits: 1).last.map { String($0) } ?? message }

    /// The value to suggest in the form, whose retention field is in days.
    fileprivate var remedy: String {
        guard field == "retention.ms" else { return validValue }
        return validValue.hasSuffix("d") ? String(validValue.dropLast()) : ""
    }
}
