// SPDX-License-Identifier: Apache-2.0

internal import Ledger
internal import PortalAPI
internal import PortalService
internal import Primitives
internal import Tenancy
internal import Text
internal import Usage

/// The Iceberg table of a topic, and the tables of a product.
struct LakePages: SubjectPages {
    let frame: PageFrame

    private static let loss = "A new table gets only the records that its topic still has."

    var routes: [PageRoute] {
        [
            .get(LakePath.table(of: ":topic"), showTable),
            change(LakePath.table(of: ":topic"), .saved, switchOn),
            // A refusal returns to the form with its address, so each form has its own.
            change(LakePath.table(of: ":topic", "current"), .saved, switchOn),
            change(LakePath.table(of: ":topic", "retention"), .saved, switchOn),
            change(LakePath.table(of: ":topic", "rebuild"), .saved) { topic, visit in
                try visit.requireConfirmation(of: topic)
                try await service.lake.rebuild(topic, in: visit.environment, isConfirmed: true, by: visit.account)
            },
            change(LakePath.table(of: ":topic", "accept-loss"), .saved) { topic, visit in
                try await service.lake.acceptLoss(
                    visit.values.filled("loss") ?? "", of: topic, in: visit.environment, by: visit.account)
            },
            change(LakePath.table(of: ":topic", "withdraw-masks"), .saved) { topic, visit in
                try await service.lake.withdraw(
                    learnedMasks: [visit.values.filled("masks") ?? ""], of: topic, in: visit.environment,
                    by: visit.account)
            },
            change(LakePath.table(of: ":topic", "delete"), .deleted) { topic, visit in
                try visit.requireConfirmation(of: topic)
                try await service.lake.switchOff(topic, in: visit.environment, isConfirmed: true, by: visit.account)
            },
            .get(LakePath.tables(of: ":product"), showTables),
            .post(LakePath.tables(of: ":product")) { visit in
                let product = try visit.part("product")
                try await service.lake.switchOn(product: product, lagSeconds: lag(visit), by: visit.account)
                return .seeOther(LakePath.tables(of: product), .saved)
            },
            .post(LakePath.deleteTables(of: ":product")) { visit in
                let product = try visit.part("product")
                try visit.requireConfirmation(of: product)
                try await service.lake.switchOff(product: product, isConfirmed: true, by: visit.account)
                return .seeOther(LakePath.tables(of: product), .deleted)
            },
        ]
    }

    /// The target of a form on a topic's tab.
    private func change(
        _ path: PagePath, _ notice: PageNotice, _ act: @escaping @Sendable (String, Visit) async throws -> Void
    ) -> PageRoute {
        .post(path) { visit in
            let (topic, environment) = (try visit.part("topic"), try service.environment(visit.environment).name)
            try await act(topic, visit)
            return .seeOther(href(LakePath.table(of: topic), in: environment), notice)
        }
    }

    @Sendable private func switchOn(_ topic: String, _ visit: Visit) async throws {
        do {
            try await service.lake.switchOn(
                topic, in: visit.environment, lagSeconds: lag(visit), name: visit.values.filled("name"),
                options: options(visit), isConfirmed: visit.values["confirm"] == topic, by: visit.account)
        } catch TenancyRefusal.conflict(.needsConfirmation, let loss) {
            throw TenancyRefusal.conflict(
                .needsConfirmation, loss.replacing(Conflict.confirmationAdvice, with: ". Type \(topic) to confirm"))
        }
    }

    @Sendable private func showTable(_ visit: Visit) async throws -> PageAnswer {
        let view = try await topicView(visit)
        let (topic, path) = (view.topic, href(LakePath.table(of: view.topic.name), in: view.topic.environment))
        guard view.table != nil else {
            let name = FormField.name(
                "name", "Name", visit.values, help: "Empty: \(LakeName.standardFullName(for: topic))", isOptional: true)
            let fields = [name, currentField(isOn: visit.values["current"] == "true"), .hidden("infer", "true")]
            let offer = offer(
                "An Iceberg table gets all records of this topic, for large queries here and for the lakehouse.",
                submit: "Create table", fields, to: path,
                isAllowed: view.mayEdit, of: topic.tenant, visit)
            return TopicPages(self).topicPage(.table, of: view, visit, offer)
        }
        let table = try await service.lake.table(of: topic.name, in: topic.environment, for: visit.account)
        async let columns = service.lake.columns(of: table, for: visit.account)
        var facts = table.facts
        if let days = table.retentionDays {
            let meaning = table.inheritsRetention == true ? "the same as the topic's" : "older rows are deleted"
            facts.append(Fact(fact: "Retention", figure: Wording.count(Int64(days), "day"), meaning: meaning))
        }
        if let current = table.currentTable {
            let figure = current.completeUntil == nil ? "being computed" : Wording.count(current.records, "row")
            facts.append(Fact(fact: "Current state", figure: figure, meaning: "\(table.namespace).\(current.name)"))
        }
        if view.role != nil, let cost = await unlessSlow({ try await cost(of: topic, for: visit.account) }) {
            facts.append(cost)
        }
        let isSettling = [.starting, .backfilling].contains(table.state)
        let status = Stack([Stack(table.callouts), Tiles(facts)])
        var parts: [(any PageContent)?] = [Refreshing(id: "table-state", from: isSettling ? path : nil, status)]
        parts.append(lossPanel(of: table, isAdmin: view.role == .admin, visit))
        parts.append(flawsPanel(of: table, isAdmin: view.role == .admin, visit))
        if view.showsRecords {
            let list = TableView(
                columns: [.text("Column"), .text("Type")],
                rows: (await columns ?? []).map {
                    [.init($0.name, isCode: true), .init($0.type, note: $0.notes?.joined(separator: " "))]
                })
            let about = Panel("Columns", list, empty: "They are shown once the table can be read.")
            parts.append(Stack([readingPanel(of: table, visit), about], as: .columns))
        } else {
            let access = href(TopicPath.access(to: topic.name), in: topic.environment)
            parts.append(
                Callout("To read the table, you need access to its topic.", link: PageLink("Ask for access", access)))
        }
        parts += [table.gapsPanel, view.mayEdit ? settingsPanel(of: table, isAdmin: view.role == .admin, visit) : nil]
        return TopicPages(self).topicPage(.table, of: view, visit, Stack(parts))
    }

