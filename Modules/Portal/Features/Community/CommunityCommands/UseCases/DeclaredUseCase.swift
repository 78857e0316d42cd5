// SPDX-License-Identifier: Apache-2.0

import CommandLineTool
import CommunityModel
import PortalAPI
import Tenancy

/// An item of the list `useCases` in a file.
struct DeclaredUseCase {
    /// `tenant.name`.
    let name, tenant: String
    /// Its applications are sorted, and have the tenant's prefix.
    var edit = UseCaseEdit()
    let place: String

    var subject: String { "use case \(name)" }
}

extension DeclaredUseCase {
    init(_ value: FileValue) throws {
        let (name, fields) = try value.item("a use case", ["description", "stage", "value", "effort", "applications"])
        let tenant = try value.tenant(of: name)
        self.init(name: name, tenant: tenant, place: value.place)
        edit.description = try fields["description"]?.optionalText("description").split(whereSeparator: \.isWhitespace)
            .joined(separator: " ")
        edit.stage = try fields["stage"]?.word("stage")
        edit.effort = try fields["effort"]?.word("effort")
        edit.value = try fields["value"]?.hopedValue()
        let applications = try fields["applications"]?.list("applications").map { item in
            let name = try item.text("applications").lowercased()
            return name.contains(".") ? name : "\(tenant).\(name)"
        }
        edit.applications = applications.map { Set($0).sorted() }
    }

    /// Nil if the portal has the use case as it is declared.
    func change(in comparison: Comparison) throws -> Change? {
        // One that has moved to another tenant keeps its name.
        let found = comparison.allKnown(DeclaredUseCases.self).lazy.flatMap(\.useCases).first { $0.name == name }
        let owner = found?.tenant ?? tenant
        var (fields, changed) = ([Change.Field](), UseCaseEdit())
        changed.description = fields.changed("description", found?.description, edit.description) { $0 }
        changed.stage = fields.changed("stage", found?.stage, edit.stage) { $0.rawValue }
        changed.value = fields.changed("value", found?.value, edit.value) {
            $0.amountPerYear == 0 ? "" : "\($0.kind) \($0.amountPerYear) minor units a year"
        }
        changed.effort = fields.changed("effort", found?.effort, edit.effort) { $0.rawValue }
        changed.applications = fields.changed("applications", found?.applications, edit.applications) {
            $0.joined(separator: ", ")
        }
        guard found == nil || !fields.isEmpty else { return nil }
        try comparison.check(.developer, in: owner, at: place)
        let own = comparison.applicationNames(of: owner) + (found?.applications ?? [])
        if let missing = changed.applications?.first(where: { !own.contains($0) }) {
            throw comparison.impossible(place, "tenant '\(owner)' has no application '\(missing)'")
        }
        var change = Change(
            action: found == nil ? .create : .change, subject: subject, fields: fields,
            call: found == nil
                ? PortalCall(UseCaseEndpoints.createUseCase, owner, body: NewUseCase(name: name, changed))
                : PortalCall(UseCaseEndpoints.updateUseCase, name, body: UseCaseChange(changed)), place: place)
        change.prerequisites = (changed.applications ?? []).map { "application \($0)" }
        return try comparison.rehearsed(change) { try $0.createUseCase(name, of: owner, changed) }
    }
}

extension FileValue {
    /// Null reads as an amount of 0, which removes the value.
    fileprivate func hopedValue() throws -> UseCase.Value {
        if isNull { return UseCase.Value(.make, amountPerYear: 0) }
        let fields = try fields("a value", ["kind", "amountPerYear"])
        let text = try required("amountPerYear", of: "a value", in: fields)
        guard let kind = fields["kind"] else { throw wrong("a value lacks 'kind'") }
        guard let amount = Int64(text.filter { $0 != "_" }) else {
            throw wrong(
                "'amountPerYear' has to be a whole number of minor units, such as cents, not '\(text)'",
                advice: "Write 25_000_000 for 250,000.00.")
        }
        return UseCase.Value(try kind.word("kind"), amountPerYear: amount)
    }
}
