// SPDX-License-Identifier: Apache-2.0

import ArgumentParser
import CommandLineTool
import CommunityModel
import PortalAPI
import Tenancy
import Text

/// What people declare of a use case.
struct UseCaseOptions: ParsableArguments {
    @Option(help: "What it is for.")
    var description: String?

    @Option(help: "idea, pilot, production, critical or ended.")
    var stage: String?

    @Option(help: ArgumentHelp("The money that it should make in a year.", valueName: "amount"))
    var make: String?

    @Option(help: ArgumentHelp("The money that it should save in a year.", valueName: "amount"))
    var save: String?

    @Option(help: ArgumentHelp("The money that it should protect in a year.", valueName: "amount"))
    var protect: String?

    @Option(help: "The work until production: small (a month), medium (a quarter) or large (a year).")
    var effort: String?

    @Option(help: ArgumentHelp("All its applications, with commas between them.", valueName: "names"))
    var applications: String?

    func validate() throws {
        if amounts.count > 1 { throw ValidationError("Give only one of --make, --save and --protect") }
    }

    /// The members that the portal checks and explains.
    var words: JSONValue { ["stage": .optional(stage?.lowercased()), "effort": .optional(effort?.lowercased())] }

    func edit(at portal: PortalSession) async throws -> UseCaseEdit {
        let names = applications?.split { $0.isWhitespace || ",;".contains($0) }.map(String.init)
        var edit = UseCaseEdit(description: description, applications: names)
        if let (kind, text) = amounts.first {
            edit.value = UseCase.Value(kind, amountPerYear: try await portal.money().amount(text))
        }
        return edit
    }

    private var amounts: [(UseCase.Value.Kind, String)] {
        zip([.make, .save, .protect], [make, save, protect]).compactMap { kind, text in text.map { (kind, $0) } }
    }
}
