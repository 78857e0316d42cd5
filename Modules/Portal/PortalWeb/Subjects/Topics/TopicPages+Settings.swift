// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

// The tab Settings.
extension TopicPages {
    /// The most applications and topics that an action names.
    private static let affectedCountMax = 10

    @Sendable func showTopicSettings(_ visit: Visit) async throws -> PageAnswer {
        let view = try await memberView(visit)
        var form = try settingsForm(view, FormValues(of: view), offering: await possibleMasks(of: view, visit), visit)
        let unmatched = await service.schemas.unmatchedMasks(of: view.topic, for: visit.account)
        if !unmatched.isEmpty {
            form.note(
                "no field of the schema matches \(unmatched.joined(separator: ", ")), so this hides nothing",
                at: "maskedFields")
        }
        return await settingsPage(view, form, visit)
    }

    @Sendable func editTopic(_ visit: Visit) async throws -> PageAnswer {
        let view = try await memberView(visit)
        let (name, environment) = (view.topic.name, view.topic.environment)
        var form = try settingsForm(view, visit.values, offering: FieldMasks.ticked(in: visit.values), visit)
        do {
            let edit = try TopicEdit(visit.values, of: view)
            let (violations, review) = try await service.topics.check(
                edit, of: name, in: environment, by: visit.account)
            for violation in violations { form.note(violation) }
            RequestTrail.note { $0.refusal = violations.first?.refusal }
            form.summary = violations.isEmpty ? edit.summary(of: view) : "This cannot be saved."
            if let review, let weakening = review.weakening {
                form.summary = (weakening.losses + (edit.settings.isEmpty ? [] : [form.summary])).joined(separator: " ")
                if review.needsApproval {
                    form.summary += " Saving asks a second person. Only new masks apply at once."
                }
            }
            if violations.isEmpty, visit.isPreview {
                let impacts = try await service.terms.impacts(
                    of: .editTopic(name, edit), in: environment, by: visit.account)
                for impact in impacts { form.summary += " \(impact.text)" }
                if impacts.contains(where: { $0.product.noticeDays > 0 }) {
                    form.summary += " Saving proposes that, and makes only the other changes."
                }
            }
            let expected = try visit.values.expectedBytesPerDay()
            if violations.isEmpty, visit.isPreview,
                let cost = try await service.tier.storageCost(of: view, after: edit, expecting: expected)
            {
                form.summary += " \(cost.summary)"
            }
            let loss = violations.isEmpty ? try await service.topics.loss(by: edit, of: name, in: environment) : nil
            let isAccepted = loss.map { form.askToAccept($0, visit.values, isSaving: !visit.isPreview) } ?? true
            if violations.isEmpty, !visit.isPreview, isAccepted {
                _ = try await service.topics.update(
                    name, in: environment, edit, reason: visit.values.filled("reason"), consent: .to(loss?.name),
                    by: visit.account)
                return .seeOther(href(TopicPath.edit(name), in: environment), .saved)
            }
        } catch let waiting as AwaitsApproval {
            return .seeOther(RequestPath.page(waiting.request.id), .asked)
        } catch let refusal as TenancyRefusal {
            if case .forbidden = refusal { throw refusal }
            RequestTrail.note { $0.refusal = refusal }
            form.note(refusal)
            form.summary = "This cannot be saved."
        }
        return await settingsPage(view, form, visit)
    }

    private func memberView(_ visit: Visit) async throws -> TopicView {
        let view = try await service.topics.topic(
            try visit.part("topic"), in: visit.environment, readers: false, for: visit.account)
        guard view.role != nil else { throw TenancyRefusal.forbidden(needs: "a role in tenant '\(view.topic.tenant)'") }
        return view
    }

    /// A mask for each field that the topic's schema has, or else its records. Empty while those cannot be read.
    private func possibleMasks(of view: TopicView, _ visit: Visit) async -> [String] {
        guard view.mayEdit, view.live != nil else { return [] }
        let fields = await unlessSlow {
            try await service.inference.valueSchema(of: view.topic, for: visit.account, from: visit.host)?.fields ?? []
        }
        let masks = (fields ?? []).prefix(FieldMasks.fieldCountMax).compactMap {
            FieldMasks.mask(for: $0, beside: view.topic.maskedFields)
        }
        return Set(masks).sorted()
    }