    @Sendable private func showTables(_ visit: Visit) async throws -> PageAnswer {
        let details = try await service.products.details(ofProduct: visit.part("product"), for: visit.account)
        let (product, csrf) = (details.product, visit.session.csrfToken)
        if let topic = details.soleTopic?.topic {
            return .seeOther(href(LakePath.table(of: topic.name), in: topic.environment))
        }
        let all = try await service.lake.tables(ofProduct: product.name, for: visit.account)
        let rows: [[TableView.Cell]] = all.tables.map { table in
            [
                .init(table.fullName, href: href(LakePath.table(of: table.topic), in: table.environment), isCode: true),
                .init(table.shownState, note: table.reason, isWarning: table.needsAttention),
                .init(table.freshness), .init(Wording.grouped(table.records)),
                .init(Wording.decimalBytes(table.sizeBytes)),
            ]
        }
        let list = TableView(
            columns: [.text("Table"), .text("State"), .text("Complete up to"), .figure("Rows"), .figure("Size")],
            rows: rows)
        let later = all.lagSeconds.map { _ in "Each topic of the product gets a table, later ones too." }
        let first = all.tables.first { $0.location != nil }
        var parts: [(any PageContent)?] = [list.map { Panel("Tables", text: later, link: first.map(queryLink), [$0]) }]
        var actions: [ActionView] = []
        if let lag = all.lagSeconds {
            if details.mayEdit { actions.append(lagAction(lag, to: LakePath.tables(of: product.name), csrf: csrf)) }
        } else {
            parts.append(
                offer(
                    "Each topic gets an Iceberg table, later ones too, for large queries here and for the lakehouse.",
                    submit: "Create tables", [], to: LakePath.tables(of: product.name), isAllowed: details.mayEdit,
                    of: product.tenant, visit))
        }
        if details.role == .admin, list != nil || all.lagSeconds != nil {
            let count = Wording.count(all.tables.clampedSum(\.records), "row")
            actions.append(
                ActionView(
                    csrf: csrf, does: "Delete the tables",
                    consequence: "Their \(count) are deleted, unless another product keeps a table. \(Self.loss)",
                    button: "Delete the tables", href: LakePath.deleteTables(of: product.name), isDanger: true,
                    fields: [.confirmation(of: product.name)]))
        }
        if !actions.isEmpty { parts.append(Panel("Settings", actions)) }
        return ProductPages(self).productPage(.tables, of: details, Stack(parts))
    }

    /// The switch, or why the account gets none.
    private func offer(
        _ intro: String, submit: String, _ more: [FormField], to path: PagePath, isAllowed: Bool, of tenant: String,
        _ visit: Visit
    ) -> any PageContent {
        guard service.lake.access != nil else {
            return Callout("This platform has no tables. An operator has to set myelin.lake.url.")
        }
        guard isAllowed else { return Callout("A developer of the team \(tenant) can create tables.") }
        let fields = [lagField(visit.values.filled("lagSeconds") ?? "\(LakeTable.standardLagSeconds)")] + more
        return FormView(
            heading: "", intro: "\(intro) Masked fields stay out. Only the bucket’s own permissions guard the files.",
            action: path, csrf: visit.session.csrfToken, groups: [.init(fields: fields)],
            submit: submit, isPart: true)
    }

