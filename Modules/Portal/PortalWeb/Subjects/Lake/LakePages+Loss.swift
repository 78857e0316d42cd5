// SPDX-License-Identifier: Apache-2.0

internal import PortalAPI
internal import Tenancy
internal import Text

extension LakePages {
    /// Why the table's answers are known to be wrong, and the form that accepts that.
    func flawsPanel(of table: LakeTableView, isAdmin: Bool, _ visit: Visit) -> Panel? {
        guard let flaws = table.flaws, !flaws.isEmpty else { return nil }
        let list = TableView(
            columns: [.text("Name"), .text("Problem"), .text("State")],
            rows: flaws.map {
                [
                    .init($0.name, isCode: true), .init($0.problem, note: $0.remedy),
                    .init($0.isAccepted ? "accepted" : "open", isWarning: !$0.isAccepted),
                ]
            })
        var parts: [(any PageContent)?] = [list]
        if isAdmin, let open = flaws.first(where: { !$0.isAccepted }) {
            var field = FormField(name: "loss", label: "Type \(open.name) to confirm", isName: true)
            field.idPrefix = "flaw-"
            parts.append(
                ActionView(
                    csrf: visit.session.csrfToken, does: "Accept the flaw",
                    consequence: "SQL, the catalog and derived topics then use the rows as they are.",
                    button: "Accept the flaw",
                    href: href(LakePath.table(of: table.topic, "accept-loss"), in: table.environment), isDanger: true,
                    fields: [field]))
        }
        return Panel(
            "Flaws", text: "A table is withheld until its flaws are repaired or accepted.", parts.compactMap(\.self))
    }

    /// The loss for which a table waits, and the ways to decide about it.
    func lossPanel(of table: LakeTableView, isAdmin: Bool, _ visit: Visit) -> Panel? {
        guard let loss = table.loss else { return nil }
        func action(_ step: String, _ label: String, _ consequence: String, _ field: FormField) -> ActionView {
            ActionView(
                csrf: visit.session.csrfToken, does: label, consequence: consequence, button: label,
                href: href(LakePath.table(of: table.topic, step), in: table.environment), isDanger: true,
                fields: [field])
        }
        let columns = TableView(
            columns: [.text("Column"), .figure("Rows")],
            rows: loss.columns.map { [.init($0.name, isCode: true), .init(Wording.grouped($0.rows))] })
        let acceptance = action(
            "accept-loss", "Accept the loss", "These values are deleted, and nothing brings them back.",
            FormField(name: "loss", label: "Type \(loss.name) to confirm", isName: true))
        let learned = loss.learnedMasks.joined(separator: ", ")
        let withdrawal = action(
            "withdraw-masks", "Withdraw a learned mask", "The table keeps that field, and all its readers see it.",
            FormField(name: "masks", label: "Mask", help: "One of: \(learned)", isName: true))
        var text = "Only the table has these values. To keep them, remove or narrow the topic’s new mask."
        if !learned.isEmpty {
            text += " A platform administrator can withdraw the masks that come from a schema: \(learned)."
        }
        let parts: [(any PageContent)?] = [
            columns, isAdmin ? acceptance : nil, visit.account.isPlatformAdmin && !learned.isEmpty ? withdrawal : nil,
        ]
        return Panel("What the mask would delete", text: text, parts.compactMap(\.self))
    }
}