    /// - Parameter masks: Those that get a checkbox.
    private func settingsForm(_ view: TopicView, _ values: FormValues, offering masks: [String], _ visit: Visit) throws
        -> FormView
    {
        let masked = FormField.text(
            "maskedFields", "Masked fields", values,
            help:
                "Pages and masked grants hide them. Names or paths with commas between, such as email, customer.phone. "
                + "End a name with ? if the topic does not have that field yet. "
                + MaskWarning.text)
        var groups = [FormView.Group(title: "Catalogue", fields: FormField.catalogueFields(values) + [masked])]
        if !masks.isEmpty {
            let boxes = masks.map { FieldMasks.checkbox(for: $0, values) }
            groups.append(FormView.Group(fields: boxes, fold: "Choose fields to mask"))
        }
        // Where the cluster has just stopped answering, the form keeps what was typed for it.
        if view.mirror == nil,
            let seen = try view.live.map({ try view.topic.with($0).version() }) ?? values.filled("seen")
        {
            let fields = FormField.clusterFields(
                values, isNew: false, hasStore: try service.environment(view.topic.environment).tier.hasStore,
                isKept: KeepForEver.holds(for: view.live?.settings ?? [:]))
            let origins = FormField.text(
                Sender.originsSetting, "Allowed origins", values,
                help: "The web pages that may write and read over HTTP, with commas between: https://shop.example.")
            groups.append(FormView.Group(title: "Configuration", fields: fields + [origins, .hidden("seen", seen)]))
        }
        if view.topic.isSensitive || view.topic.residency != nil {
            let reason = FormField.text(
                "reason", "Reason for less protection", values,
                help: "A second person decides on a lower classification, a mask less or a wider residency.")
            groups.append(FormView.Group(fields: [reason]))
        }
        var form = FormView(
            heading: "", action: href(TopicPath.edit(view.topic.name), in: view.topic.environment),
            csrf: visit.session.csrfToken, groups: groups, isLive: true,
            summary: "Nothing is changed before you save.", submit: "Save")
        form.isPart = true
        return form
    }

    private func settingsPage(_ view: TopicView, _ form: FormView, _ visit: Visit) async -> PageAnswer {
        let actions = await workerActions(on: view, visit) + actions(on: view, visit)
        let side: [(any PageContent)?] = [
            view.weakening.map {
                Callout(
                    "\($0.author) has asked for less protection.", .warning,
                    link: PageLink("See the request", RequestPath.page($0.id)))
            },
            MaskWarning.text(for: view.topic.maskedFields).map { Callout($0, .warning) },
            actions.isEmpty ? nil : Panel("Administration", actions),
            view.live?.settingsPanel ?? Callout("The cluster does not answer now: its settings are missing.", .warning),
        ]
        let sentence =
            view.mirror == nil
            ? "Developers and administrators of the team can change these." : "A mirror gets these from its source."
        let (reading, mayEdit) = (Stack([Callout(sentence)] + side), view.mayEdit && !view.followsSource)
        return topicPage(.settings, of: view, visit, mayEdit ? Stack([form, Stack(side)], as: .two) : reading)
    }

    private func actions(on view: TopicView, _ visit: Visit) async -> [ActionView] {
        let topic = view.topic
        guard view.role == .admin else { return [] }
        guard !topic.tenant.isEmpty else { return [transfer(of: topic, visit)] }
        guard view.mirror == nil else {
            return visit.account.isPlatformAdmin && !view.followsSource ? [await handover(of: view, visit)] : []
        }
        let retire = ActionView(
            csrf: visit.session.csrfToken, does: "Retire the topic in steps",
            consequence: RetirementPages.retirementSteps,
            button: "Retire \(topic.name)", href: href(RetirementPath.retire(topic.name), in: topic.environment))
        let transfers = visit.account.isPlatformAdmin ? [await handover(of: view, visit)] : []
        let steps = view.isRetiring ? RetirementPages(self).earlySteps(of: view, visit) : [retire]
        return transfers + steps + [await deletion(of: view, visit)]
    }

