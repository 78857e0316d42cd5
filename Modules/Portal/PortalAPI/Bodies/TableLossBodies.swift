// SPDX-License-Identifier: Apache-2.0

package import Text

/// The values that a mask would delete from a table, and that its topic cannot supply again.
package struct TableLossView: Codable, Sendable {
    package struct Column: Codable, Sendable {
        package var name: String
        package var rows: Int64

        package init(name: String, rows: Int64) {
            self.name = name
            self.rows = rows
        }
    }

    /// An administrator accepts the loss by this name.
    package var name: String
    package var rows: Int64
    package var columns: [Column]
    /// The new masks that come from a schema's tag or a suspected renaming.
    package var learnedMasks: [String]

    package init(name: String, rows: Int64, columns: [Column], learnedMasks: [String]) {
        self.name = name
        self.rows = rows
        self.columns = columns
        self.learnedMasks = learnedMasks
    }

    static let example = TableLossView(
        name: "values:50:3f9c2a7be0d14c55", rows: 50, columns: [Column(name: "discount", rows: 50)],
        learnedMasks: ["discount"])
}

/// Why the answers from a table are known to be wrong.
package struct TableFlawView: Codable, Sendable {
    /// An administrator accepts the flaw by this name. Until then, the table is withheld.
    package var name: String
    package var problem, remedy: String
    /// False if only the current state has the flaw.
    package var concernsHistory: Bool
    package var isAccepted: Bool

    package init(name: String, problem: String, remedy: String, concernsHistory: Bool, isAccepted: Bool) {
        self.name = name
        self.problem = problem
        self.remedy = remedy
        self.concernsHistory = concernsHistory
        self.isAccepted = isAccepted
    }

    static let example = TableFlawView(
        name: "gap:3f9c2a7b", problem: "It lacks 10 offsets that left the topic before they were read.",
        remedy: "Raise the topic's retention, so that this does not happen again.", concernsHistory: true,
        isAccepted: true)
}

package struct LossAcceptance: APIBody {
    package var loss: String

    package init(loss: String) { self.loss = loss }

    package static let example = LossAcceptance(loss: TableLossView.example.name)
    package static let rules: [String: JSONValue] = ["loss": .text(64)]
}

package struct MaskWithdrawal: APIBody {
    package var masks: [String]

    package init(masks: [String]) { self.masks = masks }

    package static let example = MaskWithdrawal(masks: TableLossView.example.learnedMasks)
}