    private func settingsPanel(of table: LakeTableView, isAdmin: Bool, _ visit: Visit) -> Panel {
        let csrf = visit.session.csrfToken
        func path(_ step: String) -> PagePath { href(LakePath.table(of: table.topic, step), in: table.environment) }
        func deletion(_ step: String, _ label: String) -> ActionView {
            var field = FormField.confirmation(of: table.topic)
            field.idPrefix = "\(step)-"
            return ActionView(
                csrf: csrf, does: label,
                consequence: "Its \(Wording.count(table.records, "row")) are deleted. \(Self.loss)",
                button: label, href: path(step), isDanger: true, fields: [field])
        }
        let lag = lagAction(
            table.lagSeconds, to: href(LakePath.table(of: table.topic), in: table.environment), csrf: csrf)
        let deletions =
            isAdmin ? [deletion("rebuild", "Rebuild the table"), deletion("delete", "Delete the table")] : []
        let current = ActionView(
            csrf: csrf, does: "Change the current-state table",
            consequence: "It is the table \(table.fullName)\(LakeCurrent.nameSuffix).",
            button: "Set the current state", href: path("current"), fields: [currentField(isOn: table.current == true)])
        let days = FormField(
            name: "retentionDays", label: "Retention in days", value: "\(table.retentionDays ?? 0)",
            help: "0 keeps rows forever.")
        var confirmation = FormField.confirmation(of: table.topic)
        confirmation.idPrefix = "retention-"
        confirmation.isOptional = true
        let retention = ActionView(
            csrf: csrf, does: "Change the retention",
            consequence: "Older rows are deleted permanently. Without the confirmation, you are first told how many.",
            button: "Set the retention", href: path("retention"), fields: [days, confirmation])
        return Panel("Settings", [lag, current] + (isAdmin ? [retention] : []) + deletions)
    }

    private func lagAction(_ lag: Int, to path: PagePath, csrf: String) -> ActionView {
        ActionView(
            csrf: csrf, does: "Change the lag",
            consequence: "The readers of a product get notice of a higher lag first.",
            button: "Save", href: path, fields: [lagField("\(lag)")])
    }

    private func lagField(_ value: String) -> FormField {
        FormField(
            name: "lagSeconds", label: "Lag in seconds", value: value, help: "How long a record may take to arrive.")
    }

    private func currentField(isOn: Bool) -> FormField {
        .choice(
            "current", "Current state", "\(isOn)", help: "A second table with the latest row of each key.",
            [("false", "Off"), ("true", "On")])
    }

    private func options(_ visit: Visit) throws -> LakeOptions {
        let days = try visit.values.number(
            "retentionDays", unit: "days", in: 0...36_500, else: "has to be from 0 to 36,500")
        return LakeOptions(
            current: visit.values.filled("current").flatMap { Bool($0) }, retentionDays: days.map { Int($0) },
            infersColumns: visit.values.filled("infer").flatMap { Bool($0) })
    }

    private func lag(_ visit: Visit) throws -> Int? {
        try visit.values.number("lagSeconds", unit: "s", in: 1...86_400, else: "has to be from 1 to 86,400").map(
            Int.init)
    }

    private func cost(of topic: OwnedTopic, for account: Account) async throws -> Fact {
        let cost = try await service.ledger.cost(
            ofTopic: topic.name, in: topic.environment, during: .current, for: account)
        let items = cost.value.items.map(\.item).filter { [.tableStorage, .tableReads, .queries].contains($0.meter) }
        return Fact(
            fact: "Cost this month", figure: cost.tariff.currency.words(items.clampedSum(\.amount)),
            meaning: "storage, reads and SQL")
    }
}

extension LakeTableView {
    fileprivate var needsAttention: Bool { state == .behind || health?.state == .failing }
    fileprivate var freshness: String { completeUntil.map { TimeText($0.timestamp).ago } ?? "–" }

    fileprivate var callouts: [Callout] {
        let tone: Tone = health?.state == .failing ? .bad : state == .behind ? .warning : .neutral
        let text = health?.state == .failing ? health?.text : reason
        return (text.map { [Callout($0, tone)] } ?? []) + warnings.map { Callout($0, .warning) }
    }

    fileprivate var facts: [Fact] {
        let backlog = lagRecords > 0 && state != .current ? "\(Wording.count(lagRecords, "record")) to go" : fullName
        return [
            Fact(fact: "State", figure: Words.capitalized(shownState), meaning: backlog, isWarning: needsAttention),
            Fact(
                fact: "Complete up to", figure: freshness,
                meaning: "maximum lag: \(Wording.count(Int64(lagSeconds), "second"))"),
            Fact(
                fact: "Rows", figure: Wording.grouped(records),
                meaning: errorRecords == 0 ? "none with an error" : "\(Wording.grouped(errorRecords)) with an error",
                isWarning: errorRecords > 0),
            Fact(
                fact: "Size", figure: Wording.decimalBytes(sizeBytes),
                meaning: "in \(Wording.count(Int64(files), "file"))"),
        ]
    }

    fileprivate var gapsPanel: Panel? {
        let rows: [[TableView.Cell]] = gaps.reversed().map {
            [
                .init("\($0.partition)"), .init("\($0.from) to \($0.to - 1)"), .init($0.cause),
                .init(TimeText($0.at.timestamp).ago),
            ]
        }
        return TableView(columns: [.text("Partition"), .text("Offsets"), .text("Cause"), .text("Noticed")], rows: rows)
            .map { Panel("Gaps", text: "Records at these offsets left the topic before they were read.", [$0]) }
    }
}