    /// The action that gives a topic to another team, with what its present owner would lose.
    private func handover(of view: TopicView, _ visit: Visit) async -> ActionView {
        let topic = view.topic
        let applications =
            await unlessSlow {
                try await service.handovers.applications(losing: topic.name, in: topic.environment, for: visit.account)
                    .map(\.text)
            } ?? []
        var warning = " Both teams get a notice."
        if let letters = view.live?.settings[OwnedTopic.deadLetterSetting], !letters.isEmpty {
            warning += " Its dead-letter topic \(letters) keeps its owner: hand it over too, or choose another."
        }
        for product in view.products where product.isOffered {
            warning +=
                product.topics == [topic.name]
                ? " The product \(product.name) goes with it, and keeps its readers."
                : " It leaves the product \(product.name), whose readers keep their access to it."
        }
        warning += " The applications of \(topic.tenant) lose their access at once\(applications.isEmpty ? "." : ":")"
        var action = transfer(of: topic, visit, warning: warning)
        action.affected = Self.shortened(applications)
        return action
    }

    static func shortened(_ affected: [String]) -> [String] {
        let omittedCount = affected.count - affectedCountMax
        return affected.prefix(affectedCountMax) + (omittedCount > 0 ? ["and \(omittedCount) more"] : [])
    }

    func transfer(of topic: OwnedTopic, _ visit: Visit, warning: String = "") -> ActionView {
        let exposure = topic.exposure(to: "the new team").map { " \($0)" } ?? ""
        return ActionView(
            csrf: visit.session.csrfToken, does: topic.tenant.isEmpty ? "Assign an owner" : "Transfer to another team",
            consequence: "Its administrators then decide who may use it. Its name stays as it is.\(exposure)\(warning)",
            button: "Save",
            href: href(TopicPath.owner(of: topic.name), in: topic.environment),
            fields: [.name("team", "Name of the team", FormValues(""), help: "For example payments.")])
    }

    /// The action that deletes a topic, with what would break.
    private func deletion(of view: TopicView, _ visit: Visit) async -> ActionView {
        let topic = view.topic
        let impact = await unlessSlow {
            try await service.lineage.impact(of: topic.name, in: topic.environment, for: visit.account)
        }
        let losses = await unlessSlow {
            try await service.terms.impacts(of: .deleteTopic(topic.name), in: topic.environment, by: visit.account)
        }
        let affected =
            view.products.map { product in
                let readers = losses?.first { $0.product.name == product.name }?.dependants.text
                return "The product \(product.name) loses the topic."
                    + (readers.map { " Its readers get notice first: \($0)." } ?? "")
            }
            + (impact?.sentences(about: topic.name) ?? [])
        let outlook =
            impact == nil
            ? "The affected clients cannot be determined right now."
            : affected.isEmpty ? "No application was seen using it." : "These would break:"
        let count = view.live?.recordCount.map { " It has up to \(Wording.count($0, "record"))." } ?? ""
        var loss = "All its records and schemas are gone for everybody, and nobody can bring them back."
        if let time = view.live?.tier?.restorableMilliseconds, time > 0 {
            loss =
                "All its records and schemas are gone for everybody. For \(RetentionText.text(milliseconds: time)) you "
                + "can restore them from the object store, which gets the newest records first."
        }
        loss += count
        if let table = view.table { loss += " If its table \(table.fullName) has rows, delete that first." }
        return ActionView(
            csrf: visit.session.csrfToken, does: "Delete the topic", consequence: "\(loss) \(outlook)",
            button: "Delete \(topic.name)", href: href(TopicPath.delete(topic.name), in: topic.environment),
            isDanger: true,
            affected: Self.shortened(affected),
            fields: [.confirmation(of: topic.name)])
    }
}

extension FormView {
    /// Adds a checkbox that has the loss's name, so that a tick does not carry over to another change.
    ///
    /// - Returns: Whether the user has ticked it.
    fileprivate mutating func askToAccept(_ loss: RecordLossView, _ values: FormValues, isSaving: Bool) -> Bool {
        let isAccepted = values.filled(loss.name) != nil
        let box = FormField.checkbox(loss.name, "Delete these records", isOn: isAccepted, help: "\(loss.problem).")
        groups.append(Group(fields: [box]))
        summary += " \(loss.problem)."
        if isSaving, !isAccepted { problem = "Nothing was saved. Accept the loss of records below, and save again." }
        return isAccepted
    }
}

extension TopicImpact {
    fileprivate func sentences(about topic: String) -> [String] {
        func sentence(_ seen: SeenLink, _ verb: String) -> String {
            let contact = tenants.first { $0.name == seen.userTenant && !$0.contact.isEmpty }?.contact
            let object = seen.edge.topic == topic ? "it" : seen.edge.topic
            return "\(seen.userName), which \(verb) \(object) \(TimeText(seen.edge.lastSeen).ago)"
                + (contact.map { " (ask in \($0))" } ?? "")
        }
        return consumers.map { sentence($0, "read") } + producers.map { sentence($0, "wrote") }
            + topics.map { "the topic \($0.edge.topic), which \($0.userName) writes" }
            + mirrors.flatMap { copy in
                let place = copy.mirror.environment
                return ["the copy in \(place), which keeps the records that it has until you end it"]
                    + copy.consumers.map { "\($0.userName), which reads the copy in \(place)" }
            }
    }
}

extension LiveTopic {
    /// In the order of the form's choices, whatever the order in the cluster.
    fileprivate var cleanupPolicy: String {
        ["compact", "delete"].filter { settings["cleanup.policy"]?.contains($0) == true }.joined(separator: ",")
    }

    fileprivate var otherSettings: [String: String] {
        overrides.filter { !FormField.separateSettings.contains($0.key) && $0.key != Sender.originsSetting }
    }

    /// The settings that the topic overrides come first.
    fileprivate var settingsPanel: Panel {
        let names = ownSettings + settings.keys.filter { !ownSettings.contains($0) }.sorted()
        let pairs: [(String, TableView.Cell)] = names.compactMap { name in
            let tags = ownSettings.contains(name) ? [Tag("override", .good)] : []
            return settings[name].map { (name, .init($0, isCode: true, tags: tags)) }
        }
        var panel = Panel("Kafka settings", [Properties(pairs)])
        panel.note = "\(Wording.count(partitionCount, "partition")), replication factor \(replicationFactor)"
        return panel
    }
}

extension FormValues {
    /// The form as the topic is now.
    fileprivate init(of view: TopicView) {
        self.init("")
        (self["description"], self["classification"]) = (view.topic.description, view.topic.classification.rawValue)
        self["maskedFields"] = view.topic.maskedFields.joined(separator: ", ")
        guard let live = view.live else { return }
        (self["partitions"], self["cleanup.policy"]) = ("\(live.partitionCount)", live.cleanupPolicy)
        self["retention.ms"] = Words.setting("retention.ms", live.settings["retention.ms"] ?? "").value
        self[Residency.settingName] = live.settings[Residency.settingName] ?? ""
        self[Sender.originsSetting] = live.settings[Sender.originsSetting] ?? ""
        self[ReplicationVia.settingName] = ReplicationVia(settings: live.settings).settingValue
        self["settings"] = live.otherSettings.sorted(by: <).map { "\($0)=\($1)" }.joined(separator: "\n")
    }
}

extension TopicEdit {
    /// Has only those of the cluster's settings that differ from the form's.
    fileprivate init(_ values: FormValues, of view: TopicView) throws {
        self.init()
        (description, classification) = (values["description"], try values.classification())
        // Reading the text again could spell a mask differently, which would count as removing it.
        if values["maskedFields"] != FormValues(of: view)["maskedFields"] {
            maskedFields = values["maskedFields"].split { ",;".contains($0) }
                .map { $0.split(whereSeparator: \.isWhitespace).joined(separator: " ") }.filter { !$0.isEmpty }
        }
        let masks = maskedFields ?? view.topic.maskedFields
        let ticked = FieldMasks.ticked(in: values).filter { !masks.contains($0) }
        if !ticked.isEmpty { maskedFields = masks + ticked }
        guard let seen = values.filled("seen") else { return }
        guard let live = view.live else { throw TenancyRefusal.conflict(.busy, "the cluster does not answer now") }
        guard try seen == view.topic.with(live).version() else {
            throw TenancyRefusal.conflict(
                .outdated,
                "the topic has changed since you opened this page. Reload to see the change, or save to overwrite it"
            )
        }
        if let count = try values.partitionCount(), count != live.partitionCount {
            guard count > live.partitionCount else {
                throw TenancyRefusal.invalid(
                    field: "partitions", "their number can only grow", validValue: "\(live.partitionCount)")
            }
            partitionCount = count
        }
        // An empty value restores the default of a setting whose line was removed.
        settings = live.otherSettings.mapValues { _ in "" }.merging(try values.otherSettings()) { $1 }
            .filter { $0.value != live.otherSettings[$0.key] ?? "" }
        let shown = FormValues(of: view)
        for name in ["cleanup.policy", Residency.settingName, Sender.originsSetting, ReplicationVia.settingName]
        where values[name] != shown[name] {
            settings[name] = values[name]
        }
        if values["retention.ms"] != shown["retention.ms"] {
            settings["retention.ms"] =
                try values.filled("retention.ms").map { "\(try RetentionText.milliseconds($0))" } ?? ""
            try values.requireRetentionApplies(settings["retention.ms"])
        }
        guard values.keepsForEver == true else { return }
        settings = try KeepForEver.applying(true, to: settings, over: view.topic.with(live).settings)
            .filter { $0.value != live.settings[$0.key] || !live.ownSettings.contains($0.key) }
    }

    fileprivate func summary(of view: TopicView) -> String {
        let before = view.live?.settings ?? [:]
        let after = before.merging(settings) { $1 }
        let isKept = KeepForEver.holds(for: after) && !KeepForEver.holds(for: before)
        var sentences = isKept ? ["It keeps its records forever, in the object store."] : []
        sentences += settings.sorted(by: <).filter { !isKept || KeepForEver.settings[$0.key] == nil }.map {
            name, value in
            let (label, new) = Words.setting(name, value)
            let unset = name == Residency.settingName ? "anywhere" : "what is usual here"
            return "\(label) becomes \(value.isEmpty ? unset : new)."
        }
        if ReplicationVia(settings: settings) == .store { sentences.append(ReplicationVia.storeCaution) }
        if let new = settings["retention.ms"].flatMap({ Int64($0) }), new >= 0,
            new < view.live?.retentionMilliseconds ?? .max
        {
            sentences.append("Older records are deleted permanently.")
        }
        if view.live?.tier != nil, after[KeepForEver.tierSetting]?.lowercased() != "true" {
            sentences.append("The records that only the object store has are deleted permanently.")
        }
        if let policy = settings["cleanup.policy"] {
            sentences.append(
                policy.contains("compact")
                    ? "Records need a key, and all but the latest of each key are deleted permanently."
                    : "Records older than the retention are deleted permanently.")
        }
        if let partitionCount {
            sentences.append(
                "It gets \(partitionCount) partitions permanently, and a key’s new records may go to another one."
            )
        }
        if classification ?? view.topic.classification != view.topic.classification
            || maskedFields ?? view.topic.maskedFields != view.topic.maskedFields
        {
            sentences.append("The brokers get its classification and masks, and its copies inherit what it gains.")
        }
        return sentences.isEmpty ? "Nothing changes in the cluster." : sentences.joined(separator: " ")
    }
}
